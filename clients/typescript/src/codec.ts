import { isUtf8 } from "node:buffer";
import { inspect } from "node:util";
import { CodecError } from "./errors.js";
import { mayChangeDigits, parse, stringify } from "./json.js";
import { merge } from "./merge.js";

/**
 * Converts values to and from bytes. What it throws reaches the caller as a {@link CodecError}.
 *
 * @example
 * const cart: Codec<Cart> = { ...json, decode: (data) => CartSchema.parse(json.decode(data)) };
 */
export interface Codec<T> {
  /** The media type that a record stores with its value. */
  readonly contentType: string;
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (data: Uint8Array) => T;
}

/**
 * The default, which Java uses too. An integer beyond 2^53 reads as a bigint, and a bigint is written as a number.
 * Another number that no double can hold reads as a Decimal.
 * A Uint8Array is written unchanged, or in Base64 if it is part of an object.
 */
export const json: Codec<any> = {
  contentType: "application/json",
  encode: (value) => (value instanceof Uint8Array ? value : Buffer.from(stringify(value))),
  decode: (data) => parse(text.decode(data)),
};

/** Plain UTF-8, without the quotes of JSON: the format of the command line and of Java's text methods. */
export const text: Codec<string> = {
  contentType: "text/plain; charset=UTF-8",
  encode(value) {
    if (typeof value !== "string" || !value.isWellFormed()) throw new TypeError("this handle takes Unicode text");
    return Buffer.from(value);
  },
  decode(data) {
    if (!isUtf8(data)) throw new TypeError("it is not UTF-8");
    return view(data).toString();
  },
};

/** Bytes, unchanged. */
export const bytes: Codec<Uint8Array> = {
  contentType: "application/octet-stream",
  encode(value) {
    if (!(value instanceof Uint8Array)) throw new TypeError("this handle takes a Uint8Array");
    return value;
  },
  decode: (data) => data,
};

/** @internal Bytes in the JSON of the HTTP API. */
export interface Content {
  value?: string;
  base64?: string;
}

/** @internal Copies the caller's own array, which a retry would otherwise send in a later state. */
export function encode<T>(codec: Codec<T>, value: T): Buffer {
  try {
    const data = codec.encode(value);
    return data === value ? Buffer.from(data) : view(data);
  } catch (cause) {
    const hint = "pass JSON data or a Uint8Array, or give the handle another codec";
    throw Object.assign(new CodecError(`cannot encode the value: ${reasonOf(cause)}; ${hint}`), { cause });
  }
}

/** @internal Keeps what the codec cannot read of the JSON that the value replaces. */
export function encodeChange<T>(codec: Codec<T>, value: T, stored: Buffer | undefined): Buffer {
  const data = encode(codec, value);
  if (!stored || codec.contentType !== json.contentType || value instanceof Uint8Array) return data;
  if (codec === json && !mayChangeDigits(stored.toString())) return data;
  const rewrite = (each: string) => encode(codec, decode(codec, Buffer.from(each))).toString();
  return Buffer.from(merge(data.toString(), stored.toString(), rewrite));
}

/** @internal */
export function decode<T>(codec: Codec<T>, data: Uint8Array): T {
  try {
    return codec.decode(data);
  } catch (cause) {
    const start = JSON.stringify(view(data).toString("utf8", 0, 40));
    const hint = "give the handle the codec text or bytes for data that is not JSON";
    throw Object.assign(new CodecError(`cannot decode ${start}: ${reasonOf(cause)}; ${hint}`), { cause });
  }
}

/** @internal Text is usually shorter than its Base64. */
export function asContent(data: Buffer): Content {
  return isUtf8(data) && !data.includes(0) ? { value: data.toString() } : { base64: data.toString("base64") };
}

/** @internal */
export function contentOf(content: Content): Buffer {
  return content.base64 === undefined ? Buffer.from(content.value ?? "") : Buffer.from(content.base64, "base64");
}

/** @internal */
export function reasonOf(thrown: unknown): string {
  if (thrown instanceof Error && typeof thrown.message === "string") return thrown.message;
  return typeof thrown === "string" ? thrown : inspect(thrown, { customInspect: false });
}

function view(data: Uint8Array): Buffer {
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
}
