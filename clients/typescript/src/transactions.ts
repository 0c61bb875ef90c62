import { asContent, type Content, contentOf, decode } from "./codec.js";
import { StaleReadError } from "./conflicts.js";
import { ConflictError, InvalidError } from "./errors.js";
import { stringify } from "./json.js";
import type { Options, SendOptions } from "./options.js";
import { guarded, type Records } from "./records.js";
import { duration, type Long, type Request, write } from "./request.js";
import type { Queue, TaskOptions } from "./tasks.js";
import type { PublishOptions, Topic } from "./topics.js";
import type { Transport } from "./transport.js";

const PATH = "/v1/transactions";

type Outcome = Content & { status: number; version: Long };

/** One attempt of a transaction on up to 64 keys. Its reads are consistent with each other, and see its own writes. */
export class Transaction {
  readonly #transport: Transport;
  readonly #options: () => Options;
  readonly #reads = new Map<string, { version: Long; data: Buffer | undefined }>();
  readonly #writes = new Map<string, { operation: object; data: Buffer | undefined }>();
  readonly #effects: object[] = [];
  #reading: Promise<unknown> = Promise.resolve();
  #isStale = false;
  #isOver = false;

  /** @internal */
  constructor(transport: Transport, options: () => Options) {
    this.#transport = transport;
    this.#options = options;
  }

  /** Returns a value, or undefined. The transaction commits only if the record is unchanged by then. */
  async get<T>(records: Records<T>, key: string): Promise<T | undefined> {
    const name = this.#name(records, key);
    const written = this.#writes.get(name);
    if (!written) {
      const read = () => this.#read(name);
      await (this.#reading = this.#reading.then(read, read));
    }
    const data = (written ?? this.#reads.get(name))?.data;
    return data && decode(records.codec, data);
  }

  /** Writes a value at the commit. `ttl` is in milliseconds. */
  put<T>(records: Records<T>, key: string, value: T, { ttl }: { ttl?: number } = {}): void {
    const name = this.#name(records, key);
    const read = this.#reads.get(name);
    const data = records.encode(value, read && (this.#writes.get(name) ?? read).data);
    const operation = { put: name, contentType: records.contentTypeOf(value), ttl: duration(ttl), ...asContent(data) };
    this.#writes.set(name, { operation, data });
  }

  /** Deletes a record at the commit. */
  delete(records: Records<any>, key: string): void {
    const name = this.#name(records, key);
    this.#writes.set(name, { operation: { delete: name }, data: undefined });
  }

  /**
   * Publishes a message exactly once if the transaction commits, and otherwise never. The messages of transactions
   * that write the same record reach a topic in commit order.
   */
  publish<T>(topic: Topic<T>, value: T, options: Pick<PublishOptions, "orderingKey" | "headers"> = {}): void {
    this.#checkOpen();
    this.#effects.push(topic.operation(value, options));
  }

  /** Enqueues a task exactly once if the transaction commits, and otherwise never. */
  enqueue<T>(queue: Queue<T>, value: T, options: TaskOptions & Pick<SendOptions, "headers"> = {}): void {
    this.#checkOpen();
    this.#effects.push(queue.operation(value, options));
  }

  /** @internal Throws if a read was stale. */
  end(): void {
    this.#isOver = true;
    if (this.#isStale) throw new StaleReadError();
  }

  /** @internal Each read has checked the earlier ones, so a transaction that only reads needs no commit. */
  async commit(fence: bigint | undefined): Promise<void> {
    if (!this.#writes.size && !this.#effects.length) return;
    const body = this.#body([...this.#writes.values().map(({ operation }) => operation), ...this.#effects]);
    await this.#run(guarded("POST", PATH, body, { ...this.#options(), fence }));
  }

  #checkOpen(): void {
    if (this.#isOver) throw new InvalidError("the transaction is over: use it only inside its function");
  }

  #name(records: Records<any>, key: string): string {
    this.#checkOpen();
    return records.nameOf(key);
  }

  async #read(name: string): Promise<void> {
    if (this.#reads.has(name)) return;
    const request = write("POST", PATH, this.#body([{ get: name }]), this.#options());
    const found = (await this.#run({ ...request, isRead: true, isRepeatable: true }))[0]!;
    this.#reads.set(name, { version: found.version, data: found.status === 200 ? contentOf(found) : undefined });
  }

  #body(operations: object[]): Buffer {
    const conditions = [...this.#reads].map(([key, { version }]) => ({ key, version }));
    return Buffer.from(stringify({ if: conditions, then: operations }));
  }

  async #run(request: Request): Promise<Outcome[]> {
    try {
      return (await this.#transport.send(request)).json<{ results: Outcome[] }>().results;
    } catch (error) {
      if (!(error instanceof ConflictError)) throw error;
      this.#isStale = true;
      throw new StaleReadError();
    }
  }
}
