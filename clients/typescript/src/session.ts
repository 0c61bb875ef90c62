import { reasonOf } from "./codec.js";
import { ClosedError, KringleError, NotFoundError, OutcomeUnknownError } from "./errors.js";
import type { EventStream } from "./events.js";
import { stringify } from "./json.js";
import { duration, query, type Request, type Response } from "./request.js";
import { after, backoff, sleep, within } from "./timing.js";
import { isPassing, type Transport } from "./transport.js";

/** The node gives the work to others after 6 s without a heartbeat. */
const MAX_SILENCE = 7000;
/** The stream is certain to be open for this long after an accepted request was sent. */
const LEASE = 5000;
const LEASE_POLL_INTERVAL = 50;
const LAST_RESULTS_TIMEOUT = 3000;
const MAX_BATCH_BYTES = 256 << 10;
const RESULT_OVERHEAD = 128;

/** What a handler answers, with the fields of a result in a batch. */
export interface Result {
  body?: Buffer;
  failed?: boolean;
  noRetry?: boolean;
  retryAfterMillis?: number;
  error?: string;
  returned?: boolean;
}

export function failure(reason: unknown, fields: Result = {}): Result {
  return { body: Buffer.from(reasonOf(reason).slice(0, 4000)), failed: true, ...fields };
}

type Report = [id: string, result: Result];

/** The way back for a stream of work: it sends heartbeats and results until the stream ends. */
export class Session {
  /** A worker aborts this once the stream must begin no more work. */
  readonly obsolete = new AbortController();
  readonly #transport: Transport;
  readonly #answers: string;
  /** Bounded by the node, which sends no more work until it has these results. */
  readonly #unsent: Report[] = [];
  /** The items that go back to the ring, until the node has confirmed that. */
  #rejected = new Set<string>();
  #singly = 0;
  #sender: Promise<void> | undefined;
  #heardAt = performance.now();
  #renewedAt = performance.now();

  /** `onNewToken` runs each second while the client has another token than the stream, or that is obsolete. */
  constructor(
    transport: Transport,
    readonly stream: EventStream,
    answers: string,
    onNewToken?: () => void,
  ) {
    this.#transport = transport;
    this.#answers = answers;
    const heartbeats = setInterval(() => {
      if (!stream.isOpen) return clearInterval(heartbeats);
      if (performance.now() - this.#heardAt > MAX_SILENCE) this.#expire();
      if (this.obsolete.signal.aborted || transport.settings.token() !== stream.response.token) onNewToken?.();
      void this.tell("PUT", "");
    }, 1000).unref();
  }

  /** Sends a result soon, together with those that arrive meanwhile. */
  report(id: string, result: Result): void {
    if (!this.stream.isOpen) return;
    this.#unsent.push([id, result]);
    if (result.failed || result.returned) this.#rejected.add(id);
    this.#sender ??= this.#sendAll();
  }

  /**
   * Whether the node may give an item of this stream to others: after a freeze of this process, and while the
   * rejection of an earlier delivery may be sent again.
   */
  isInDoubt(id: string): boolean {
    return (performance.now() - this.#renewedAt > LEASE || this.#rejected.has(id)) && this.stream.isOpen;
  }

  /** Waits until the node has answered, or the stream ends. */
  async resolveDoubt(id: string): Promise<void> {
    while (this.isInDoubt(id)) await sleep(LEASE_POLL_INTERVAL);
  }

  /** Whether the node still lacks a result. */
  get hasUnsent(): boolean {
    return this.#sender !== undefined;
  }

  /** Waits until the node has the results so far. */
  flush(): Promise<void> {
    return within(LAST_RESULTS_TIMEOUT, this.#sender);
  }

  /** Asks for no more work. */
  retire(): Promise<void> {
    return this.tell("DELETE", "");
  }

  /** Sends a request whose failure needs no reaction. */
  async tell(method: Request["method"], path: string): Promise<void> {
    await this.#send(method, path, undefined, 3000).catch(() => {});
  }

  /** Only the token that has opened a stream may report on it. */
  async #send(method: Request["method"], path: string, body: Buffer | undefined, timeout: number): Promise<Response> {
    const { node, token } = this.stream.response;
    const request = { method, path: this.#answers + path, body, headers: {}, timeout, node, token };
    const sentAt = performance.now();
    try {
      const response = await this.#transport.send({ ...request, isRepeatable: true, isControl: true });
      this.#heardAt = performance.now();
      this.#renewedAt = Math.max(this.#renewedAt, sentAt);
      return response;
    } catch (error) {
      if (error instanceof KringleError && (error.kind === "unknown-stream" || error.status === 401)) this.#expire();
      throw error;
    }
  }

  /** Leaves the reader a moment to find the event that says why. */
  #expire(): void {
    after(200, () => this.stream.close()).unref();
  }

  async #sendAll(): Promise<void> {
    await new Promise(setImmediate);
    for (let failures = 0; this.#unsent.length && this.stream.isOpen;) {
      const batch = this.#takeBatch();
      try {
        await this.#post(batch);
        failures = 0;
      } catch (error) {
        if (isPassing(error) || error instanceof OutcomeUnknownError) {
          this.#unsent.unshift(...batch);
          await sleep(backoff(failures++));
        } else if (!(error instanceof NotFoundError || error instanceof ClosedError)) {
          this.#recover(batch, error);
        }
      }
      if (this.#rejected.size) this.#rejected = this.#rejected.intersection(new Set(this.#unsent.map(([id]) => id)));
    }
    this.#sender = undefined;
  }

  #takeBatch(): Report[] {
    let size = 0;
    const tooMany = this.#unsent.findIndex(([, { body }]) => {
      return (size += (body?.length ?? 0) + RESULT_OVERHEAD) > MAX_BATCH_BYTES;
    });
    if (this.#singly === 0) return this.#unsent.splice(0, tooMany < 0 ? Infinity : Math.max(1, tooMany));
    this.#singly--;
    return this.#unsent.splice(0, 1);
  }

  async #post(batch: Report[]): Promise<void> {
    if (batch.length === 1) {
      const [id, { body, noRetry, retryAfterMillis, ...flags }] = batch[0]!;
      const parameters = query({ ...flags, "no-retry": noRetry, "retry-after": duration(retryAfterMillis) });
      await this.#send("POST", `/${id}${parameters}`, body, MAX_SILENCE);
      return;
    }
    const results = batch.map(([id, { body, ...flags }]) => ({
      id: BigInt(id),
      base64: body?.toString("base64"),
      ...flags,
    }));
    const response = await this.#send("POST", "", Buffer.from(stringify({ results })), MAX_SILENCE);
    for (const { status, detail } of response.json<{ unaccepted: { status: number; detail: string }[] }>().unaccepted) {
      if (status !== 404) this.#transport.logger.warn(`the ring has rejected a result: ${detail}`);
    }
  }

  /** An item without a result would occupy its slot for ever. */
  #recover(batch: Report[], rejected: unknown): void {
    if (batch.length > 1) {
      this.#unsent.unshift(...batch);
      this.#singly = batch.length;
      return;
    }
    this.#transport.logger.warn(`a result was rejected: ${reasonOf(rejected)}`);
    const [id, result] = batch[0]!;
    if (result.failed) this.#expire();
    else this.#unsent.push([id, failure(`its result was rejected: ${reasonOf(rejected)}`)]);
  }
}
