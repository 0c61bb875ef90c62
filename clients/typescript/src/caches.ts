import { type Codec, decode, encode } from "./codec.js";
import { CodecError } from "./errors.js";
import type { Options } from "./options.js";
import { duration, keyed, read, segment, write } from "./request.js";
import type { Transport } from "./transport.js";

/**
 * A cache with values of one type, which it may evict at any time. It need not be created. A key has up to 800 bytes,
 * and a value up to 900 KiB.
 *
 * @example
 * const prices = ring.cache<number>("prices");
 * await prices.put("apple", 0.07, { ttl: 3_600_000 });
 * console.log(await prices.get("apple"));
 */
export class Cache<T> {
  readonly #transport: Transport;
  readonly #path: string;
  readonly #codec: Codec<T>;

  /** @internal */
  constructor(transport: Transport, name: string, codec: Codec<T>) {
    this.#transport = transport;
    this.#path = "/v1/caches/" + segment(name);
    this.#codec = codec;
  }

  /** Returns the value, or undefined on a miss. An entry that cannot be decoded is a miss too. */
  async get(key: string, options?: Options): Promise<T | undefined> {
    const response = await this.#transport.find(read(keyed(this.#path, key), options));
    try {
      return response && decode(this.#codec, response.body);
    } catch (error) {
      if (error instanceof CodecError) return undefined;
      throw error;
    }
  }

  /**
   * Stores a value for `ttl` milliseconds, by default ten minutes. After a lost connection it throws an
   * OutcomeUnknownError, because a second copy could undo an invalidation.
   */
  async put(key: string, value: T, options: Options & { ttl?: number } = {}): Promise<void> {
    const path = keyed(this.#path, key, { ttl: duration(options.ttl) });
    await this.#transport.send(write("PUT", path, encode(this.#codec, value), options));
  }

  /** Removes a key, also from the near caches of Java applications. */
  async invalidate(key: string, options: Options = {}): Promise<void> {
    await this.#transport.send({
      ...write("DELETE", keyed(this.#path, key), undefined, options),
      isRepeatable: true,
    });
  }
}
