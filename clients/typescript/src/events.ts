import { reasonOf } from "./codec.js";
import { AccessError, ConfigurationError, type KringleError, UnavailableError } from "./errors.js";
import { parse } from "./json.js";
import { errorOfEnding } from "./problems.js";
import type { Request, Response } from "./request.js";
import { after, backoff, onAbort, sleep } from "./timing.js";
import { isPassing, type Transport } from "./transport.js";

/** A node sends a comment after 15 s of silence. */
const MAX_SILENCE = 35_000;
/** A message of 16 MiB that has only line breaks grows sevenfold. */
const MAX_EVENT_BYTES = 120 << 20;
const LINE_FEED = 10;
/** A later version of the ring may send others. */
const TYPES = new Set([
  ...["serving", "subscribed", "ended", "over", "task", "request", "command", "offer"],
  ...["message", "binary", "missed", "put", "deleted", "current", "reset", "position"],
  ...["sharing", "refused", "checkpoint"],
]);

/** A server-sent event (WHATWG HTML, section 9.2). `fields` has all others than `data`. */
export class Event {
  constructor(
    readonly data: string,
    readonly fields: Record<string, string | undefined>,
  ) {}

  get type(): string {
    return this.fields.event ?? "";
  }

  get id(): string {
    return this.fields.id ?? "";
  }

  json<T>(): T {
    return parse(this.data);
  }
}

/** Splits bytes into events. A node ends its lines with a line feed alone. */
export class EventParser {
  #chunks: Buffer[] = [];
  #size = 0;

  /** Returns the events that a chunk completes. */
  feed(chunk: Buffer): Event[] {
    const found = chunk.lastIndexOf("\n\n");
    const straddles = chunk[0] === LINE_FEED && this.#chunks.at(-1)?.at(-1) === LINE_FEED;
    if (found < 0 && !straddles) {
      this.#chunks.push(chunk);
      if ((this.#size += chunk.length) <= MAX_EVENT_BYTES) return [];
      throw new ConfigurationError("an event stream is not from Kringle: check the address and any proxy");
    }
    const end = found < 0 ? 1 : found + 2;
    const text = Buffer.concat([...this.#chunks, chunk.subarray(0, end)]).toString();
    this.#chunks = [chunk.subarray(end)];
    this.#size = chunk.length - end;
    return text
      .split("\n\n")
      .map(parseEvent)
      .filter((event) => TYPES.has(event.type));
  }
}

function parseEvent(block: string): Event {
  const data: string[] = [];
  const fields: Record<string, string> = {};
  for (const line of block.split("\n")) {
    const colon = line.indexOf(":");
    if (colon <= 0) continue;
    const value = line.slice(colon + (line[colon + 1] === " " ? 2 : 1));
    if (line.startsWith("data:")) data.push(value);
    else fields[line.slice(0, colon)] = value;
  }
  return new Event(data.join("\n"), fields);
}

/** Yields a streamed body until it ends, breaks or falls silent. Only an abort throws. */
export async function* chunksOf(response: Response, signal?: AbortSignal): AsyncGenerator<Buffer, undefined> {
  const stream = response.stream!;
  const chunks = stream[Symbol.asyncIterator]();
  const forget = onAbort(signal, () => stream.destroy());
  try {
    while (!signal?.aborted) {
      const silence = after(MAX_SILENCE, () => stream.destroy());
      const next = await chunks.next().catch(() => undefined);
      clearTimeout(silence);
      if (!next || next.done) break;
      yield next.value;
    }
    signal?.throwIfAborted();
  } finally {
    forget?.();
    stream.destroy();
  }
}

/** The events of one request. */
export abstract class EventStream {
  /** Set at the end, if the stream must not be reopened. */
  ending: KringleError | undefined;
  isOpen = true;
  /** The next one comes last. */
  #events: Event[] = [];

  constructor(readonly response: Response) {}

  /** Waits for further events, or for the end. */
  protected abstract read(): Promise<Event[]>;

  /** Drops the unread events, and asks for no more. */
  close(): void {
    this.isOpen = false;
    this.#events = [];
  }

  /** Returns nothing at the end. */
  async next(): Promise<Event | undefined> {
    while (this.isOpen && !this.#events.length) this.#events = (await this.read()).reverse();
    const event = this.#events.pop();
    if (!this.isOpen || event?.type !== "ended" || event.fields.stream) return this.isOpen ? event : undefined;
    const ended = event.json<{ reason: string; reconnect: boolean; type?: string }>();
    if (!ended.reconnect) this.ending = errorOfEnding(ended);
    this.close();
    return undefined;
  }
}

/** One connection. It reads only on demand, so a slow reader pauses the node. */
class Connection extends EventStream {
  readonly #parser = new EventParser();
  readonly #chunks = chunksOf(this.response);

  protected async read(): Promise<Event[]> {
    const { value } = await this.#chunks.next();
    if (!value) this.close();
    return value ? this.#parser.feed(value) : [];
  }

  override close(): void {
    super.close();
    this.response.stream?.destroy();
  }
}

/** A stream with its first event. */
export type Opened = [EventStream, Event];

/** Throws if that takes longer than the client's timeout. */
export async function openStream(transport: Transport, request: Request): Promise<Opened> {
  const deadline = performance.now() + transport.timeout;
  for (;;) {
    const stream = new Connection(await transport.send({ ...request, isControl: true, isStreamed: true }));
    const forget = onAbort(request.signal, () => stream.close());
    try {
      if (stream.response.mediaType !== "text/event-stream") throw stream.response.foreign();
      const first = await stream.next();
      request.signal?.throwIfAborted();
      if (first) return [stream, first];
    } catch (error) {
      stream.close();
      throw error;
    } finally {
      forget?.();
    }
    if (stream.ending || performance.now() > deadline) {
      throw stream.ending ?? new UnavailableError(`${stream.response.node} ends the stream at once: check any proxy`);
    }
    await sleep(backoff(3), request.signal);
  }
}

/** Continues a stream however long the ring is away. Throws if the ring refuses it. */
export async function reopenStream(
  transport: Transport,
  ended: EventStream,
  request: Request,
  open = openStream,
): Promise<Opened> {
  const isTokenReplaced = transport.settings.token(true) !== ended.response.token;
  if (ended.ending && !(ended.ending instanceof AccessError && isTokenReplaced)) throw ended.ending;
  for (let failures = 0; ; failures++) {
    await sleep(backoff(failures, 100, 2000), request.signal);
    try {
      return await open(transport, request);
    } catch (error) {
      if (!(isPassing(error) || error instanceof ConfigurationError)) throw error;
      if (!failures) transport.logger.warn(`reconnecting a stream: ${reasonOf(error)}`);
    }
  }
}
