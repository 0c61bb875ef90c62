import { reasonOf } from "./codec.js";
import { ClosedError } from "./errors.js";
import { type Event, type EventStream, type Opened, openStream, reopenStream } from "./events.js";
import { read, type Request } from "./request.js";
import { Sharing } from "./sharing.js";
import { onAbort } from "./timing.js";
import type { Transport } from "./transport.js";

/** An iterator over a stream that resumes by itself. Leaving its loop closes it; an error that it throws does not. */
export abstract class Feed<T> implements AsyncIterableIterator<T>, AsyncDisposable {
  /** @internal The id of the event after which a new connection continues. */
  protected position = "";
  /** @internal */
  protected readonly transport: Transport;
  readonly #path: string;
  readonly #closed = new AbortController();
  #stream: EventStream | undefined;
  #opener = openStream;
  #release: (() => void) | undefined;
  #signal: AbortSignal | undefined;
  #forget: (() => void) | undefined;
  #previous: Promise<unknown> = Promise.resolve();

  /** @internal */
  constructor(transport: Transport, path: string) {
    this.transport = transport;
    this.#path = path;
  }

  /** @internal Takes the first event of each connection. */
  protected abstract opened(stream: EventStream, first: Event): void;

  /** @internal Returns the next item, or nothing if there is none yet. */
  protected abstract advance(): Promise<T | undefined>;

  /** @internal */
  async open(signal: AbortSignal | undefined): Promise<this> {
    [this.#opener, this.#release] = Sharing.of(this.transport).take();
    try {
      this.#adopt(await this.#opener(this.transport, this.#request(signal)));
    } catch (error) {
      this.#release();
      throw error;
    }
    this.transport.resources.add(this);
    this.#signal = signal;
    this.#forget = onAbort(signal, () => void this.close());
    return this;
  }

  /** @internal Returns nothing after it has reconnected. */
  protected async nextEvent(): Promise<Event | undefined> {
    const { signal } = this.#closed;
    const stream = this.#stream!;
    const event = await stream.next();
    try {
      if (!event && !signal.aborted)
        this.#adopt(await reopenStream(this.transport, stream, this.#request(signal), this.#opener));
    } catch (error) {
      if (!signal.aborted) {
        this.transport.logger.warn(`a stream has ended: ${reasonOf(error)}`);
        throw error;
      }
    }
    return event;
  }

  next(): Promise<IteratorResult<T, undefined>> {
    const next = () => this.#next();
    return (this.#previous = this.#previous.then(next, next));
  }

  async return(): Promise<IteratorResult<T, undefined>> {
    await this.close();
    return { done: true, value: undefined };
  }

  /** Ends the iteration. */
  async close(): Promise<void> {
    this.#closed.abort(new ClosedError("the stream is closed"));
    this.#forget?.();
    await this.leave();
    this.#stream?.close();
    if (this.transport.resources.delete(this)) this.#release?.();
  }

  /** @internal Runs before the connection is dropped. */
  protected async leave(): Promise<void> {}

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #next(): Promise<IteratorResult<T, undefined>> {
    while (!this.#closed.signal.aborted) {
      const value = await this.advance();
      if (value !== undefined) return { done: false, value };
    }
    this.#signal?.throwIfAborted();
    return { done: true, value: undefined };
  }

  #request(signal: AbortSignal | undefined): Request {
    const request = read(this.#path, { signal });
    if (this.position) request.headers["last-event-id"] = this.position;
    return request;
  }

  #adopt([stream, first]: Opened): void {
    this.#stream = stream;
    this.opened(stream, first);
  }
}
