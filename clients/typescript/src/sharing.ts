import { UnavailableError } from "./errors.js";
import { type Event, EventStream, type Opened, openStream } from "./events.js";
import { errorOfProblem, type Problem } from "./problems.js";
import { read, type Request } from "./request.js";
import { after, backoff, onAbort, Semaphore, sleep } from "./timing.js";
import { isPassing, type Transport } from "./transport.js";

/** So many streams have a connection each, which needs no requests beside it. */
const MAX_UNSHARED = 16;
const MAX_STREAMS = 1000;
const MAX_OPENING = 256;
const MAX_BATCH_CHARACTERS = 256 << 10;
/** For so long, a connection whose node has refused a stream gets no others. */
const REST = 1000;

/** One of the streams of a connection. The node pauses it a few checkpoints ahead of its reader. */
class InnerStream extends EventStream {
  readonly #carrier: Carrier;
  readonly #number: number;
  #arrived: Event[] = [];
  #wake: (() => void) | undefined;

  constructor(carrier: Carrier, number: number) {
    super(carrier.stream.response);
    this.#carrier = carrier;
    this.#number = number;
  }

  add(event: Event): void {
    this.#arrived.push(event);
    this.#wake?.();
  }

  protected async read(): Promise<Event[]> {
    if (!this.#arrived.length) await new Promise<void>((resolve) => (this.#wake = resolve));
    return this.#arrived.splice(0);
  }

  override async next(): Promise<Event | undefined> {
    for (;;) {
      const event = await super.next();
      if (event?.type !== "checkpoint") return event;
      this.#carrier.send({ stream: this.#number, checkpoint: event.json<{ number: number }>().number });
    }
  }

  override close(): void {
    super.close();
    this.#arrived = [];
    this.#wake?.();
    this.#carrier.remove(this.#number);
  }
}

/** A connection, which is read all the time. */
class Carrier {
  readonly streams = new Map<number, InnerStream>();
  restsUntil = 0;
  readonly #transport: Transport;
  readonly #path: string;
  readonly #unsent: string[] = [];
  #isSending = false;
  #numbers = 0;

  constructor(
    transport: Transport,
    readonly stream: EventStream,
    path: string,
  ) {
    this.#transport = transport;
    this.#path = path;
    void this.#receive();
  }

  open(request: Request): InnerStream {
    const inner = new InnerStream(this, ++this.#numbers);
    this.streams.set(this.#numbers, inner);
    this.send({ stream: this.#numbers, open: request.path, lastEventId: request.headers["last-event-id"] });
    if (!this.stream.isOpen) inner.close();
    return inner;
  }

  remove(number: number): void {
    if (!this.streams.delete(number)) return;
    this.send({ stream: number, close: true });
    if (!this.streams.size) this.stream.close();
  }

  send(change: object): void {
    if (!this.stream.isOpen) return;
    this.#unsent.push(JSON.stringify(change));
    if (!this.#isSending) void this.#sendAll();
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    await new Promise(setImmediate);
    const { node, token } = this.stream.response;
    while (this.#unsent.length && this.stream.isOpen) {
      let size = 0;
      const last = this.#unsent.findIndex((change) => (size += change.length) >= MAX_BATCH_CHARACTERS);
      const body = Buffer.from(`{"changes":[${this.#unsent.splice(0, last < 0 ? Infinity : last + 1).join()}]}`);
      const request = { path: this.#path, body, headers: {}, node, token, isRepeatable: true, isControl: true };
      await this.#transport.send({ method: "POST", ...request }).catch(() => this.stream.close());
    }
    this.#isSending = false;
  }

  async #receive(): Promise<void> {
    let number = 0;
    for (let event; (event = await this.stream.next().catch(() => this.stream.close()));) {
      number = Number(event.fields.stream ?? number);
      event.fields.stream = undefined;
      const inner = this.streams.get(number);
      // A repeated request may have opened an unknown one again.
      if (inner) inner.add(event);
      else if (event.type !== "ended") this.send({ stream: number, close: true });
    }
    for (const inner of this.streams.values()) {
      inner.ending = this.stream.ending;
      inner.close();
    }
  }
}

const ofTransport = new WeakMap<Transport, Sharing>();

/** Decides which subscriptions and watches of a client share connections, and keeps those. */
export class Sharing {
  readonly #opening = new Semaphore(MAX_OPENING);
  readonly #connecting = new Semaphore(1);
  #carriers: Carrier[] = [];
  #unshared = 0;

  static of(transport: Transport): Sharing {
    const sharing = ofTransport.get(transport) ?? new Sharing();
    ofTransport.set(transport, sharing);
    return sharing;
  }

  /** Returns how a new subscription or watch opens its streams, and what it calls once at its end. */
  take(): [open: typeof openStream, release: () => void] {
    if (this.#unshared >= MAX_UNSHARED) return [(transport, request) => this.#open(transport, request), () => {}];
    this.#unshared++;
    return [openStream, () => this.#unshared--];
  }

  async #open(transport: Transport, request: Request): Promise<Opened> {
    const { signal } = request;
    signal?.throwIfAborted();
    if (!(await this.#opening.acquire(Infinity, signal))) throw signal?.reason;
    try {
      const deadline = performance.now() + transport.timeout;
      for (let failures = 0; ; failures++) {
        const [carrier, inner] = await this.#add(transport, request);
        try {
          return await first(inner, deadline - performance.now(), signal);
        } catch (error) {
          const delay = backoff(failures);
          if (!isPassing(error) || performance.now() + delay > deadline) throw error;
          carrier.restsUntil = performance.now() + REST;
          await sleep(delay, signal);
        }
      }
    } finally {
      this.#opening.release();
    }
  }

  async #add(transport: Transport, request: Request): Promise<[Carrier, InnerStream]> {
    await this.#connecting.acquire();
    try {
      request.signal?.throwIfAborted();
      const [now, token] = [performance.now(), transport.settings.token()];
      this.#carriers = this.#carriers.filter(({ stream }) => stream.isOpen);
      let carrier = this.#carriers.find(
        ({ streams, restsUntil, stream }) =>
          streams.size < MAX_STREAMS && restsUntil < now && stream.response.token === token,
      );
      if (!carrier) {
        const [stream, event] = await openStream(transport, read("/v1/streams", request));
        this.#carriers.push((carrier = new Carrier(transport, stream, event.json<{ changes: string }>().changes)));
      }
      return [carrier, carrier.open(request)];
    } finally {
      this.#connecting.release();
    }
  }
}

async function first(stream: InnerStream, timeout: number, signal: AbortSignal | undefined): Promise<Opened> {
  const silence = after(timeout, () => stream.close());
  const forget = onAbort(signal, () => stream.close());
  const event = await stream.next();
  clearTimeout(silence);
  forget?.();
  if (event && event.type !== "refused" && !signal?.aborted) return [stream, event];
  stream.close();
  signal?.throwIfAborted();
  if (!event) throw stream.ending ?? new UnavailableError(`${stream.response.node} has not opened the stream`);
  const problem = event.json<Problem & { status: number }>();
  throw errorOfProblem(problem.status, problem);
}
