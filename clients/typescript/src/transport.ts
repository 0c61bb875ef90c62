import { Connections } from "./connections.js";
import {
  AccessError,
  ClosedError,
  ConfigurationError,
  InvalidError,
  type KringleError,
  NotFoundError,
  OutcomeUnknownError,
  OverloadedError,
  UnavailableError,
} from "./errors.js";
import { Nodes } from "./nodes.js";
import type { Logger } from "./options.js";
import { millis, read, type Request, Response } from "./request.js";
import type { Settings } from "./settings.js";
import { backoff, Semaphore, sleep, within } from "./timing.js";
import { inject } from "./tracing.js";

const MAX_IN_FLIGHT = 256;
const DISCOVERY_INTERVAL = 30_000;
const PATIENCE = 2000;
const BYTES_PER_MILLISECOND = 1 << 10;
/** The ring remembers an idempotency key for two minutes. */
const RETRY_WINDOW = 100_000;
/** A shorter attempt would only turn a definite refusal into a timeout. */
const MIN_ATTEMPT = 250;
/** The ring needs this much of an attempt to say that there is no host. */
const HOST_WAIT = 4500;

/** Sends requests to a ring, with retries, deadlines, failover and discovery. */
export class Transport {
  /** What the client must end when it closes: first the workers, then the rest. */
  readonly workers = new Set<{ close(grace?: number): Promise<void> }>();
  readonly resources = new Set<{ close(): Promise<void> }>();
  /** The first error that has ended a worker, or nothing once the client is closed. */
  readonly outcome = Promise.withResolvers<KringleError | undefined>();
  readonly #connections: Connections;
  readonly #nodes: Nodes;
  readonly #slots = new Semaphore(MAX_IN_FLIGHT);
  /** Calls that wait for a handler must not take the places that the handler needs for its own calls. */
  readonly #handlerSlots = new Semaphore(MAX_IN_FLIGHT);
  #state: "new" | "open" | "closing" | "closed" = "new";
  #inFlight = 0;
  #onIdle: (() => void) | undefined;

  constructor(
    readonly settings: Settings,
    readonly timeout: number,
    readonly logger: Logger,
    program: string,
  ) {
    this.#connections = new Connections(settings, program);
    this.#nodes = new Nodes(settings.urls);
  }

  /** Refuses new requests, and lets those in flight finish. */
  async close(): Promise<void> {
    this.#state = "closing";
    if (this.#inFlight) await within(this.timeout, new Promise<void>((resolve) => (this.#onIdle = resolve)));
    this.#state = "closed";
    await this.#connections.close();
  }

  timeoutOf({ timeout = this.timeout }: { timeout?: number }): number {
    if (!(timeout > 0)) throw new InvalidError(`a timeout must be a positive number of milliseconds, was ${timeout}`);
    return timeout;
  }

  /** Like {@link send}, for something that need not exist. */
  find(request: Request): Promise<Response | undefined> {
    return this.send(request).catch((error) => (error instanceof NotFoundError ? undefined : Promise.reject(error)));
  }

  /** Returns a successful response, or throws a KringleError or the reason of an abort. */
  async send(request: Request): Promise<Response> {
    if (this.#state === "new") {
      this.#state = "open";
      void this.#discover();
    }
    if (this.#state !== "open") throw new ClosedError("the client is closed");
    const timeout = this.timeoutOf(request);
    const deadline = performance.now() + timeout;
    if (request.isControl) return this.#retry(request, deadline);
    inject(request.headers);
    const slots = request.awaitsHandler ? this.#handlerSlots : this.#slots;
    this.#inFlight++;
    try {
      if (!slots.tryAcquire()) await this.#awaitSlot(slots, timeout, request.signal);
      try {
        return await this.#retry(request, deadline);
      } finally {
        slots.release();
      }
    } finally {
      if (--this.#inFlight === 0) this.#onIdle?.();
    }
  }

  async #awaitSlot(slots: Semaphore, timeout: number, signal: AbortSignal | undefined): Promise<void> {
    if (!signal?.aborted && (await slots.acquire(Math.max(timeout - MIN_ATTEMPT, timeout / 2), signal))) return;
    signal?.throwIfAborted();
    throw new OverloadedError(
      `this client had ${MAX_IN_FLIGHT} other calls in flight until the deadline: start fewer at once`,
    );
  }

  async #retry(request: Request, deadline: number): Promise<Response> {
    let doubt: KringleError | undefined;
    let refusal: KringleError | undefined;
    let node: string | undefined;
    let misconfigured: Set<string> | undefined;
    const size = request.body instanceof Buffer ? request.body.length : 0;
    let patience = (request.patience ?? PATIENCE) + size / BYTES_PER_MILLISECOND;
    for (let failures = 0; ; failures++) {
      request.signal?.throwIfAborted();
      if (this.#state === "closed") throw verdict(new ClosedError("the client is closed"), doubt);
      node = this.#nodes.pick(request.node, node);
      const began = performance.now();
      const left = Math.max(deadline - began, 1);
      const total = request.isRepeatable ? Math.min(left, (request.hold ?? 0) + patience) : left;
      const limits = { total, connect: Math.min(patience, total * 0.8) };
      const outcome = await this.#connections.send(request, node, pathOf(request, left), limits);
      if (outcome instanceof Response) return outcome;
      const { error } = outcome;
      if (outcome.isLost) {
        void this.#avoid(node);
        if (performance.now() - began > patience / 2) patience *= 2;
      }
      if (error instanceof OutcomeUnknownError) {
        if (!request.isRepeatable) throw error;
        if (!request.isRead && !doubt) deadline = Math.min(deadline, began + RETRY_WINDOW);
        if (!request.isRead) doubt = error;
      } else if (error instanceof ConfigurationError && outcome.isLost) {
        const tried = (misconfigured ??= new Set()).add(node);
        if (this.#nodes.all.every((each) => tried.has(each))) throw verdict(error, doubt);
        refusal ??= error;
      } else if (isPassing(error) && error.status !== 507) {
        if (error.status) refusal = error;
      } else if (error.kind === "no-service" && deadline - performance.now() > HOST_WAIT) {
        // Its host may be moving to another node.
        refusal = error;
      } else {
        throw isFirstResult(error) ? error : verdict(error, doubt);
      }
      const pause = (outcome.retryAfter ?? 0) * (1 + Math.random() / 2) || backoff(failures);
      if (performance.now() + pause + MIN_ATTEMPT > deadline) throw verdict(refusal ?? error, doubt);
      await sleep(pause, request.signal, request.isBackground);
      // The process was paused, and the ring may have forgotten the idempotency key.
      if (performance.now() > deadline) throw verdict(refusal ?? error, doubt);
    }
  }

  /** Skips a node until it is ready again. */
  async #avoid(node: string): Promise<void> {
    const { all, down } = this.#nodes;
    if (all.length === 1 || down.has(node)) return;
    down.add(node);
    for (let failures = 0; down.has(node); failures++) {
      await sleep(backoff(failures, 200), undefined, true);
      if (this.#state !== "open") return;
      const outcome = await this.#connections.send(read("/readyz"), node, "/readyz", { connect: 2000, total: 3000 });
      if (outcome instanceof Response) down.delete(node);
    }
  }

  async #discover(): Promise<void> {
    while (this.#state === "open") {
      let pause = DISCOVERY_INTERVAL;
      try {
        const response = await this.send({ ...read("/v1/gateways"), isControl: true, isBackground: true });
        this.#nodes.learn(response.json<{ urls: string[] }>().urls);
      } catch {
        // The application's own requests report the cause.
        pause = backoff(0, 10_000, 10_000);
      }
      await sleep(pause, undefined, true);
    }
  }
}

/** Whether a refusal may end by itself. A node throttles even a valid token after invalid ones from its address. */
export function isPassing(error: unknown): boolean {
  return error instanceof UnavailableError || (error instanceof AccessError && error.kind === "invalid-tokens");
}

/** The node's own verdict must arrive before the deadline. */
function pathOf({ path, awaitsHandler }: Request, left: number): string {
  if (!awaitsHandler) return path;
  return `${path}${path.includes("?") ? "&" : "?"}timeout=${millis(Math.max(left * 0.9, left - 500))}ms`;
}

/** Whether an error also speaks for earlier copies of the request, rather than rejecting only this one. */
function isFirstResult(error: KringleError): boolean {
  const rejectsCopy = [AccessError, ConfigurationError, OverloadedError].some((type) => error instanceof type);
  return !rejectsCopy && error.kind !== "no-service";
}

/** No later refusal undoes an attempt that may have taken effect. */
function verdict(error: KringleError, doubt: KringleError | undefined): KringleError {
  if (doubt) {
    const later = error === doubt ? "" : `; then ${error.message}`;
    const text = `the operation may have taken effect: ${doubt.message}${later}`;
    return new OutcomeUnknownError(text, doubt.kind, doubt.status);
  }
  return error instanceof OutcomeUnknownError ? new UnavailableError(error.message, error.kind, error.status) : error;
}
