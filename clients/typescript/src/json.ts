import { Decimal, isExact } from "./decimal.js";

/** A double holds every number of up to 15 digits whose exponent has up to two. */
const MAY_BE_INEXACT = /[\d.]{16}|\d[eE][+-]?\d{3}/;
/** Ends with a zero, has an exponent or would get one, or has more digits than every double holds. */
const UNUSUAL_NUMBER = /\.\d*0(?!\d)|\.0{6}|\d[eE]|[\d.]{16}/;
const INTEGER = /^-?[1-9]\d*$/;

/** Like JSON.parse, but returns a bigint for an integer beyond 2^53, and a Decimal for another number that it would round. */
export function parse(text: string): any {
  if (!MAY_BE_INEXACT.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, { source = "" }) => {
    if (typeof value !== "number") return value;
    if (INTEGER.test(source)) return Number.isSafeInteger(value) ? value : BigInt(source);
    return isExact(value, source) ? value : new Decimal(source);
  });
}

/** Returns false if each number would be written again as it is. */
export function mayChangeDigits(text: string): boolean {
  return UNUSUAL_NUMBER.test(text);
}

/** Like JSON.stringify, but writes bigints, and throws for what that would silently lose. */
export function stringify(value: unknown): string {
  const text: string | undefined = JSON.stringify(value, function (key, each: unknown) {
    if (typeof each === "number" && !Number.isFinite(each)) throw new TypeError(`JSON has no form for ${each}`);
    if (typeof each === "bigint") return JSON.rawJSON(String(each));
    // With an exponent, a large number does not read back as a bigint.
    if (typeof each === "number" && Math.abs(each) > Number.MAX_SAFE_INTEGER) return JSON.rawJSON(each.toExponential());
    if (typeof each !== "object") return each;
    const original: unknown = this[key];
    if (each === null && original instanceof Date) throw new TypeError("JSON has no form for an invalid Date");
    if (each === null) return each;
    if (each instanceof Number) throw new TypeError("a copy by structuredClone has rounded a Decimal; copy with ...");
    if (original instanceof Uint8Array) return Buffer.from(original).toString("base64");
    if (each instanceof Error || each instanceof RegExp || Symbol.toStringTag in each) {
      throw new TypeError(`JSON has no form for a ${each.constructor?.name}`);
    }
    return each;
  });
  if (text === undefined) throw new TypeError(`JSON has no form for ${typeof value}`);
  return text;
}
