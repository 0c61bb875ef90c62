import { asContent, type Codec, type Content, contentOf, encode, json, reasonOf } from "./codec.js";
import { NonRetryableError, RetryAfterError } from "./errors.js";
import type { Event } from "./events.js";
import type { Options, SendOptions, WorkOptions } from "./options.js";
import { duration, message, millis, once, query, read, segment } from "./request.js";
import { failure, type Result, type Session } from "./session.js";
import type { Transport } from "./transport.js";
import { Delivery, type Handler, type Job, Worker } from "./workers.js";

const MAX_RESULT_BYTES = 64 << 10;

/** The options of a task. The tasks guide describes them all; their durations are milliseconds here. */
export interface TaskOptions {
  delay?: number;
  /** If a task with this key exists, `enqueue` returns its id instead. */
  unique?: string;
  /** The tasks of a lane run one at a time, in order. */
  lane?: string;
  tenant?: string;
  priority?: number;
  maxAttempts?: number;
  attemptTimeout?: number;
  expireAfter?: number;
  retryDelay?: number;
}

/** What `enqueue` takes. */
export interface EnqueueOptions extends SendOptions, TaskOptions {}

/** @internal Returns the options that are given, as the HTTP API names them. */
export function taskParameters(options: TaskOptions): Record<string, string> {
  const all = Object.entries({
    in: duration(options.delay),
    unique: options.unique,
    lane: options.lane,
    tenant: options.tenant,
    priority: options.priority,
    "max-attempts": options.maxAttempts,
    timeout: duration(options.attemptTimeout),
    "expire-after": duration(options.expireAfter),
    "retry-delay": duration(options.retryDelay),
  });
  return Object.fromEntries(all.filter(([, value]) => value !== undefined).map(([name, value]) => [name, `${value}`]));
}

/** The state of a task. */
export interface TaskStatus {
  readonly id: string;
  readonly state: "waiting" | "running" | "done" | "dead" | "cancelled" | "expired";
  readonly attempt: number;
  /** Why it waits or has failed. */
  readonly reason: string;
  /** The bytes that its handler has returned. */
  readonly result: Uint8Array | undefined;
}

interface AttemptJson extends Content {
  task: string;
  attempt: number;
  maxAttempts: number;
  timeoutMillis: number;
  headers: Record<string, string>;
}

/** One attempt to run a task. */
export class Task<T> extends Delivery<T> {
  /** Stays the same in all attempts, so it can deduplicate their effects. */
  readonly id: string;
  /** From 1 to `maxAttempts`. */
  readonly attempt: number;
  readonly maxAttempts: number;
  /** The milliseconds that the attempt may run, from its start or its last heartbeat. */
  readonly timeout: number;
  readonly #sendHeartbeat: () => unknown;
  #nextHeartbeat = 0;

  /** @internal */
  constructor(codec: Codec<T>, attempt: AttemptJson, sendHeartbeat: () => unknown) {
    super(codec, contentOf(attempt), attempt.headers);
    this.id = attempt.task;
    this.attempt = attempt.attempt;
    this.maxAttempts = attempt.maxAttempts;
    this.timeout = attempt.timeoutMillis;
    this.#sendHeartbeat = sendHeartbeat;
  }

  /** Restarts the timeout, and returns false once the attempt is cancelled. */
  heartbeat(): boolean {
    if (!this.isCancelled && performance.now() >= this.#nextHeartbeat) {
      this.#nextHeartbeat = performance.now() + Math.min(1000, this.timeout / 20);
      this.#sendHeartbeat();
    }
    return !this.isCancelled;
  }
}

/**
 * A queue with tasks of one type, of up to 256 KiB. Each runs at least once. It need not be created.
 *
 * @example
 * const mail = ring.queue<Mail>("mail");
 * await mail.enqueue({ to: "ann" }, { delay: 60_000 });
 * await mail.work((task) => send(task.value), { concurrency: 8 });
 */
export class Queue<T> {
  readonly #name: string;
  readonly #transport: Transport;
  readonly #path: string;
  readonly #codec: Codec<T>;

  /** @internal */
  constructor(transport: Transport, name: string, codec: Codec<T>) {
    this.#transport = transport;
    this.#name = name;
    this.#path = "/v1/queues/" + segment(name);
    this.#codec = codec;
  }

  /** @internal Returns the operation of a transaction that sends a value here. */
  operation(value: T, options: TaskOptions & Pick<SendOptions, "headers">): object {
    const content = asContent(encode(this.#codec, value));
    return { enqueue: this.#name, headers: { ...options.headers }, options: taskParameters(options), ...content };
  }

  /** Stores a task on a majority of the queue's replicas, and returns its id. */
  async enqueue(value: T, options: EnqueueOptions = {}): Promise<string> {
    const parameters = query(taskParameters(options));
    const request = message(`${this.#path}/tasks${parameters}`, encode(this.#codec, value), options);
    return (await this.#transport.send(once(request, options.idempotencyKey))).json<{ id: string }>().id;
  }

  /** Returns the state of a task; undefined if the queue does not know it, or no longer remembers it. */
  async status(task: string, options?: Options): Promise<TaskStatus | undefined> {
    const response = await this.#transport.find(read(`${this.#path}/tasks/${segment(task)}`, options));
    if (!response) return undefined;
    const { id, state, attempt, reason, result } = response.json<Omit<TaskStatus, "result"> & { result?: Content }>();
    return { id, state, attempt, reason, result: result && contentOf(result) };
  }

  /**
   * Runs tasks, by default one at a time. What the handler returns is the task's result. If that exceeds 64 KiB or
   * cannot be encoded, the task is dead at once. If the handler throws, the task is retried; see NonRetryableError and
   * RetryAfterError. The task's signal aborts when its attempt times out or goes to another worker.
   */
  async work(handler: Handler<Task<T>>, { concurrency = 1 }: WorkOptions = {}): Promise<Worker> {
    const job = (event: Event, session: Session): Job => {
      const task = new Task(this.#codec, event.json(), () => session.tell("POST", `/${event.id}/heartbeat`));
      return { delivery: task, run: async () => this.#done(await handler(task)), failed };
    };
    const path = `${this.#path}/work${query({ concurrency, confirm: true, heartbeats: true })}`;
    return Worker.start(this.#transport, { path, concurrency, handler, job, isReturnable: true });
  }

  #done(result: unknown): Result {
    if (result === undefined || result === null) return {};
    try {
      const body = encode(json, result);
      if (body.length <= MAX_RESULT_BYTES) return { body };
      return this.#unkept(`it has ${body.length} bytes, and the maximum is ${MAX_RESULT_BYTES}`);
    } catch (error) {
      return this.#unkept(reasonOf(error));
    }
  }

  /** The task has had its effect, so a bad result must not make it run again. */
  #unkept(why: string): Result {
    const reason = `the handler has finished, but its result cannot be kept: ${why}`;
    this.#transport.logger.warn(`a task is dead: ${reason}`);
    return failure(reason, { noRetry: true });
  }
}

function failed(error: unknown): Result | undefined {
  if (error instanceof RetryAfterError) return failure(error, { retryAfterMillis: millis(error.delay) });
  return error instanceof NonRetryableError ? failure(error, { noRetry: true }) : undefined;
}
