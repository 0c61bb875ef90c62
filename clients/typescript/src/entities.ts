import { asContent, type Codec, type Content, contentOf, decode, encode, encodeChange, json } from "./codec.js";
import type { Event } from "./events.js";
import type { SendOptions, WorkOptions } from "./options.js";
import { checkName, keyed, message, millis, once, query, segment } from "./request.js";
import { encodeReply, expectedError } from "./services.js";
import type { Result } from "./session.js";
import { type TaskOptions, taskParameters } from "./tasks.js";
import type { Transport } from "./transport.js";
import { Delivery, type Handler, type Job, Worker } from "./workers.js";

/** The ring waits this long for a host. */
const HOST_WAIT = 3000;

/** The formats of a type of entity; JSON by default. */
export interface EntityCodecs<S, C, R> {
  state?: Codec<S>;
  command?: Codec<C>;
  reply?: Codec<R>;
}

/**
 * A command to one entity, and the effect of its handler. The new state, the reply and all that the handler sends are
 * committed together, or not at all. The handler may run again for the same command, so it must have no other side
 * effects.
 */
export class Command<S, C> extends Delivery<C> {
  /** The key of the entity. */
  readonly key: string;
  readonly #codecs: { state: Codec<S>; command: Codec<C> };
  readonly #stored: Buffer | undefined;
  readonly #outbox: Partial<Record<"messages" | "tasks" | "publications" | "timers", object[]>> = {};
  #state: [S | undefined] | undefined;

  /** @internal */
  constructor(codecs: { state: Codec<S>; command: Codec<C> }, event: Event) {
    const given = event.json<{ key: string; state?: Content; command: Content; headers: Record<string, string> }>();
    super(codecs.command, contentOf(given.command), given.headers);
    this.key = given.key;
    this.#codecs = codecs;
    this.#stored = given.state && contentOf(given.state);
  }

  /** The state, or undefined for a new entity. Change or assign it; assigning undefined deletes it and its timers. */
  get state(): S | undefined {
    return (this.#state ??= [this.#stored && decode(this.#codecs.state, this.#stored)])[0];
  }

  set state(state: S | undefined) {
    this.#state = [state];
    if (state === undefined) delete this.#outbox.timers;
  }

  /** Sends a command to another entity. */
  tell(type: string, key: string, command: unknown): void {
    (this.#outbox.messages ??= []).push({ type, key: checkName(key), command: asContent(encode(json, command)) });
  }

  /** Adds a task to a queue, which is the way to have a side effect. */
  enqueue(queue: string, task: unknown, options?: TaskOptions): void {
    const content = asContent(encode(json, task));
    (this.#outbox.tasks ??= []).push({ queue, task: content, options: options && taskParameters(options) });
  }

  /** Publishes a message. */
  publish(topic: string, value: unknown): void {
    (this.#outbox.publications ??= []).push({ topic, message: asContent(encode(json, value)) });
  }

  /** Sends this entity a command after `delay` milliseconds, in place of any timer with that name. */
  startTimer(name: string, delay: number, command: C): void {
    const timer = { name, delayMillis: millis(delay), command: asContent(encode(this.#codecs.command, command)) };
    (this.#outbox.timers ??= []).push(timer);
  }

  /** Cancels a timer, if it exists. */
  cancelTimer(name: string): void {
    (this.#outbox.timers ??= []).push({ name });
  }

  /** @internal */
  effect(reply: Buffer): Result {
    const effect: Record<string, unknown> = { reply: asContent(reply), ...this.#outbox };
    for (const state of this.#state ?? []) {
      const data = state === undefined ? undefined : encodeChange(this.#codecs.state, state, this.#stored);
      if (!data) effect.delete = !!this.#stored;
      else if (!this.#stored?.equals(data)) effect.state = asContent(data);
    }
    return { body: Buffer.from(JSON.stringify(effect)) };
  }
}

/**
 * The durable entities of one type. Each handles one command at a time, and each command takes effect exactly once.
 *
 * @example
 * const counters = ring.entities<number, number, number>("counter");
 * await counters.host((command) => (command.state = (command.state ?? 0) + command.value));
 * console.log(await counters.ask("home-page", 5));
 */
export class Entities<S, C, R> {
  readonly #transport: Transport;
  readonly #name: string;
  readonly #codecs: Required<EntityCodecs<S, C, R>>;

  /** @internal */
  constructor(
    transport: Transport,
    name: string,
    { state = json, command = json, reply = json }: EntityCodecs<S, C, R>,
  ) {
    this.#transport = transport;
    this.#name = segment(name);
    this.#codecs = { state, command, reply };
  }

  /** Returns the entity's reply, or throws its ServiceError, a HandlerError, or a NotFoundError without a host. */
  async ask(key: string, command: C, options: SendOptions = {}): Promise<R> {
    return decode(this.#codecs.reply, await this.#send(key, command, false, options));
  }

  /** Like {@link ask}, for a command without a reply. It resolves once the entity has handled the command. */
  async tell(key: string, command: C, options: SendOptions = {}): Promise<void> {
    await this.#send(key, command, true, options);
  }

  /** Handles commands, by default for up to 16 entities at a time. A handler that throws changes nothing. */
  async host(handler: Handler<Command<S, C>, R>, { concurrency = 16 }: WorkOptions = {}): Promise<Worker> {
    const job = (event: Event): Job => {
      const command = new Command(this.#codecs, event);
      const run = async () => command.effect(encodeReply(this.#codecs.reply, await handler(command)));
      return { delivery: command, run, failed: expectedError };
    };
    const path = `/v1/entity-types/${this.#name}/commands${query({ concurrency, confirm: true, heartbeats: true })}`;
    return Worker.start(this.#transport, { path, concurrency, handler, job, isReturnable: true });
  }

  async #send(key: string, command: C, tell: boolean, options: SendOptions): Promise<Buffer> {
    const path = keyed("/v1/entities/" + this.#name, key, { tell });
    const request = once(message(path, encode(this.#codecs.command, command), options), options.idempotencyKey);
    return (await this.#transport.send({ ...request, hold: HOST_WAIT, awaitsHandler: true })).body;
  }
}
