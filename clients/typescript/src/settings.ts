import { X509Certificate } from "node:crypto";
import { readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { ConfigurationError } from "./errors.js";

const RELOAD_INTERVAL = 2000;
const PROFILE_KEYS = ["node", "ca", "token-file", "ring-key"];

/** The addresses and credentials. The files of the token and the certificate are reread while they are in use. */
export class Settings {
  readonly urls: string[];
  authority: string | undefined;
  #token: string;
  #tokenFile: string | undefined;
  #caFile: string | undefined;
  #readAt = performance.now();

  constructor(source: string | readonly string[] | undefined, token: string | undefined, ca: string | undefined) {
    const { env } = process;
    this.#caFile = ca;
    source ||= env.KRINGLE_PROFILE || addresses(env.KRINGLE_NODE ?? "");
    if (typeof source === "string" && !source.includes("://")) {
      source = this.#readProfile(source);
    } else {
      source = typeof source === "string" ? addresses(source) : source;
      token ||= env.KRINGLE_TOKEN;
      this.#tokenFile = env.KRINGLE_TOKEN_FILE;
      this.#caFile ||= env.KRINGLE_CA;
    }
    if (!source.length) {
      throw new ConfigurationError(
        "no ring is named: pass the client folder from 'kringle init' or a URL, or set KRINGLE_PROFILE or KRINGLE_NODE",
      );
    }
    this.urls = source.map((address) => urlOf(address, this.#caFile ? "https" : "http"));
    if (token) this.#tokenFile = undefined;
    this.#token = checkedToken(token ?? "");
    this.#load();
  }

  /** Returns the current token; empty if there is none. */
  token(reread = false): string {
    if (reread || performance.now() - this.#readAt > RELOAD_INTERVAL) {
      this.#readAt = performance.now();
      try {
        this.#load();
      } catch {
        // The file is being replaced, and what it held before is still valid.
      }
    }
    return this.#token;
  }

  #readProfile(path: string): string[] {
    const file = statSync(path, { throwIfNoEntry: false })?.isDirectory() ? join(path, "client.profile") : path;
    const hint = "pass the folder 'client' that 'kringle init' writes, or a URL such as https://host:7070";
    const values = properties(read(file, hint));
    const [nodes, tokenFile, ca] = ["node", "token-file", "ca"].map((name) => values.get(name));
    if (nodes === undefined) throw new ConfigurationError(`${file} is not a profile: ${hint}`);
    if (values.keys().some((name) => !PROFILE_KEYS.includes(name))) {
      // The key is not quoted: it may be a token that was pasted by mistake.
      throw new ConfigurationError(`${file} has an unknown key: it may set only node, ca, token-file and ring-key`);
    }
    const folder = dirname(realpathSync(file));
    this.#tokenFile = tokenFile && resolve(folder, tokenFile);
    this.#caFile ||= ca && resolve(folder, ca);
    return addresses(nodes);
  }

  #load(): void {
    if (this.#tokenFile) this.#token = checkedToken(read(this.#tokenFile, "it must hold a token")) || this.#token;
    const authority = this.#caFile ? read(this.#caFile, "it must be the ring's certificate, ring.crt") : undefined;
    if (authority !== undefined && authority !== this.authority) {
      try {
        new X509Certificate(authority);
      } catch {
        throw new ConfigurationError(`${this.#caFile} holds no certificate: pass the ring's ring.crt`);
      }
      this.authority = authority;
    }
  }
}

function addresses(list: string): string[] {
  return list
    .split(",")
    .map((address) => address.trim())
    .filter(Boolean);
}

/** Reads Java properties, as the command line does. */
function properties(text: string): Map<string, string> {
  const joined = text.replaceAll(/^[ \t]*[#!].*/gm, "").replaceAll(/\\\r?\n[ \t]*/g, "");
  const pairs = joined.matchAll(/^[ \t]*([^\s=:]+)[ \t]*[=:]?(.*)/gm);
  return new Map(pairs.map(([, name = "", value = ""]) => [name, value.trim().replaceAll(/\\(.)/g, "$1")]));
}

function read(file: string, hint: string): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(readFileSync(file));
  } catch (failure) {
    if (failure instanceof TypeError) throw new ConfigurationError(`${file} is not UTF-8: ${hint}`);
    throw new ConfigurationError(`cannot read ${file} (${(failure as NodeJS.ErrnoException).code}): ${hint}`);
  }
}

function checkedToken(text: string): string {
  if (/[^ -~]/.test(text.trim())) {
    throw new ConfigurationError("the token is malformed: pass the one line that 'kringle token create' prints");
  }
  return text.trim();
}

/** Keeps the address as it is written, so that it equals the URL under which the ring lists that node. */
function urlOf(address: string, scheme: string): string {
  const url = address.includes("://") ? address : `${scheme}://${address}`;
  if (!/^https?:\/\/[^/@?#]+(\/[^?#]*)?$/.test(url) || !URL.canParse(url)) {
    throw new ConfigurationError(`'${address.split("@").at(-1)}' is not an address: write it as https://host:7070`);
  }
  return url.replace(/\/+$/, "");
}
