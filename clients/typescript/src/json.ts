const LONG_DIGITS = /\d{16}/;
const INTEGER = /^-?[1-9]\d*$/;

/** Like JSON.parse, but returns an integer beyond 2^53 as a bigint. */
export function parse(text: string): any {
  if (!LONG_DIGITS.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, { source = "" }) => {
    return INTEGER.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value;
  });
}

/** Like JSON.stringify, but writes bigints, and throws for what that would silently lose. */
export function stringify(value: unknown): string {
  const text: string | undefined = JSON.stringify(value, function (key, each: unknown) {
    if (typeof each === "number" && !Number.isFinite(each)) throw new TypeError(`JSON has no form for ${each}`);
    if (typeof each === "bigint") return JSON.rawJSON(String(each));
    // With an exponent, a large number does not read back as a bigint.
    if (typeof each === "number" && Math.abs(each) > Number.MAX_SAFE_INTEGER) return JSON.rawJSON(each.toExponential());
    if (typeof each !== "object" || each === null) return each;
    const original: unknown = this[key];
    if (original instanceof Uint8Array) return Buffer.from(original).toString("base64");
    if (each instanceof Error || Symbol.toStringTag in each) {
      throw new TypeError(`JSON has no form for a ${each.constructor?.name}`);
    }
    return each;
  });
  if (text === undefined) throw new TypeError(`JSON has no form for ${typeof value}`);
  return text;
}
