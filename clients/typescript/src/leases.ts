import { hostname } from "node:os";
import { reasonOf } from "./codec.js";
import {
  ConflictError,
  InvalidError,
  LeaseLostError,
  LeaseTakenError,
  OutcomeUnknownError,
  UnavailableError,
} from "./errors.js";
import { duration, type Long, once, query, type Request, segment, write } from "./request.js";
import { backoff, sleep } from "./timing.js";
import type { Transport } from "./transport.js";

/** A longer request would not pass a proxy, or notice that its node has vanished. */
const MAX_WAIT = 30_000;
const WORTH_WAITING = [LeaseTakenError, LeaseLostError, UnavailableError, OutcomeUnknownError];

/** What `lease` takes. Times are milliseconds. */
export interface LeaseOptions {
  /** The lease passes on so long after this process has died: 1 000 to 86 400 000, by default 10 000. */
  ttl?: number;
  /** How long to wait for another holder, by default not at all. It may be Infinity. */
  wait?: number;
  /** The name in lists of leases, by default the host and process. */
  holder?: string;
  /** Ends the wait. */
  signal?: AbortSignal;
}

interface Grant {
  token: Long;
  ring: string;
  validMillis: number;
}

/**
 * A lock that at most one holder has at a time, and that renews itself (Gray, Cheriton 1989). A paused process learns
 * of its loss too late, so pass `fence` to whatever the lease protects.
 *
 * @example
 * await using lease = await ring.lease("importer", { wait: 60_000 });
 * await ring.store.put("imported", true, { fence: lease.fence, signal: lease.signal });
 */
export class Lease implements AsyncDisposable {
  readonly name: string;
  readonly #transport: Transport;
  readonly #path: string;
  readonly #ttl: number;
  readonly #ended = new AbortController();
  /** Releases the lease as a loss, because its holder may still be working. */
  readonly #resource = { close: () => (this.#lose("the client was closed"), this.release()) };
  #fence = 0n;
  #ring = "";
  #validUntil = -Infinity;
  #renewAt = -Infinity;
  #released: Promise<void> | undefined;

  private constructor(transport: Transport, name: string, ttl: number) {
    this.name = name;
    this.#transport = transport;
    this.#path = "/v1/leases/" + segment(name);
    this.#ttl = ttl;
  }

  /** @internal */
  static async acquire(transport: Transport, name: string, options: LeaseOptions): Promise<Lease> {
    const { ttl = 10_000, wait = 0, holder = `${hostname()}:${process.pid}`, signal } = options;
    if (!(wait >= 0)) throw new InvalidError(`wait must be a number of milliseconds that is not negative, was ${wait}`);
    const lease = new Lease(transport, name, ttl);
    for (const deadline = performance.now() + wait; ; await sleep(backoff(0), signal)) {
      try {
        await lease.#take(Math.min(MAX_WAIT, Math.max(0, deadline - performance.now())), holder, signal);
        break;
      } catch (error) {
        if (performance.now() >= deadline || !WORTH_WAITING.some((type) => error instanceof type)) throw error;
      }
    }
    transport.resources.add(lease.#resource);
    void lease.#keep();
    return lease;
  }

  /** The fencing token, which is higher for each new holder. */
  get fence(): bigint {
    return this.#fence;
  }

  /** Whether this process may rely on the lease now. It reads the clock, so it is right after a pause too. */
  get isHeld(): boolean {
    return performance.now() < this.#validUntil;
  }

  /** Aborts with a LeaseLostError when the lease is lost or released. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Gives the lease up. If the ring cannot be reached, the lease ends with its time to live. */
  release(): Promise<void> {
    this.#end("it was released");
    this.#transport.resources.delete(this.#resource);
    const request = once(this.#about("DELETE", "", Math.min(this.#ttl, this.#transport.timeout)));
    const done = () => {};
    return (this.#released ??= this.#transport.send(request).then(done, done));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #take(wait: number, holder: string, signal: AbortSignal | undefined): Promise<void> {
    const path = this.#path + query({ ttl: duration(this.#ttl), wait: duration(wait || undefined), holder });
    const request = once(write("POST", path, undefined, { timeout: wait + this.#transport.timeout, signal }));
    const began = performance.now();
    const response = await this.#transport.send({ ...request, hold: wait, isControl: true }).catch((error) => {
      if (!(error instanceof ConflictError)) throw error;
      throw new LeaseTakenError(`${error.message}; pass a longer wait, or try again later`, error.kind, error.status);
    });
    const grant = response.json<Grant>();
    this.#fence = BigInt(grant.token);
    this.#ring = grant.ring;
    this.#extend(began, grant);
    // The grant counts from the first request, which has waited in line.
    if (performance.now() >= this.#renewAt) {
      const renewed = await this.#transport.send(this.#about("POST", "/renew", this.#transport.timeout));
      this.#extend(renewed.sentAt, renewed.json());
    }
  }

  #about(method: Request["method"], action: string, timeout: number): Request {
    const path = `${this.#path}/${this.#fence}${action}${query({ ring: this.#ring })}`;
    const patience = Math.min(2000, this.#ttl / 6);
    return { method, path, headers: {}, timeout, patience, isRepeatable: true, isControl: true };
  }

  #extend(sentAt: number, { validMillis }: Grant): void {
    this.#validUntil = sentAt + validMillis;
    this.#renewAt = sentAt + validMillis / 3;
  }

  async #keep(): Promise<void> {
    const { signal } = this;
    let reason = "this process was paused, or its event loop was blocked";
    for (let left; (left = this.#validUntil - performance.now()) > 0;) {
      try {
        if (performance.now() < this.#renewAt) {
          await sleep(this.#renewAt - performance.now(), signal);
          continue;
        }
        const response = await this.#transport.send({ ...this.#about("POST", "/renew", left), signal });
        // Once isHeld has been false, it stays so.
        if (this.isHeld) this.#extend(response.sentAt, response.json());
      } catch (error) {
        if (error instanceof LeaseLostError) return this.#lose(error.message);
        reason = `it could not be renewed in time: ${reasonOf(error)}`;
        this.#renewAt = Math.min(performance.now() + backoff(0, this.#ttl / 10), this.#validUntil);
      }
    }
    this.#lose(reason);
  }

  #lose(reason: string): void {
    if (this.signal.aborted) return;
    this.#end(reason);
    this.#transport.logger.warn(reasonOf(this.signal.reason));
  }

  #end(reason: string): void {
    this.#validUntil = -Infinity;
    this.#ended.abort(new LeaseLostError(`the lease '${this.name}' is lost: ${reason}`, "not-held"));
  }
}
