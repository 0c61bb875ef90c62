import { randomUUID } from "node:crypto";

/** Marks a number that travels through JSON.parse or JSON.stringify as a string. No data can guess it. */
const MARK = randomUUID();
const MARKED = new RegExp(`"${MARK}([^"]+)"`, "g");
const LONG_DIGITS = /\d{16}/;
const QUOTE_OR_NUMBER = /"|-?\d[\d.eE+-]*/g;
const INTEGER = /^-?[1-9]\d*$/;

/** Like JSON.parse, but returns an integer beyond 2^53 as a bigint. */
export function parse(text: string): any {
  if (!LONG_DIGITS.test(text)) return JSON.parse(text);
  return JSON.parse(markLargeIntegers(text), (key, value) => {
    if (key.startsWith(MARK)) throw new SyntaxError("a number cannot name a property");
    return typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value;
  });
}

function markLargeIntegers(text: string): string {
  let marked = "";
  let copied = 0;
  QUOTE_OR_NUMBER.lastIndex = 0;
  for (let found; (found = QUOTE_OR_NUMBER.exec(text));) {
    const token = found[0];
    if (token === '"') {
      let at = found.index + 1;
      while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
      QUOTE_OR_NUMBER.lastIndex = at + 1;
    } else if (INTEGER.test(token) && !Number.isSafeInteger(Number(token))) {
      marked += `${text.slice(copied, found.index)}"${MARK}${token}"`;
      copied = found.index + token.length;
    }
  }
  return marked + text.slice(copied);
}

/** Like JSON.stringify, but writes bigints, and throws for what that would silently lose. */
export function stringify(value: unknown): string {
  let isMarked = false;
  const text: string | undefined = JSON.stringify(value, function (key, each: unknown) {
    if (typeof each === "number" && !Number.isFinite(each)) throw new TypeError(`JSON has no form for ${each}`);
    // With an exponent, a large number does not read back as a bigint.
    const isLarge = typeof each === "number" && Math.abs(each) > Number.MAX_SAFE_INTEGER;
    if (isLarge || typeof each === "bigint") {
      isMarked = true;
      return MARK + (isLarge ? each.toExponential() : each);
    }
    if (typeof each !== "object" || each === null) return each;
    const original: unknown = this[key];
    if (original instanceof Uint8Array) return Buffer.from(original).toString("base64");
    if (each instanceof Error || Symbol.toStringTag in each) {
      throw new TypeError(`JSON has no form for a ${each.constructor?.name}`);
    }
    return each;
  });
  if (text === undefined) throw new TypeError(`JSON has no form for ${typeof value}`);
  return isMarked ? text.replace(MARKED, "$1") : text;
}
