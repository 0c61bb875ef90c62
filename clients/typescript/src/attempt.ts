import { Readable } from "node:stream";
import { type Dispatcher, errors } from "undici";
import { ConfigurationError, type KringleError, OutcomeUnknownError, UnavailableError } from "./errors.js";
import { errorOfProblem } from "./problems.js";
import type { Request, Response } from "./request.js";
import { after, onAbort } from "./timing.js";

const UPLOAD_STALL = 60_000;
const COPY_BYTES_PER_MILLISECOND = 5 << 10;
const MAX_ERROR_BYTES = 1 << 20;

/** A failed attempt. `isLost`: the node gave no answer. `retryAfter` is in milliseconds. */
export interface Failure {
  error: KringleError;
  isLost?: boolean;
  retryAfter?: number;
}

/** The time limits of an attempt, in milliseconds. */
export interface Limits {
  connect: number;
  total: number;
}

/** Sends a request once, and knows whether it may have arrived. Only an abort rejects its outcome. */
export class Attempt implements Dispatcher.DispatchHandler {
  readonly outcome: Promise<Response | Failure>;
  readonly #request: Request;
  readonly #response: Response;
  readonly #resolve: (outcome: Response | Failure) => void;
  readonly #forget: (() => void) | undefined;
  readonly #chunks: Buffer[] = [];
  #size = 0;
  #isSuccess = false;
  #isOver = false;
  #timer: NodeJS.Timeout;
  /** Set just before the first byte is written. Until then, the request cannot have arrived. */
  #controller: Dispatcher.DispatchController | undefined;

  constructor(request: Request, response: Response, limits: Limits) {
    this.#request = request;
    this.#response = response;
    const { promise, resolve, reject } = Promise.withResolvers<Response | Failure>();
    this.outcome = promise;
    this.#resolve = resolve;
    this.#forget = onAbort(request.signal, () => (reject(request.signal?.reason), this.#timedOut()));
    this.#timer = after(limits.connect, () => {
      if (this.#controller) this.#timeOutAfter(limits.total - limits.connect);
      else this.#timedOut();
    });
  }

  /** An upload has no time limit while it makes progress. At the end, the node needs time to make the copies. */
  async *watched(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let size = 0;
    this.#timeOutAfter(UPLOAD_STALL);
    for await (const chunk of chunks) {
      size += chunk.length;
      this.#timeOutAfter(UPLOAD_STALL);
      yield chunk;
    }
    this.#timeOutAfter(UPLOAD_STALL + size / COPY_BYTES_PER_MILLISECOND);
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    if (this.#isOver) this.#abort();
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number): void {
    if (status < 200) return;
    const response = this.#response;
    response.status = status;
    // Over HTTP/1.1, these are the bytes as they arrived.
    response.rawHeaders = controller.rawHeaders as Buffer[];
    // Only a record, which has a version, can be a web page.
    this.#isSuccess = status < 300 && (response.mediaType !== "text/html" || /^\d+$/.test(response.tag));
    if (this.#isSuccess && this.#request.isStreamed) {
      response.stream = new Readable({
        read: () => controller.resume(),
        destroy: (error, done) => (this.#abort(), done(error)),
      });
      this.#end(response);
    }
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    const { stream } = this.#response;
    if (stream) {
      if (!stream.push(chunk)) controller.pause();
      return;
    }
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (!this.#isSuccess && this.#size > MAX_ERROR_BYTES) {
      this.onResponseEnd();
      this.#abort();
    }
  }

  onResponseEnd(): void {
    const response = this.#response;
    if (response.stream) return void response.stream.push(null);
    response.body = Buffer.concat(this.#chunks, this.#size);
    this.#end(this.#isSuccess ? response : rejection(response));
  }

  onResponseError(_: Dispatcher.DispatchController, cause: NodeJS.ErrnoException): void {
    const { node, stream } = this.#response;
    if (stream) return void stream.push(null);
    const reason = cause.code === "ECONNREFUSED" ? "Connection refused" : cause.message || cause.code;
    const hint = "check that a node serves HTTP at this port and scheme";
    const error = this.#controller
      ? new OutcomeUnknownError(`the connection to ${node} broke (${reason}): ${hint}`)
      : (tlsError(node, cause) ?? cannotConnect(node, reason));
    this.#end({ error, isLost: true });
  }

  #abort(): void {
    this.#controller?.abort(new errors.RequestAbortedError());
  }

  #timeOutAfter(time: number): void {
    clearTimeout(this.#timer);
    if (!this.#isOver) this.#timer = after(time, () => this.#timedOut());
  }

  #timedOut(): void {
    const { node } = this.#response;
    const error = this.#controller
      ? new OutcomeUnknownError(`${node} did not answer in time`, "timeout")
      : cannotConnect(node, "timed out");
    this.#end({ error, isLost: true });
    this.#abort();
  }

  #end(outcome: Response | Failure): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
    this.#forget?.();
    this.#resolve(outcome);
  }
}

function rejection(response: Response): Failure {
  const { status, node } = response;
  if (response.mediaType === "application/problem+json") {
    try {
      const error = errorOfProblem(status, response.json());
      const isFull = status === 429 || error.kind === "overloaded";
      return { error, retryAfter: isFull ? 1000 * Number(response.header("retry-after")) : 0 };
    } catch {
      return { error: response.foreign() };
    }
  }
  const text = `a proxy at ${node} answered ${status}: check that it reaches the nodes`;
  return { error: status >= 500 ? new OutcomeUnknownError(text, "", status) : response.foreign() };
}

function tlsError(node: string, cause: NodeJS.ErrnoException): KringleError | undefined {
  const code = cause.code ?? "";
  if (code.startsWith("ERR_SSL") || code === "EPROTO") {
    return new ConfigurationError(
      `${node} does not speak TLS: use http://, or the node's HTTPS port (7070 by default)`,
    );
  }
  if (!/CERT|SIGNATURE|ISSUER|INVALID_|^UNSPECIFIED$/.test(code)) return undefined;
  return new ConfigurationError(
    `the certificate of ${node} is not trusted (${cause.message}): pass this ring's ring.crt as ca or in ` +
      "KRINGLE_CA, and use a host name that the certificate lists",
  );
}

function cannotConnect(node: string, reason: string | undefined): KringleError {
  return new UnavailableError(
    `cannot connect to ${node} (${reason}): start the node, or correct its HTTP address, whose port is 7070 by default`,
  );
}
