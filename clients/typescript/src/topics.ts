import { randomUUID } from "node:crypto";
import { asContent, type Codec, type Content, contentOf, decode, encode, json } from "./codec.js";
import { DeclineError, InvalidError, MissedMessagesError, NonRetryableError } from "./errors.js";
import type { Event, EventStream } from "./events.js";
import { Feed } from "./feed.js";
import type { Options, SendOptions, WorkOptions } from "./options.js";
import { duration, type Long, message, once, query, segment, write } from "./request.js";
import { failure, Session } from "./session.js";
import type { Transport } from "./transport.js";
import { Delivery, type Handler, type Job, Worker } from "./workers.js";

const MIN_PREFETCH = 16;
const ORDERING_KEY = "ordering-key";

/** Where a consumer begins: at the next message, the oldest retained one, a sequence number, or a time. */
export type Start = "now" | "oldest" | bigint | Date;

/** What `publish` takes. */
export interface PublishOptions extends SendOptions {
  /** A consumer group handles the messages of one key in order, one at a time. */
  orderingKey?: string;
}

/** What `seek` takes: the name of a consumer group or of a durable subscription. */
export type SeekOptions = Options & ({ group: string } | { durable: string }) & { dryRun?: boolean };

/** The effect of `seek`. */
export interface SeekResult {
  /** The sequence number with which the consumer continues. */
  readonly next: bigint;
  /** How many earlier messages it receives because of the seek. */
  readonly repeated: bigint;
  /** How many unacknowledged messages it no longer receives. */
  readonly skipped: bigint;
}

/** What `subscribe` takes. */
export interface SubscribeOptions {
  start?: Start;
  /** Asks for only the messages whose ordering key begins with it. */
  keyPrefix?: string;
  /**
   * A name under which the ring remembers the position, and keeps the unread messages. Asking for the next message
   * acknowledges the previous one, so the message that a process was handling comes again.
   */
  durable?: string;
  /** Ends the iteration with the signal's reason. */
  signal?: AbortSignal;
}

/** What `consume` takes. Times are milliseconds. */
export interface ConsumeOptions extends WorkOptions {
  start?: Start;
  /** The group gets only the messages whose ordering key begins with it. All its members must pass the same. */
  keyPrefix?: string;
  /** After so many (16), a message becomes a dead letter. */
  maxAttempts?: number;
  /** The first back-off after a failed attempt (500). */
  retryDelay?: number;
  /** How long a handler may take (30 000). */
  ackTimeout?: number;
  /**
   * Is told if the topic has dropped unread messages, and the group then goes on. Without it, the worker ends with a
   * MissedMessagesError.
   */
  onMissed?: Handler<MissedMessagesError>;
}

/** What `anycast` takes. */
export interface AnycastOptions<R> extends Omit<SendOptions, "idempotencyKey"> {
  /** The message may be handled twice, so the search continues after a lost subscriber or connection. */
  idempotent?: boolean;
  /** The format of the reply; JSON by default. */
  reply?: Codec<R>;
}

/** A published message. */
export class Message<T> extends Delivery<T> {
  /** Its place in the topic, from 1. */
  readonly sequence: bigint;
  /** How often a group or durable subscription has delivered it, from 1. */
  readonly attempt: number;
  /** The key with which it was published. */
  readonly orderingKey: string | undefined;
  /** When it was published. */
  readonly time: Date;

  /** @internal */
  constructor(codec: Codec<T>, { type, data, id, fields }: Event) {
    super(codec, Buffer.from(data, type === "binary" ? "base64" : "utf8"), JSON.parse(fields.headers ?? "{}"));
    // After a recovery or a restore, an id also names the topic's epoch.
    this.sequence = BigInt(id.replace(/@.*/, ""));
    this.attempt = Number(fields.delivery ?? 1);
    this.orderingKey = this.headers[ORDERING_KEY];
    this.time = new Date(fields.time ?? 0);
  }
}

/**
 * The messages of a topic, each once and in order, also across reconnections. Throws a MissedMessagesError if the
 * topic has dropped messages before they were read; iterate again to go on.
 */
export class Subscription<T> extends Feed<Message<T>> {
  readonly #codec: Codec<T>;
  #session: Session | undefined;
  #last: Message<T> | undefined;
  #history: string | undefined;
  #unacknowledged: string | undefined;

  /** @internal */
  constructor(transport: Transport, path: string, codec: Codec<T>) {
    super(transport, path);
    this.#codec = codec;
  }

  /** Acknowledges the current message of a durable subscription now, as before leaving the loop. */
  async acknowledge(): Promise<void> {
    this.#acknowledge();
    await this.#session?.flush();
  }

  /** @internal */
  protected opened(stream: EventStream, first: Event): void {
    const { answers } = first.json<{ answers?: string }>();
    this.position = first.id || this.position;
    if (answers) this.#session = new Session(this.transport, stream, answers);
  }

  /** @internal */
  protected async advance(): Promise<Message<T> | undefined> {
    this.#acknowledge();
    const event = await this.nextEvent();
    if (!event) return undefined;
    this.position = event.id;
    if (event.type === "position") return undefined;
    this.#unacknowledged = event.id;
    if (event.type === "missed") {
      const gap = missed(event);
      this.transport.logger.warn(`a stream has ended: ${gap.message}`);
      throw gap;
    }
    const next = new Message(this.#codec, event);
    // A later epoch reuses numbers, and its messages may get their time from a clock that is behind.
    // A seek repeats messages on purpose.
    const history = `${event.fields.epoch} ${event.fields.seek}`;
    const last = history === this.#history ? this.#last : undefined;
    this.#history = history;
    // A durable subscription resumes at its stored offset. The time tells a new topic of the same name apart.
    const isRepeated = this.#session && last && next.sequence <= last.sequence && next.time <= last.time;
    return isRepeated ? undefined : (this.#last = next);
  }

  /** @internal */
  protected override async leave(): Promise<void> {
    const session = this.#session;
    if (!session?.stream.isOpen) return;
    await session.flush();
    await session.retire();
  }

  #acknowledge(): void {
    if (this.#unacknowledged) this.#session?.report(this.#unacknowledged, {});
    this.#unacknowledged = undefined;
  }
}

/**
 * A topic with messages of one type, of up to 16 MiB. It need not be created.
 *
 * @example
 * const news = ring.topic<string>("news");
 * const messages = await news.subscribe();
 * await news.publish("fresh kringles");
 * for await (const message of messages) console.log(message.value);
 */
export class Topic<T> {
  readonly #name: string;
  readonly #transport: Transport;
  readonly #path: string;
  readonly #codec: Codec<T>;

  /** @internal */
  constructor(transport: Transport, name: string, codec: Codec<T>) {
    this.#transport = transport;
    this.#name = name;
    this.#path = "/v1/topics/" + segment(name);
    this.#codec = codec;
  }

  /** @internal Returns the operation of a transaction that sends a value here. */
  operation(value: T, options: PublishOptions): object {
    return { publish: this.#name, headers: headersOf(options), ...asContent(encode(this.#codec, value)) };
  }

  /** Stores a message on a majority of the topic's replicas, and returns its sequence number. */
  async publish(value: T, options: PublishOptions = {}): Promise<bigint> {
    options = { ...options, headers: headersOf(options) };
    const request = once(message(this.#path, encode(this.#codec, value), options), options.idempotencyKey);
    return BigInt((await this.#transport.send(request)).json<{ sequence: Long }>().sequence);
  }

  /** Returns every message from `start` on. */
  async subscribe({ start, keyPrefix, durable, signal }: SubscribeOptions = {}): Promise<Subscription<T>> {
    const subscriber = durable === undefined ? undefined : randomUUID();
    const heartbeats = durable !== undefined;
    // The gap becomes an error here, so that the messages before it can still be acknowledged.
    const path =
      this.#path +
      query({ from: position(start), "key-prefix": keyPrefix, durable, subscriber, heartbeats, "allow-gaps": true });
    return new Subscription(this.#transport, path, this.#codec).open(signal);
  }

  /**
   * Joins a consumer group, whose members share the messages, by default one at a time. Each is handled at least
   * once. A handler that throws gets the message again; a NonRetryableError makes it a dead letter.
   */
  async consume(group: string, handler: Handler<Message<T>>, options: ConsumeOptions = {}): Promise<Worker> {
    const { concurrency = 1, onMissed } = options;
    const parameters = query({
      group,
      from: position(options.start),
      "key-prefix": options.keyPrefix,
      concurrency: Math.max(MIN_PREFETCH, concurrency),
      "max-attempts": options.maxAttempts,
      "retry-delay": duration(options.retryDelay),
      "ack-timeout": duration(options.ackTimeout),
      heartbeats: true,
      "allow-gaps": onMissed !== undefined,
    });
    const job = (event: Event): Job => {
      const next = event.type === "missed" ? undefined : new Message(this.#codec, event);
      // A node of version 0.6 goes on unasked.
      if (!next && !onMissed) throw missed(event);
      return {
        delivery: next ?? new Delivery(json, Buffer.alloc(0), {}),
        run: async () => (await (next ? handler(next) : onMissed!(missed(event))), {}),
        failed: (error) => (error instanceof NonRetryableError ? failure(error, { noRetry: true }) : undefined),
        hasKey: next?.orderingKey !== undefined,
      };
    };
    return Worker.start(this.#transport, { path: this.#path + parameters, concurrency, handler, job, isGroup: true });
  }

  /**
   * Rewinds a consumer group or durable subscription, or lets it skip messages, even while it runs. Needs the role
   * admin. A `dryRun` only counts. Throws a NotFoundError if the consumer does not exist.
   */
  async seek(to: Start, options: SeekOptions): Promise<SeekResult> {
    const { group, durable, dryRun }: { group?: string; durable?: string; dryRun?: boolean } = options;
    const path = `${this.#path}/seek${query({ group, durable, to: position(to), "dry-run": dryRun })}`;
    const response = await this.#transport.send({ ...write("POST", path, undefined, options), isRepeatable: dryRun });
    const { next, repeated, skipped } = response.json<Record<keyof SeekResult, Long>>();
    return { next: BigInt(next), repeated: BigInt(repeated), skipped: BigInt(skipped) };
  }

  /**
   * Offers a message to one subscriber at a time, and returns the reply of the first that accepts it. The message is
   * not stored. Throws a NotFoundError if all decline.
   */
  async anycast<R = unknown>(value: T, options: AnycastOptions<R> = {}): Promise<R> {
    const { idempotent, reply = json } = options;
    const request = message(`${this.#path}/anycast${query({ idempotent })}`, encode(this.#codec, value), options);
    const hold = this.#transport.timeoutOf(options);
    const response = await this.#transport.send({ ...request, isRepeatable: idempotent, hold, awaitsHandler: true });
    return decode(reply, response.body);
  }

  /** Answers anycasts with the handler's result. A handler that throws declines; a DeclineError is not logged. */
  async accept(handler: Handler<Delivery<T>>, { concurrency = 1 }: WorkOptions = {}): Promise<Worker> {
    const job = (event: Event): Job => {
      const offer = event.json<Content & { headers: Record<string, string> }>();
      const delivery = new Delivery(this.#codec, contentOf(offer), offer.headers);
      return {
        delivery,
        run: async () => ({ body: encode(json, (await handler(delivery)) ?? null) }),
        failed: (error) => (error instanceof DeclineError ? failure(error) : undefined),
      };
    };
    const path = `${this.#path}/anycast${query({ concurrency, confirm: true, heartbeats: true })}`;
    return Worker.start(this.#transport, { path, concurrency, handler, job });
  }
}

function headersOf({ headers, orderingKey }: PublishOptions): Record<string, string> {
  return orderingKey === undefined ? { ...headers } : { ...headers, [ORDERING_KEY]: orderingKey };
}

function position(start: Start | undefined): string | bigint | undefined {
  if (!(start instanceof Date)) return start;
  if (Number.isNaN(start.getTime())) throw new InvalidError("the position in the topic is an invalid Date");
  return start.toISOString();
}

function missed(event: Event): MissedMessagesError {
  const gap = event.json<{ from: Long; missed: Long }>();
  return new MissedMessagesError(BigInt(gap.from), BigInt(gap.missed));
}
