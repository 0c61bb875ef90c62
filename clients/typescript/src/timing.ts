import { setMaxListeners } from "node:events";

/** A longer timer would fire at once. */
const MAX_TIMER = 2 ** 31 - 1;

/** Returns milliseconds to wait: exponential, with jitter (Brooker 2015, "Exponential backoff and jitter"). */
export function backoff(failures: number, first = 20, longest = 1000): number {
  return Math.min(longest, first * 2 ** failures) * (0.5 + Math.random() / 2);
}

export function after(time: number, run: () => void): NodeJS.Timeout {
  return setTimeout(run, Math.min(MAX_TIMER, Math.max(0, time)));
}

/** Returns a function that removes the listener. Any number of calls may share a signal. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): (() => void) | undefined {
  if (!signal) return undefined;
  setMaxListeners(0, signal);
  signal.addEventListener("abort", listener, { once: true });
  return () => signal.removeEventListener("abort", listener);
}

/** Rejects with the signal's reason. A background wait does not keep the process alive. */
export function sleep(time: number, signal?: AbortSignal, isBackground = false): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const timer = after(time, () => (forget?.(), resolve()));
    const forget = onAbort(signal, () => (clearTimeout(timer), reject(signal?.reason)));
    if (isBackground) timer.unref();
  });
}

/** Waits until some work has settled, or the time is over. */
export function within(time: number, work: Promise<unknown> | undefined): Promise<void> {
  return new Promise((resolve) => {
    const timer = after(time, resolve);
    const done = () => (clearTimeout(timer), resolve());
    Promise.resolve(work).then(done, done);
  });
}

/** Hands out places in the order of the requests. */
export class Semaphore {
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(places: number) {
    this.#free = places;
  }

  tryAcquire(): boolean {
    return this.#free > 0 && this.#free-- > 0;
  }

  /** Returns false if the time passes or the signal aborts first. */
  acquire(time = Infinity, signal?: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      if (this.tryAcquire()) return resolve(true);
      const end = (isAcquired: boolean) => {
        this.#waiting.delete(grant);
        clearTimeout(timer);
        forget?.();
        resolve(isAcquired);
      };
      const grant = () => end(true);
      const timer = time === Infinity ? undefined : after(time, () => end(false));
      const forget = onAbort(signal, () => end(false));
      this.#waiting.add(grant);
    });
  }

  release(): void {
    const [grant] = this.#waiting;
    if (grant) grant();
    else this.#free++;
  }
}
