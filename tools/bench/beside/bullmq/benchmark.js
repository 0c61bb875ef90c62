// How fast BullMQ's queue is: as ThirdPartyQueueBenchmark.java measures others, with the same arguments.
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { QUEUE, now, work, workElsewhere } from './member.js';
import { REPLICAS, startRedis } from './redis.js';

const [warmUp, millis, levels] = process.argv.slice(2);
const BODY = 100;
const WARM_UP_IN_FLIGHT = 64;
const LOOK_EVERY_MILLIS = 2;
const TIMEOUT_MICROS = 120e6;

const redis = await startRedis();
const members = [await work(redis.port), await workElsewhere(redis.port), await workElsewhere(redis.port)];
const processes = [process.pid, ...members.slice(1).map((member) => member.process), ...redis.processes];
const connection = new Redis({ port: redis.port, maxRetriesPerRequest: null });
const queue = new Queue(QUEUE, { connection });

let replicated;

/**
 * Waits until the replicas have all that was added. WAIT is about the writes of its own connection, so it takes the one
 * that the queue adds with; tasks that were added in the same turn of the event loop share one.
 */
function onReplicas() {
  replicated ??= new Promise((done, failed) => {
    setImmediate(() => {
      replicated = undefined;
      connection.wait(REPLICAS, 0).then(done, failed);
    });
  });
  return replicated;
}

async function enqueueUntil(end, latencies) {
  for (let begin = now(); begin < end; ) {
    await queue.add('nothing', `${begin}`.padEnd(BODY));
    await onReplicas();
    const then = now();
    latencies.push(then - begin);
    begin = then;
  }
}

async function round(inFlight) {
  const processorBegin = processorMicros();
  const begin = now();
  const latencies = [];
  const end = begin + millis * 1e3;
  await Promise.all(Array.from({ length: inFlight }, () => enqueueUntil(end, latencies)));
  const enqueuedBy = now();
  while ((await all('count')).reduce((sum, count) => sum + count) < latencies.length) {
    if (now() - enqueuedBy > TIMEOUT_MICROS) {
      throw new Error('tasks have no outcome after two minutes');
    }
    await pause(LOOK_EVERY_MILLIS);
  }
  const taken = await all('take');
  const waits = taken.flatMap((each) => each.waits);
  const seconds = (Math.max(...taken.map((each) => each.last)) - begin) / 1e6;
  const cost = (processorMicros() - processorBegin) / waits.length;
  return { inFlight, rate: waits.length / seconds, latencies: sort(latencies), waits: sort(waits), cost };
}

const all = (what) => Promise.all(members.map((member) => member[what]()));
const sort = (numbers) => Float64Array.from(numbers).sort();

/** Of all processes together; Linux counts it in hundredths of a second. */
function processorMicros() {
  return processes
    .map((id) => readFileSync(`/proc/${id}/stat`, 'utf8').split(') ')[1].split(' '))
    .reduce((sum, fields) => sum + (+fields[11] + +fields[12]) * 1e4, 0);
}

function describe({ inFlight, rate, latencies, waits, cost }) {
  const at = (sorted, percentile) => sorted[Math.floor((sorted.length * percentile) / 100)].toFixed(1);
  return (
    `result what=bullmq in-flight=${inFlight} done=${rate.toFixed()}` +
    ` enqueue-us=${at(latencies, 50)} enqueue-p99-us=${at(latencies, 99)}` +
    ` start-us=${at(waits, 50)} start-p99-us=${at(waits, 99)} cpu-us=${cost.toFixed(1)}`
  );
}

for (let i = 0; i < warmUp; i++) {
  await round(WARM_UP_IN_FLIGHT);
}
for (const inFlight of levels.split(',')) {
  console.log(describe(await round(+inFlight)));
}
await redis.close();
process.exit();
