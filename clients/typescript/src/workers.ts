import { once } from "node:events";
import { type Codec, decode, reasonOf } from "./codec.js";
import { ClosedError, InvalidError, KringleError } from "./errors.js";
import { type Event, type Opened, openStream, reopenStream } from "./events.js";
import { read } from "./request.js";
import { failure, type Result, Session } from "./session.js";
import { Semaphore, sleep, within } from "./timing.js";
import { continuing } from "./tracing.js";
import type { Transport } from "./transport.js";

const GRACE = 20_000;
const SLOT_POLL_INTERVAL = 100;
const PATIENCE = 1000;

/** Runs on the event loop. One that blocks the loop for 6 s counts as frozen, and loses its work. */
export type Handler<D, R = unknown> = (delivery: D) => R | Promise<R>;

/** What a handler receives. */
export class Delivery<T> {
  /** The bytes as they were sent. */
  readonly data: Uint8Array;
  /** The sender's headers, with its trace context. */
  readonly headers: Readonly<Record<string, string>>;
  readonly #codec: Codec<T>;
  #value: [T] | undefined;
  #controller: AbortController | undefined;

  /** @internal */
  constructor(codec: Codec<T>, data: Uint8Array, headers: Record<string, string>) {
    this.#codec = codec;
    this.data = data;
    this.headers = headers;
  }

  /** The decoded value. Throws a CodecError if the data is not in the handle's format. */
  get value(): T {
    return (this.#value ??= [decode(this.#codec, this.data)])[0];
  }

  /** Aborts when nobody waits for the outcome any more. A long handler should then stop. */
  get signal(): AbortSignal {
    return (this.#controller ??= new AbortController()).signal;
  }

  /** @internal */
  get isCancelled(): boolean {
    return this.#controller?.signal.aborted ?? false;
  }

  /** @internal */
  cancel(): void {
    (this.#controller ??= new AbortController()).abort();
  }
}

/** @internal One item of a stream. */
export interface Job {
  delivery: Delivery<any>;
  run: () => Promise<Result>;
  /** Returns nothing for an unexpected error. */
  failed: (error: unknown) => Result | undefined;
  /** Whether it holds up an ordering key while it waits for a handler. */
  hasKey?: boolean;
}

/** @internal What differs between the kinds of work. */
export interface Kind {
  path: string;
  concurrency: number;
  handler: unknown;
  job: (event: Event, session: Session) => Job;
  /** Whether work that has begun may be handed back, because the ring may run it again. */
  isReturnable?: boolean;
  /** Whether the node takes all work back as soon as the stream is retired. */
  isGroup?: boolean;
}

interface Running {
  session: Session;
  id: string;
  job: Job;
  hasBegun?: boolean;
  beganAt?: number;
  done?: Promise<void>;
}

/** A registered handler. It reconnects by itself, until it or its client is closed. */
export class Worker implements AsyncDisposable {
  readonly #transport: Transport;
  readonly #kind: Kind;
  readonly #running = new Set<Running>();
  readonly #reconnection = new AbortController();
  readonly #ended = Promise.withResolvers<void>();
  /** The open streams, each with the end of its reading. */
  readonly #receivers = new Map<Session, Promise<void>>();
  #closing: Promise<void> | undefined;
  #failure: KringleError | undefined;

  private constructor(transport: Transport, kind: Kind, opened: Opened) {
    this.#transport = transport;
    this.#kind = kind;
    transport.workers.add(this);
    void this.#reconnect(this.#adopt(opened));
  }

  /** @internal */
  static async start(transport: Transport, kind: Kind): Promise<Worker> {
    if (typeof kind.handler !== "function" || /Generator/.test(kind.handler.constructor.name)) {
      throw new InvalidError(`a handler must be a function without 'yield', was ${reasonOf(kind.handler)}`);
    }
    if (!(kind.concurrency >= 1)) throw new InvalidError(`the concurrency must be at least 1, was ${kind.concurrency}`);
    return new Worker(transport, kind, await openStream(transport, read(kind.path)));
  }

  /** Resolves when the worker is closed. Rejects if the ring has ended it, as for a revoked token. */
  async wait(): Promise<void> {
    await this.#ended.promise;
    if (this.#failure) throw this.#failure;
  }

  /**
   * Takes no new work, and gives running handlers `grace` milliseconds (20 s) to finish. It then aborts their signals,
   * and their tasks and messages go back without using up an attempt. A handler must not await this, which waits for it.
   */
  close(grace = GRACE): Promise<void> {
    this.#reconnection.abort(new ClosedError("the worker is closed"));
    return (this.#closing ??= this.#drain(performance.now() + grace));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #adopt([stream, first]: Opened): Session {
    const { answers } = first.json<{ answers: string }>();
    const session: Session = new Session(this.#transport, stream, answers, () => this.#phaseOut(session));
    this.#receivers.set(session, this.#receive(session));
    return session;
  }

  /** Each stream has its own slots, or its work would time out behind the handlers of an earlier one. */
  async #receive(session: Session): Promise<void> {
    const slots = new Semaphore(this.#kind.concurrency);
    const watchdog = this.#kind.isGroup ? setInterval(() => this.#freeKeys(session), PATIENCE / 2).unref() : undefined;
    try {
      for (let event; (event = await session.stream.next());) this.#dispatch(session, event, slots);
    } catch (error) {
      this.#fail(error);
    }
    clearInterval(watchdog);
    // Whatever has stopped the reading, the heartbeats must not go on without it.
    session.stream.close();
    session.obsolete.abort();
    this.#cancel((running) => running.session === session);
    this.#receivers.delete(session);
  }

  /** Hands back the waiting messages with a key while all handlers hang, so that other members get them. */
  #freeKeys(session: Session): void {
    const limit = performance.now() - PATIENCE;
    const own = [...this.#running].filter((running) => running.session === session);
    if (own.filter(({ beganAt = Infinity }) => beganAt < limit).length < this.#kind.concurrency) return;
    for (const running of own.filter(({ job, hasBegun }) => job.hasKey && !hasBegun)) {
      this.#running.delete(running);
      session.report(running.id, { returned: true });
    }
  }

  /** Lets a stream finish the work that has begun, before its token is revoked. */
  #phaseOut(session: Session): void {
    if (this.#closing) return;
    session.obsolete.abort();
    const isBusy = this.#running.values().some((running) => running.session === session && running.hasBegun);
    if (!(this.#kind.isGroup && (isBusy || session.hasUnsent))) void session.retire();
  }

  async #reconnect(session: Session): Promise<void> {
    const { signal } = this.#reconnection;
    try {
      for (;;) {
        if (!session.obsolete.signal.aborted) await once(session.obsolete.signal, "abort");
        signal.throwIfAborted();
        const isPhasedOut = session.stream.isOpen;
        if (!session.stream.ending) await this.#awaitFreeSlot(signal);
        if (isPhasedOut) session.stream.ending = undefined;
        session = this.#adopt(await reopenStream(this.#transport, session.stream, read(this.#kind.path, { signal })));
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (this.#reconnection.signal.aborted) return;
    this.#failure = error instanceof KringleError ? error : new KringleError(`cannot read an event: ${error}`);
    this.#transport.logger.warn(`a worker has ended: ${this.#failure.message}`);
    this.#transport.outcome.resolve(this.#failure);
    void this.close();
  }

  /** Bounds the handlers of earlier streams. With a concurrency of 1, no two handlers ever overlap. */
  async #awaitFreeSlot(signal: AbortSignal): Promise<void> {
    const isFull = () => [...this.#running].filter((running) => running.hasBegun).length >= this.#kind.concurrency;
    if (isFull()) this.#transport.logger.warn("a worker reconnects once one of its handlers has finished");
    while (isFull()) await sleep(SLOT_POLL_INTERVAL, signal);
  }

  #dispatch(session: Session, event: Event, slots: Semaphore): void {
    const { id } = event;
    if (event.type === "over") return this.#cancel((running) => running.session === session && running.id === id);
    const running: Running = { session, id, job: this.#kind.job(event, session) };
    this.#running.add(running);
    running.done = this.#run(running, slots);
  }

  #cancel(matches: (running: Running) => boolean): void {
    for (const running of this.#running) if (matches(running)) running.job.delivery.cancel();
  }

  async #run(running: Running, slots: Semaphore): Promise<void> {
    const { session, id, job } = running;
    // A group sends messages ahead.
    if (!slots.tryAcquire()) await slots.acquire();
    if (!this.#running.has(running)) return slots.release();
    if (session.isInDoubt(id)) await session.resolveDoubt(id);
    if (session.obsolete.signal.aborted) {
      if (!this.#kind.isGroup) session.report(id, { returned: true });
    } else if (session.stream.isOpen && !(this.#closing && this.#kind.isGroup)) {
      running.hasBegun = true;
      running.beganAt = performance.now();
      session.report(id, job.delivery.isCancelled ? failure("the handler was cancelled") : await this.#outcome(job));
    }
    this.#running.delete(running);
    slots.release();
  }

  async #outcome(job: Job): Promise<Result> {
    let error: unknown;
    try {
      return await continuing(job.delivery.headers, job.run);
    } catch (thrown) {
      error = thrown;
    }
    try {
      const expected = job.failed(error);
      if (expected) return expected;
    } catch (invalid) {
      error = invalid;
    }
    if (!job.delivery.isCancelled) this.#transport.logger.warn("a handler has failed", error);
    return failure(error instanceof Error ? `${error.name}: ${reasonOf(error)}` : error);
  }

  async #drain(deadline: number): Promise<void> {
    const sessions = [...this.#receivers.keys()];
    if (!this.#kind.isGroup) {
      await Promise.all(sessions.map((session) => session.retire()));
      await within(deadline - performance.now(), Promise.all(this.#receivers.values()));
    }
    // A handler that closes its own worker has not been recorded as running yet.
    await Promise.resolve();
    await within(deadline - performance.now(), Promise.all([...this.#running].map((running) => running.done)));
    await Promise.all(sessions.map((session) => this.#handBack(session)));
    for (const session of this.#receivers.keys()) session.stream.close();
    this.#cancel(() => true);
    this.#transport.workers.delete(this);
    this.#ended.resolve();
  }

  /** A call that has begun is not handed back: its caller must learn that the outcome is unknown. */
  async #handBack(session: Session): Promise<void> {
    const { isGroup, isReturnable } = this.#kind;
    for (const running of this.#running) {
      if (running.session === session && !isGroup && (isReturnable || !running.hasBegun)) {
        session.report(running.id, { returned: true });
      }
    }
    await session.flush();
    if (isGroup && session.stream.isOpen) await session.retire();
  }
}
