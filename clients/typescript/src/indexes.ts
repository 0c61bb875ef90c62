import type { Decimal } from "./decimal.js";
import { InvalidError } from "./errors.js";
import { stringify } from "./json.js";
import type { Options } from "./options.js";

/** The type of an indexed field. A time is ISO 8601, and counts as UTC if it has no zone. */
export type FieldType = "text" | "number" | "boolean" | "time";

/** A value in a query, which is written as it is in a record. */
export type FieldValue = string | number | bigint | boolean | Date | Decimal;

/** Selects records by equal values of the first fields of an index, and by a range of the next one. */
export interface Conditions extends Options {
  equal?: readonly FieldValue[];
  atLeast?: FieldValue;
  greaterThan?: FieldValue;
  atMost?: FieldValue;
  lessThan?: FieldValue;
}

/** What `query` takes. */
export interface QueryOptions extends Conditions {
  descending?: boolean;
  /** The size of the page: 100 by default, and at most 1 000. */
  limit?: number;
  /** The `next` of the previous page. */
  after?: string | undefined;
}

/** The state of an index. */
export interface IndexStatus {
  readonly name: string;
  readonly fields: readonly { readonly path: string; readonly type: FieldType }[];
  /** Whether it has all records of its map, and so answers queries. */
  readonly isComplete: boolean;
  /** About how many of the records from before its declaration it has read so far. */
  readonly examined: number;
  /** The number of records that it cannot hold. */
  readonly mismatches: number;
}

/** A record that an index cannot hold, such as one whose field has the wrong type. */
export interface Mismatch {
  readonly key: string;
  readonly reason: string;
}

/** @internal Keeps unknown options, so that the node refuses a misspelt condition. */
export function queryBody(options: QueryOptions, count: boolean): Buffer {
  if (options.equal?.some?.((value) => value === undefined || value === null)) {
    throw new InvalidError("a query cannot find null or undefined: a record without a field is not in the index");
  }
  try {
    return Buffer.from(stringify({ ...options, timeout: undefined, signal: undefined, count }));
  } catch (error) {
    throw new InvalidError(`a value of the query is invalid: ${String(error)}`);
  }
}
