import { bytes, type Codec, type Content, contentOf, decode, encodeChange } from "./codec.js";
import { StaleReadError, untilNoConflict } from "./conflicts.js";
import { CodecError, ConflictError, InvalidError } from "./errors.js";
import {
  type Conditions,
  type FieldType,
  type IndexStatus,
  type Mismatch,
  queryBody,
  type QueryOptions,
} from "./indexes.js";
import { stringify } from "./json.js";
import type { Options, WriteOptions } from "./options.js";
import {
  checkName,
  duration,
  keyed,
  type Long,
  once,
  type Query,
  query,
  read,
  type Request,
  type Response,
  segment,
  write,
} from "./request.js";
import type { Transport } from "./transport.js";
import { Watch } from "./watches.js";

const PAGE = 500;
const DECLARATION_WAIT = 3000;

type Listed = Content & { key: string; version: Long };

/** Makes {@link Records.update} delete the record. */
export const DELETE = Symbol("delete");

/** A value with its version, which every write raises. */
export interface StoredRecord<T> {
  readonly key: string;
  readonly value: T;
  readonly version: bigint;
}

/** One page of a query. */
export interface Page<T> {
  readonly records: StoredRecord<T>[];
  /** The cursor of the next page; undefined after the last. */
  readonly next: string | undefined;
}

/** A write that may set an expiry. */
export interface ExpiringOptions extends WriteOptions {
  /** The time to live, in milliseconds. */
  ttl?: number;
}

/** A write with a condition, which throws a ConflictError if that does not hold. */
export interface DeleteOptions extends WriteOptions {
  ifVersion?: bigint;
}

/** What `put` takes. */
export interface PutOptions extends ExpiringOptions, DeleteOptions {
  ifAbsent?: boolean;
}

/**
 * The records under one key prefix, with values of one type. Every operation is linearizable, and a write takes effect
 * once however often it is retried. A key has up to 1 024 bytes with its prefix, and a value up to 900 KiB.
 *
 * @example
 * const carts = ring.map<Cart>("carts");
 * await carts.put("ada", { items: ["tea"] }, { ttl: 1_800_000 });
 * await carts.update("ada", (cart) => cart && { ...cart, items: [...cart.items, "milk"] });
 */
export class Records<T> {
  /** @internal */
  readonly codec: Codec<T>;
  readonly #transport: Transport;
  readonly #prefix: string;

  /** @internal */
  constructor(transport: Transport, prefix: string, codec: Codec<T>) {
    this.#transport = transport;
    this.#prefix = prefix;
    this.codec = codec;
  }

  /** Returns the value, or undefined if there is none. */
  async get(key: string, options?: Options): Promise<T | undefined> {
    return (await this.getRecord(key, options))?.value;
  }

  /** Returns the value with its version, or undefined if there is none. */
  async getRecord(key: string, options?: Options): Promise<StoredRecord<T> | undefined> {
    const response = await this.#transport.find(read(this.#path("kv", key), options));
    return response && { key, version: response.version(), value: decode(this.codec, response.body) };
  }

  /** Writes a value, and returns its version. It replaces any expiry. */
  async put(key: string, value: T, options: PutOptions = {}): Promise<bigint> {
    const path = this.#path("kv", key, { ttl: duration(options.ttl) });
    const request = guarded("PUT", path, this.encode(value), options);
    request.headers["content-type"] = this.contentTypeOf(value);
    if (options.ifAbsent) request.headers["if-none-match"] = "*";
    return (await this.#transport.send(request)).version();
  }

  /** Deletes a record, and returns whether it had a value. */
  async delete(key: string, options: DeleteOptions = {}): Promise<boolean> {
    return !!(await this.#transport.find(guarded("DELETE", this.#path("kv", key), undefined, options)));
  }

  /**
   * Replaces the value with the result of `change`, and returns the new value.
   *
   * `change` gets undefined if there is no value, and may then return undefined to write nothing. It returns
   * {@link DELETE} to delete the record, so that a forgotten `return` cannot do that.
   *
   * `change` runs again if another write comes in between, so it must have no side effects. The record keeps its
   * expiry unless `ttl` is given. Throws a ConflictError if all attempts until the deadline conflict.
   */
  async update<R extends T | typeof DELETE | undefined>(
    key: string,
    change: (old: T | undefined) => R | Promise<R>,
    options: ExpiringOptions = {},
  ): Promise<R extends typeof DELETE ? undefined : R> {
    return untilNoConflict(this.#transport.timeoutOf(options), options.signal, async (left) => {
      const old = await this.#transport.find(read(this.#path("kv", key), left()));
      const result = await change(old && decode(this.codec, old.body));
      if (old && result === undefined) {
        throw new InvalidError("the function of an update has returned nothing: return the value, or DELETE");
      }
      const value = result === DELETE ? undefined : (result as T | undefined);
      await this.#replace(key, old, value, { ...options, ...left() }).catch((error) => {
        throw error instanceof ConflictError ? new StaleReadError() : error;
      });
      return value as R extends typeof DELETE ? undefined : R;
    });
  }

  /** Adds to a 64-bit counter, and returns the sum. `ttl` applies only if this creates the counter. */
  async increment(key: string, by: number | bigint = 1, options: ExpiringOptions = {}): Promise<bigint> {
    const path = this.#path("counters", key, { by, ttl: duration(options.ttl) });
    const response = await this.#transport.send(guarded("POST", path, undefined, options));
    return BigInt(response.json<{ value: Long }>().value);
  }

  /** Sets the time to live in milliseconds, or removes it if `ttl` is null. Returns whether the key has a value. */
  async expire(key: string, ttl: number | null, options: WriteOptions = {}): Promise<boolean> {
    const path = this.#path("expiry", key, { ttl: duration(ttl ?? undefined) });
    return !!(await this.#transport.find(guarded(ttl === null ? "DELETE" : "PUT", path, undefined, options)));
  }

  /** Returns the milliseconds until a record expires; undefined if it does not, or has no value. */
  async ttl(key: string, options?: Options): Promise<number | undefined> {
    const response = await this.#transport.find(read(this.#path("expiry", key), options));
    return response?.json<{ ttlMillis?: number }>().ttlMillis;
  }

  /** Counts the keys with a prefix. Millions of keys need a longer timeout. */
  async count(prefix = "", options: Options = {}): Promise<number> {
    const request = read("/v1/kv:count" + query({ prefix: this.nameOf(prefix) }), options);
    request.hold = this.#transport.timeoutOf(options);
    return (await this.#transport.send(request)).json<{ count: number }>().count;
  }

  /** Yields the records with a prefix, by their UTF-8 bytes. It is no snapshot; the timeout is per page. */
  async *scan(prefix = "", options?: Options): AsyncGenerator<StoredRecord<T>, void> {
    for await (const each of this.#list<Listed>("kv", "records", prefix, options)) yield this.#record(each);
  }

  /** Like {@link scan}, without reading the values. */
  async *keys(prefix = "", options?: Options): AsyncGenerator<string, void> {
    for await (const key of this.#list<string>("kv:keys", "keys", prefix, options)) {
      yield key.slice(this.#prefix.length);
    }
  }

  /**
   * Declares an index over up to four JSON fields, in order, and returns whether it is complete. The servers then keep
   * it for all writers, and go on building it if the map is large. Declaring it again changes nothing; other fields
   * throw an InvalidError. A path such as `address.city` names a nested field.
   *
   * @example
   * await orders.index("by-customer", { customer: "text", placedAt: "time" });
   * const newest = await orders.query("by-customer", { equal: ["ann"], descending: true, limit: 20 });
   */
  async index(name: string, fields: Readonly<Record<string, FieldType>>, options: Options = {}): Promise<boolean> {
    const body = Buffer.from(stringify({ fields: Object.entries(fields).map(([path, type]) => ({ path, type })) }));
    const request = { ...write("PUT", this.#indexPath(name), body, options), isRepeatable: true };
    return (await this.#transport.send({ ...request, hold: DECLARATION_WAIT })).json<{ complete: boolean }>().complete;
  }

  /** Removes an index, and returns whether it existed. */
  async dropIndex(name: string, options: Options = {}): Promise<boolean> {
    const request = write("DELETE", this.#indexPath(name), undefined, options);
    return !!(await this.#transport.find({ ...request, isRepeatable: true }));
  }

  /** Lists the indexes of this map. */
  async indexes(options?: Options): Promise<IndexStatus[]> {
    const response = await this.#transport.send(read("/v1/indexes" + query({ map: this.#map() }), options));
    const { indexes } = response.json<{ indexes: (IndexStatus & { complete: boolean })[] }>();
    return indexes.map(({ name, fields, complete: isComplete, examined, mismatches }) => {
      return { name, fields, isComplete, examined, mismatches };
    });
  }

  /**
   * Returns one page of the records that an index selects. It reflects every write that was acknowledged before the
   * call. Throws a NotFoundError for an unknown index, and an UnavailableError with the progress for an incomplete one.
   */
  async query(index: string, options: QueryOptions = {}): Promise<Page<T>> {
    const response = await this.#transport.send(this.#query(index, options, false));
    const { records, next } = response.json<{ records: Listed[]; next?: string }>();
    return { records: records.map((each) => this.#record(each)), next };
  }

  /** Counts the records that {@link query} selects. Millions of them need a longer timeout. */
  async countMatches(index: string, options: Conditions = {}): Promise<number> {
    const request = { ...this.#query(index, options, true), hold: this.#transport.timeoutOf(options) };
    return (await this.#transport.send(request)).json<{ count: number }>().count;
  }

  /** Yields the records that are stored, but that an index cannot hold. The timeout is per page. */
  async *mismatches(index: string, options?: Options): AsyncGenerator<Mismatch, void> {
    yield* this.#pages<Mismatch>(`${this.#indexPath(index)}/mismatches`, "mismatches", {}, options);
  }

  /** Returns the current state of a key, and then its changes, until the signal aborts. */
  async watch(key: string, { signal }: Pick<Options, "signal"> = {}): Promise<Watch<T>> {
    return new Watch(this.#transport, query({ key: this.nameOf(key) }), this.#prefix, this.codec).open(signal);
  }

  /** Returns the current records with a prefix, and then their changes, until the signal aborts. */
  async watchPrefix(prefix = "", { signal }: Pick<Options, "signal"> = {}): Promise<Watch<T>> {
    return new Watch(this.#transport, query({ prefix: this.nameOf(prefix) }), this.#prefix, this.codec).open(signal);
  }

  /** @internal */
  nameOf(key: string): string {
    return this.#prefix + checkName(key);
  }

  /** @internal */
  encode(value: T, replacing?: Buffer): Buffer {
    if (value === undefined || value === null) {
      throw new CodecError(`${value} stands for no value: delete the record instead`);
    }
    return encodeChange(this.codec, value, replacing);
  }

  /** @internal */
  contentTypeOf(value: T): string {
    return (value instanceof Uint8Array ? bytes : this.codec).contentType;
  }

  #path(route: string, key: string, parameters?: Query): string {
    return keyed("/v1/" + route, this.nameOf(key), parameters);
  }

  #record(listed: Listed): StoredRecord<T> {
    const key = listed.key.slice(this.#prefix.length);
    return { key, version: BigInt(listed.version), value: decode(this.codec, contentOf(listed)) };
  }

  #map(): string {
    if (!this.#prefix) throw new InvalidError("an index belongs to a map: use ring.map(name) instead of ring.store");
    return this.#prefix.slice(0, -1);
  }

  #indexPath(index: string): string {
    return `/v1/indexes/${segment(this.#map())}/${segment(index)}`;
  }

  #query(index: string, options: QueryOptions, counts: boolean): Request {
    const request = write("POST", `${this.#indexPath(index)}/query`, queryBody(options, counts), options);
    return { ...request, isRead: true, isRepeatable: true };
  }

  async #replace(
    key: string,
    old: Response | undefined,
    value: T | undefined,
    options: ExpiringOptions,
  ): Promise<void> {
    if (value === undefined) {
      if (old) await this.delete(key, { ...options, ifVersion: old.version() });
    } else if (!old) {
      await this.put(key, value, { ...options, ifAbsent: true });
    } else {
      const path = this.#path("kv", key, { ttl: duration(options.ttl), "keep-ttl": options.ttl === undefined });
      const request = guarded("PUT", path, this.encode(value, old.body), { ...options, ifVersion: old.version() });
      request.headers["content-type"] = old.header("content-type") ?? this.contentTypeOf(value);
      await this.#transport.send(request);
    }
  }

  #list<I>(route: string, field: string, prefix: string, options?: Options): AsyncGenerator<I> {
    return this.#pages<I>(`/v1/${route}`, field, { prefix: this.nameOf(prefix), limit: PAGE }, options);
  }

  async *#pages<I>(route: string, field: string, fixed: Query, options?: Options): AsyncGenerator<I> {
    let after: string | undefined;
    do {
      const path = route + query({ ...fixed, after });
      const page = (await this.#transport.send(read(path, options))).json<Record<string, I[]> & { next?: string }>();
      yield* page[field] ?? [];
      after = page.next;
    } while (after);
  }
}

/** @internal Returns a write that takes effect once, with its condition and fence. */
export function guarded(
  method: Request["method"],
  path: string,
  body: Buffer | undefined,
  options: DeleteOptions,
): Request {
  const request = once(write(method, path, body, options));
  if (options.ifVersion !== undefined) request.headers["if-match"] = `"${options.ifVersion}"`;
  if (options.fence !== undefined) request.headers["kringle-fence"] = String(options.fence);
  return request;
}
