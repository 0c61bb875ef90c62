import { randomUUID } from "node:crypto";
import type { Readable } from "node:stream";
import { ConfigurationError, InvalidError } from "./errors.js";
import { parse } from "./json.js";
import type { Options, SendOptions } from "./options.js";

/** One operation, which may take several attempts. Times are milliseconds. */
export interface Request extends Options {
  method: "GET" | "PUT" | "POST" | "DELETE";
  path: string;
  headers: Record<string, string>;
  body?: Buffer | (() => AsyncIterable<Uint8Array>);
  isRead?: boolean;
  /** Whether a second copy is harmless; so are all reads. */
  isRepeatable?: boolean;
  /** For how long the node may rightly delay its response. */
  hold?: number;
  /** The time beyond `hold` after which the first attempt counts as lost. */
  patience?: number;
  /** Whether an application answers it. Each attempt then tells the node the time that is left. */
  awaitsHandler?: boolean;
  /** Whether it keeps something alive or waits long, and so needs no place among the calls in flight. */
  isControl?: boolean;
  /** Whether the process may exit between its attempts. */
  isBackground?: boolean;
  /** Whether the caller reads the body of a successful response itself. */
  isStreamed?: boolean;
  /** The URL of the node to prefer. */
  node?: string;
  /** Replaces the current token. */
  token?: string;
}

/** A response. `sentAt` is the monotonic time at which its attempt began. */
export class Response {
  status = 0;
  body: Buffer = Buffer.alloc(0);
  stream: Readable | undefined;
  rawHeaders: Buffer[] = [];
  readonly sentAt = performance.now();

  constructor(
    readonly node: string,
    readonly token: string,
  ) {}

  /** Takes the name in lower case. */
  header(name: string): string | undefined {
    for (let at = 0; at < this.rawHeaders.length; at += 2) {
      const each = this.rawHeaders[at];
      if (each?.length === name.length && each.toString("latin1").toLowerCase() === name) {
        return this.rawHeaders[at + 1]?.toString("latin1");
      }
    }
    return undefined;
  }

  get mediaType(): string {
    return this.header("content-type")?.split(";")[0] ?? "";
  }

  /** A proxy that compresses marks the entity tag as weak. */
  get tag(): string {
    return /^(?:W\/)?"(.*)"$/.exec(this.header("etag") ?? "")?.[1] ?? "";
  }

  json<T>(): T {
    try {
      return parse(this.body.toString());
    } catch {
      throw this.foreign();
    }
  }

  version(): bigint {
    const { tag } = this;
    if (!/^\d+$/.test(tag)) throw this.foreign();
    return BigInt(tag);
  }

  /** Describes a response that Kringle would not send. */
  foreign(): ConfigurationError {
    const text = this.body.toString("utf8", 0, 2000).replace(/\s+/g, " ").slice(0, 120);
    return new ConfigurationError(
      `${this.node} answered ${this.status} with ${this.mediaType} ${JSON.stringify(text)}, which is not ` +
        "from Kringle: check the address, and the routes and limits of any proxy in between",
      "",
      this.status,
    );
  }
}

/** A 64-bit integer of the HTTP API. */
export type Long = number | bigint;

export function read(path: string, { timeout, signal }: Options = {}): Request {
  return { method: "GET", path, headers: {}, isRead: true, isRepeatable: true, timeout, signal };
}

export function write(method: Request["method"], path: string, body: Request["body"], options: Options): Request {
  return { method, path, body, headers: {}, timeout: options.timeout, signal: options.signal };
}

/** Returns a request that carries something to a handler. */
export function message(path: string, body: Buffer, options: SendOptions): Request {
  const request = write("POST", path, body, options);
  const pairs = Object.entries(options.headers ?? {}).map(([name, value]) => `${escape(name)}=${escape(value)}`);
  if (pairs.length) request.headers["kringle-headers"] = pairs.join();
  return request;
}

/** Adds an idempotency key, so that the request takes effect once however often it is sent. */
export function once(request: Request, key?: string): Request {
  if (key !== undefined && (!key || key !== key.trim() || /\p{Control}/u.test(key) || !key.isWellFormed())) {
    throw new InvalidError("an idempotency key must be printable text without spaces at its ends");
  }
  request.headers["idempotency-key"] = key ? Buffer.from(key).toString("latin1") : randomUUID();
  request.isRepeatable = true;
  return request;
}

export function checkName(name: string): string {
  if (typeof name !== "string" || !name.isWellFormed()) {
    throw new InvalidError(`a name or key must be a valid Unicode string, was ${String(name).slice(0, 60)}`);
  }
  return name;
}

function escape(text: string): string {
  return encodeURIComponent(checkName(text));
}

/** Returns a name as one segment of a path. */
export function segment(name: string): string {
  if (name === "") throw new InvalidError("a name or key must not be empty");
  return name === "." || name === ".." ? name.replaceAll(".", "%2E") : escape(name);
}

export type Query = Record<string, string | Long | boolean | undefined>;

/** Returns the path and query for a key. One that a proxy might normalize or reject goes into the query. */
export function keyed(route: string, key: string, parameters: Query = {}): string {
  const escaped = segment(key);
  const isOdd = /(^|\/)\.{0,2}(\/|$)|[\0-\x1f\\;]/.test(key);
  return isOdd ? `${route}/${query({ key, ...parameters })}` : `${route}/${escaped}${query(parameters)}`;
}

/** Returns a query string, without the parameters that are undefined or false. */
export function query(parameters: Query): string {
  let text = "";
  for (const name in parameters) {
    const value = parameters[name];
    if (value !== undefined && value !== false) {
      text += (text ? "&" : "?") + name + (value === true ? "" : "=" + escape(String(value)));
    }
  }
  return text;
}

/** Checks a duration, and rounds it up. */
export function millis(time: number): number {
  if (!Number.isFinite(time) || time < 0) {
    throw new InvalidError(`a duration must be a finite number of milliseconds that is not negative, was ${time}`);
  }
  return Math.ceil(time);
}

/** Returns a duration as a parameter. */
export function duration(time: number | undefined): string | undefined {
  return time === undefined ? undefined : `${millis(time)}ms`;
}
