const NUMBER = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/;

/**
 * A number with exactly its digits, for money. A stored number reads as a Decimal if no double can hold it.
 * Operators round it to a double, so pass `String(amount)` to a library such as decimal.js to calculate.
 *
 * @example
 * await prices.put("tea", { amount: new Decimal("19.90") });
 */
export class Decimal extends Number {
  /** The number as JSON has it. */
  readonly digits: string;

  /** Takes the text of a JSON number, or any value whose `toString` gives one. Throws a TypeError for others. */
  constructor(value: { toString(): string }) {
    const digits = value.toString();
    if (!NUMBER.test(digits)) throw new TypeError(`${JSON.stringify(digits.slice(0, 40))} is not a decimal number`);
    super(digits);
    this.digits = digits;
  }

  /** Returns the digits. */
  override toString(): string {
    return this.digits;
  }

  /** Lets JSON.stringify write the digits as a number. */
  toJSON(): unknown {
    return JSON.rawJSON(this.digits);
  }
}

/** @internal Returns whether a double has the value of the JSON from which it was parsed. */
export function isExact(value: number, source: string): boolean {
  return String(value) === source || (Number.isFinite(value) && normalized(String(value)) === normalized(source));
}

function normalized(number: string): string {
  const [, , whole = "", fraction = "", exponent = "0"] = NUMBER.exec(number) ?? [];
  const significant = (whole + fraction).replace(/^0+/, "");
  let end = significant.length;
  while (significant[end - 1] === "0") end--;
  return end ? `${significant.slice(0, end)}e${Number(exponent) - fraction.length + significant.length}` : "0";
}
