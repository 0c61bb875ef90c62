import { type Codec, type Content, contentOf, decode, encode, json } from "./codec.js";
import { ServiceError } from "./errors.js";
import type { Event } from "./events.js";
import type { SendOptions, WorkOptions } from "./options.js";
import { duration, keyed, message, once, query, segment } from "./request.js";
import type { Result } from "./session.js";
import type { Transport } from "./transport.js";
import { Delivery, type Handler, type Job, Worker } from "./workers.js";

/** What `call` takes. An `idempotencyKey` needs a host with `deduplicate`. */
export interface CallOptions extends SendOptions {
  /** The call may be handled twice, so it is repeated after a lost connection. */
  idempotent?: boolean;
}

/** What `host` takes. */
export interface HostOptions extends WorkOptions {
  /** The ring keeps the response to each idempotency key for so many milliseconds. */
  deduplicate?: number;
  /** A deduplicated call runs again after its host was lost. Any other call always may. */
  idempotent?: boolean;
}

/** A request to a service. */
export class Call<T> extends Delivery<T> {
  /** The key by which it was routed. */
  readonly key: string;
  /** The milliseconds for which the caller still waited when it arrived. */
  readonly timeout: number;

  /** @internal */
  constructor(codec: Codec<T>, event: Event) {
    const request = event.json<Content & { key: string; timeoutMillis: number; headers: Record<string, string> }>();
    super(codec, contentOf(request), request.headers);
    this.key = request.key;
    this.timeout = request.timeoutMillis;
  }
}

/**
 * A service with one type of request and of response. A key keeps its host while the hosts stay the same.
 *
 * @example
 * const shout = ring.service<string, string>("shout");
 * await shout.host((call) => call.value.toUpperCase());
 * console.log(await shout.call("any key", "hey"));
 */
export class Service<T, R> {
  readonly #transport: Transport;
  readonly #path: string;
  readonly #request: Codec<T>;
  readonly #response: Codec<R>;

  /** @internal */
  constructor(transport: Transport, name: string, request: Codec<T>, response: Codec<R>) {
    this.#transport = transport;
    this.#path = "/v1/services/" + segment(name);
    this.#request = request;
    this.#response = response;
  }

  /**
   * Returns the handler's response, or throws its ServiceError, a HandlerError, or a NotFoundError without a host. A
   * lost connection throws an OutcomeUnknownError, unless the call is `idempotent` or has an `idempotencyKey`.
   */
  async call(key: string, request: T, options: CallOptions = {}): Promise<R> {
    const { idempotent, idempotencyKey } = options;
    const call = {
      ...message(keyed(this.#path, key), encode(this.#request, request), options),
      isRepeatable: idempotent,
      hold: this.#transport.timeoutOf(options),
      awaitsHandler: true,
    };
    const response = await this.#transport.send(idempotencyKey === undefined ? call : once(call, idempotencyKey));
    return decode(this.#response, response.body);
  }

  /** Handles calls, by default up to 16 at a time. */
  async host(handler: Handler<Call<T>, R>, options: HostOptions = {}): Promise<Worker> {
    const { concurrency = 16, idempotent } = options;
    const job = (event: Event): Job => {
      const call = new Call(this.#request, event);
      const run = async () => ({ body: encodeReply(this.#response, await handler(call)) });
      return { delivery: call, run, failed: expectedError };
    };
    const deduplicate = duration(options.deduplicate);
    const path = this.#path + query({ concurrency, deduplicate, idempotent, confirm: true, heartbeats: true });
    return Worker.start(this.#transport, { path, concurrency, handler, job });
  }
}

/** @internal A handler that returns nothing replies with null. */
export function encodeReply<R>(codec: Codec<R>, reply: R): Buffer {
  return reply === undefined ? encode(json, null) : encode(codec, reply);
}

/** @internal */
export function expectedError(error: unknown): Result | undefined {
  if (!(error instanceof ServiceError)) return undefined;
  return { error: error.code, body: error.body === undefined ? undefined : encode(json, error.body) };
}
