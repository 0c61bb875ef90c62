import { ConflictError } from "./errors.js";
import type { Options } from "./options.js";
import { backoff, sleep } from "./timing.js";

/** What an update or transaction has read is no longer current. The library catches it, and starts over. */
export class StaleReadError extends ConflictError {
  constructor() {
    super("another write has changed a record that was read");
  }
}

/** Repeats an optimistic attempt, which gets the options for each of its requests from a function. */
export async function untilNoConflict<R>(
  timeout: number,
  signal: AbortSignal | undefined,
  attempt: (options: () => Options) => Promise<R>,
): Promise<R> {
  const deadline = performance.now() + timeout;
  // A write that began just before the deadline would end with an unknown outcome.
  const options = () => ({ signal, timeout: Math.max(deadline - performance.now(), Math.min(timeout, 1000)) });
  for (let conflicts = 0; ; conflicts++) {
    try {
      return await attempt(options);
    } catch (error) {
      if (!(error instanceof StaleReadError)) throw error;
    }
    const pause = backoff(conflicts, 5, 500);
    if (performance.now() + pause > deadline) {
      throw new ConflictError(
        `${conflicts + 1} attempts conflicted with other writes, and nothing was written: ` +
          "raise the timeout, or use a counter or an entity for this key",
        "retries-exhausted",
      );
    }
    await sleep(pause, signal);
  }
}
