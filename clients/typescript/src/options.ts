/** What every operation takes. */
export interface Options {
  /** The deadline with all retries, in milliseconds. By default that of the client. */
  timeout?: number;
  /** Rejects the operation with the signal's reason. The outcome of an aborted write is unknown. */
  signal?: AbortSignal;
}

/** What every write of a record takes. */
export interface WriteOptions extends Options {
  /** The fencing token of a lease. The write throws a FencedError if the key has seen a newer one. */
  fence?: bigint;
}

/** What every operation takes that sends something to a handler. */
export interface SendOptions extends Options {
  /** Reach the handler beside the value; up to 4 KiB. */
  headers?: Readonly<Record<string, string>>;
  /** Lets the application repeat the operation safely. The library's own retries need none, except for a service. */
  idempotencyKey?: string;
}

/** What every handler is registered with. */
export interface WorkOptions {
  /** How many items the handler may run at a time, at most 1 024. */
  concurrency?: number;
}

/** Receives what no caller could be told: failed handlers, reconnections and lost leases. */
export interface Logger {
  warn(message: string, cause?: unknown): void;
}
