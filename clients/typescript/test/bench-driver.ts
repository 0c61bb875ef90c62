// The driver of the matrix for TypeScript. See tools/bench/matrix/drivers.py.

import { createInterface } from "node:readline";
import { connect } from "../src/index.js";

const GROUP = 20;
const PATIENCE = 30_000;

interface Item {
  group: number;
  rank: number;
  text: string;
}

type Operation = (key: string, item: Item) => Promise<unknown>;

const ring = connect(process.argv[2]);
const awaited = new Map<number, () => void>();
let ranks = 0;

function arrived({ value }: { value: Item }): void {
  awaited.get(value.rank)?.();
  awaited.delete(value.rank);
}

function untilHandled(send: (item: Item) => Promise<unknown>): Operation {
  return async (_, item) => {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    awaited.set(item.rank, resolve);
    await send(item);
    const timer = setTimeout(() => reject(new Error("no handler has got the item")), PATIENCE);
    await promise.finally(() => clearTimeout(timer));
  };
}

function operations(size: number): Record<string, Operation> {
  const [plain, indexed] = [ring.map<Item>(`plain-${size}`), ring.map<Item>(`indexed-${size}`)];
  const [left, right] = [ring.map<Item>("left"), ring.map<number>("right")];
  const cache = ring.cache<Item>(`cache-${size}`);
  return {
    get: (key) => plain.get(key),
    put: (key, item) => plain.put(key, item),
    "indexed-put": (key, item) => indexed.put(key, item),
    update: (key, item) => plain.update(key, () => item),
    increment: (key) => ring.store.increment(`counters/${key}`),
    scan: (_, { group }) => Array.fromAsync(plain.scan(`${group}/`)),
    query: (_, { group }) => indexed.query("by-group", { equal: [group], descending: true }),
    transaction: (key, item) =>
      ring.transaction(async (transaction) => {
        await transaction.get(plain, key);
        transaction.put(left, `typescript-${item.rank}`, item);
        transaction.put(right, `typescript-${item.rank}`, 1);
      }),
    publish: (_, item) => ring.topic("unread").publish(item),
    deliver: untilHandled((item) => ring.topic("typescript").publish(item)),
    enqueue: (_, item) => ring.queue("backlog").enqueue(item),
    task: untilHandled((item) => ring.queue("typescript").enqueue(item)),
    call: (key, item) => ring.service("echo").call(key, item),
    entity: (key, item) => ring.entities("latest").ask(key, item),
    "cache-get": (key) => cache.get(key),
    "cache-put": (key, item) => cache.put(key, item),
    lease: async (_, { rank }) => (await ring.lease(`typescript-${rank}`)).release(),
    blob: (_, { rank, text }) => ring.blobs.put(Buffer.from(`typescript${rank}${text}`)),
  };
}

async function run(line: string): Promise<object> {
  const [feature = "", callers, keys, seconds, seed, text = ""] = line.split(" ");
  const operation = operations(text.length)[feature]!;
  const [micros, errors]: [number[], string[]] = [[], []];
  const began = performance.now();
  // Math.random takes no seed. This is the generator of Park and Miller.
  let random = (Number(seed) % 2_147_483_646) + 1;

  async function repeat(): Promise<void> {
    for (let start = performance.now(); start - began < Number(seconds) * 1_000; start = performance.now()) {
      random = (random * 48_271) % 2_147_483_647;
      const key = random % Number(keys);
      const group = Math.floor(key / GROUP);
      try {
        await operation(`${group}/${key % GROUP}`, { group, rank: ranks++, text });
        micros.push(Math.round((performance.now() - start) * 1_000));
      } catch (error) {
        errors.push(String(error));
      }
    }
  }

  await Promise.all(Array.from({ length: Number(callers) }, repeat));
  return { seconds: (performance.now() - began) / 1_000, micros, errors };
}

await ring.queue<Item>("typescript").work(arrived, { concurrency: 64 });
await ring.topic<Item>("typescript").consume("all", arrived, { concurrency: 16 });
console.log(Object.keys(operations(0)).join(" "));
for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(await run(line)));
await ring.close();
