import { Blobs } from "./blobs.js";
import { Cache } from "./caches.js";
import { type Codec, json } from "./codec.js";
import { untilNoConflict } from "./conflicts.js";
import { Entities, type EntityCodecs } from "./entities.js";
import { InvalidError } from "./errors.js";
import { Lease, type LeaseOptions } from "./leases.js";
import type { Logger, WriteOptions } from "./options.js";
import { Records } from "./records.js";
import { Service } from "./services.js";
import { Settings } from "./settings.js";
import { Queue } from "./tasks.js";
import { Topic } from "./topics.js";
import { Transaction } from "./transactions.js";
import { Transport } from "./transport.js";

const STOP_SIGNALS = ["SIGTERM", "SIGINT"] as const;

const CONSOLE: Logger = { warn: (message, ...cause) => console.warn(`kringle: ${message}`, ...cause) };

/** What {@link connect} takes. */
export interface ConnectOptions {
  /** The access token. With URLs, by default `$KRINGLE_TOKEN` or the file `$KRINGLE_TOKEN_FILE`. */
  token?: string;
  /** The file with the ring's certificate. With URLs, by default `$KRINGLE_CA` or the authorities of Node.js. */
  ca?: string;
  /** The default deadline of an operation with all its retries, in milliseconds (10 000). */
  timeout?: number;
  /** `name/version`, under which `kringle status` lists this process. */
  program?: string;
  /** By default the console. */
  logger?: Logger;
}

/**
 * Returns a client. It opens connections when they are needed, so the ring may be down.
 *
 * @param source the folder `client` that `kringle init` writes, a profile, or one or more URLs. By default
 *   `$KRINGLE_PROFILE`, or else the URLs in `$KRINGLE_NODE`
 * @throws ConfigurationError if a file cannot be read, or an address is malformed
 * @example
 * const ring = connect("ring/client");
 * await ring.store.put("greeting", "hello");
 * await ring.close();
 */
export function connect(source?: string | readonly string[], options: ConnectOptions = {}): Client {
  const { token, ca, timeout = 10_000, logger = CONSOLE, program = `node/${process.versions.node}` } = options;
  if (/[^ -~]/.test(program)) throw new InvalidError(`program must be ASCII text such as 'shop/1.4.2', was ${program}`);
  return new Client(new Transport(new Settings(source, token, ca), timeout, logger, program));
}

/**
 * A connection to a ring, which finds the other nodes, fails over, and retries what is safe to retry.
 *
 * A handle's type argument is not checked at run time; pass a {@link Codec} that validates if you need that.
 */
export class Client implements AsyncDisposable {
  /** All records, as untyped JSON. */
  readonly store: Records<unknown>;
  /** All blobs. */
  readonly blobs: Blobs;
  readonly #transport: Transport;
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(transport: Transport) {
    this.#transport = transport;
    this.store = this.records();
    this.blobs = new Blobs(transport);
  }

  /** Returns all records, as values of a type. */
  records<T = unknown>(codec: Codec<T> = json): Records<T> {
    return new Records(this.#transport, "", codec);
  }

  /** Returns the records whose keys begin with `name/`, as Java's `KringleMap` does. */
  map<T = unknown>(name: string, codec: Codec<T> = json): Records<T> {
    if (!/^[^./][^/]*$/.test(name)) {
      throw new InvalidError(`a map needs a name without '/' that does not begin with '.', was '${name}'`);
    }
    return new Records(this.#transport, name + "/", codec);
  }

  /** Returns a topic. */
  topic<T = unknown>(name: string, codec: Codec<T> = json): Topic<T> {
    return new Topic(this.#transport, name, codec);
  }

  /** Returns a task queue. */
  queue<T = unknown>(name: string, codec: Codec<T> = json): Queue<T> {
    return new Queue(this.#transport, name, codec);
  }

  /** Returns a cache. */
  cache<T = unknown>(name: string, codec: Codec<T> = json): Cache<T> {
    return new Cache(this.#transport, name, codec);
  }

  /** Returns a service, to call or to host. */
  service<T = unknown, R = unknown>(name: string, request: Codec<T> = json, response: Codec<R> = json): Service<T, R> {
    return new Service(this.#transport, name, request, response);
  }

  /** Returns a type of durable entity, to ask or to host. The type arguments are its state, command and reply. */
  entities<S = unknown, C = unknown, R = unknown>(name: string, codecs: EntityCodecs<S, C, R> = {}): Entities<S, C, R> {
    return new Entities(this.#transport, name, codecs);
  }

  /** Acquires a lease, or throws a LeaseTakenError if another holder keeps it for the whole wait. */
  lease(name: string, options: LeaseOptions = {}): Promise<Lease> {
    return Lease.acquire(this.#transport, name, options);
  }

  /**
   * Commits the writes of `body` together, and returns its result. If it throws, nothing is written.
   *
   * `body` runs again if a record that it has read changes, so it must have no other side effects. Throws a
   * ConflictError if all attempts until the deadline conflict.
   */
  async transaction<R>(body: (transaction: Transaction) => R | Promise<R>, options: WriteOptions = {}): Promise<R> {
    return untilNoConflict(this.#transport.timeoutOf(options), options.signal, async (left) => {
      const transaction = new Transaction(this.#transport, left);
      let result: R;
      try {
        result = await body(transaction);
      } finally {
        // The body may have wrapped or swallowed the error of its stale read.
        transaction.end();
      }
      await transaction.commit(options.fence);
      return result;
    });
  }

  /**
   * Lets the workers run until SIGTERM or SIGINT, and then closes the client. A second signal has its usual effect.
   * Rejects with the error of a worker that the ring has ended, as for a revoked token.
   */
  async run(): Promise<void> {
    const { outcome } = this.#transport;
    const stop = () => outcome.resolve(undefined);
    for (const signal of STOP_SIGNALS) process.on(signal, stop);
    const failure = await outcome.promise;
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
    await this.close();
    if (failure) throw failure;
  }

  /** Drains the workers as {@link Worker.close} does, ends streams and leases, and waits for the calls in flight. */
  close(grace?: number): Promise<void> {
    return (this.#closing ??= this.#close(grace));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(grace: number | undefined): Promise<void> {
    const transport = this.#transport;
    await Promise.all([...transport.workers].map((worker) => worker.close(grace)));
    await Promise.all([...transport.resources].map((resource) => resource.close()));
    await transport.close();
    transport.outcome.resolve(undefined);
  }
}
