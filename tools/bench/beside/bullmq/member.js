import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { Worker } from 'bullmq';

export const QUEUE = 'tasks';
const CONCURRENCY = 50;

/** Microseconds; on Linux all processes have the same clock. */
export const now = () => Number(process.hrtime.bigint()) / 1e3;

/** Works on the queue in this process, and counts what was done since it was asked last. */
export async function work(port) {
  const connection = new Redis({ port, maxRetriesPerRequest: null });
  let waits = [];
  let done = 0;
  let last = 0;
  const worker = new Worker(QUEUE, async (job) => void waits.push(now() - parseFloat(job.data)), {
    connection,
    concurrency: CONCURRENCY,
  });
  worker.on('completed', () => {
    done++;
    last = now();
  });
  worker.on('error', (error) => console.error(error));
  await worker.waitUntilReady();
  return {
    count: () => done,
    take: () => {
      const taken = { last, waits };
      waits = [];
      done = 0;
      return taken;
    },
  };
}

/** The same in a process of its own. */
export async function workElsewhere(port) {
  const member = fork(fileURLToPath(import.meta.url), [`${port}`]);
  const ask = async (what) => {
    member.send(what);
    return (await once(member, 'message'))[0];
  };
  await once(member, 'message');
  return { count: () => ask('count'), take: () => ask('take'), process: member.pid };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const here = await work(+process.argv[2]);
  process.on('message', (what) => process.send(here[what]()));
  process.on('disconnect', () => process.exit());
  process.send('ready');
}
