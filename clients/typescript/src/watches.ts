import { type Codec, type Content, contentOf, decode } from "./codec.js";
import { Event, type EventStream } from "./events.js";
import { Feed } from "./feed.js";
import type { Long } from "./request.js";
import type { Transport } from "./transport.js";

/** An event of a watch. `current`: the watch has caught up. `reset`: forget all records, because it starts over. */
export type Change<T> =
  | { readonly kind: "put"; readonly key: string; readonly value: T; readonly version: bigint }
  | { readonly kind: "deleted"; readonly key: string; readonly version: bigint }
  | { readonly kind: "current" | "reset" };

/**
 * The changes of a key or prefix. A slow reader may skip versions, but always gets the latest. A record that cannot
 * be decoded throws a CodecError; iterate again to go on.
 *
 * @example
 * for await (const change of await ring.store.watchPrefix("config/")) console.log(change);
 */
export class Watch<T> extends Feed<Change<T>> {
  readonly #prefix: string;
  readonly #codec: Codec<T>;
  readonly #pending: Event[] = [];
  #hasDelivered = false;

  /** @internal */
  constructor(transport: Transport, target: string, prefix: string, codec: Codec<T>) {
    super(transport, "/v1/watch" + target);
    this.#prefix = prefix;
    this.#codec = codec;
  }

  /** @internal */
  protected opened(_: EventStream, first: Event): void {
    // Without a position, the node cannot tell which of the delivered records were deleted meanwhile.
    if (this.#hasDelivered && !this.position) this.#pending.push(new Event("{}", { event: "reset" }));
    this.#pending.push(first);
  }

  /** @internal */
  protected async advance(): Promise<Change<T> | undefined> {
    const event = this.#pending.shift() ?? (await this.nextEvent());
    if (!event) return undefined;
    const kind = event.type;
    this.#hasDelivered = true;
    if (event.id || kind === "reset") this.position = event.id;
    if (kind === "current" || kind === "reset") return { kind };
    const record = event.json<Content & { key: string; version: Long }>();
    const common = { key: record.key.slice(this.#prefix.length), version: BigInt(record.version) };
    return kind === "put"
      ? { kind, ...common, value: decode(this.#codec, contentOf(record)) }
      : { kind: "deleted", ...common };
  }
}
