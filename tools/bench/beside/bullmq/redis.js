import { spawn } from 'node:child_process';
import { mkdtempSync, openSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { Redis } from 'ioredis';

export const REPLICAS = 2;

/** Starts a Redis server and its replicas, and waits until all have the same. */
export async function startRedis() {
  const [port, ...others] = await freePorts(1 + REPLICAS);
  const servers = [start(port), ...others.map((other) => start(other, '--replicaof', `127.0.0.1 ${port}`))];
  const client = new Redis({ port, maxRetriesPerRequest: null });
  client.on('error', () => {}); // Until it has started, connections are refused.
  await client.set('first', 'write');
  while ((await client.wait(REPLICAS, 1000)) < REPLICAS);
  client.disconnect();
  const close = () => Promise.all(servers.map((server) => stop(server)));
  return { port, close, processes: servers.map((server) => server.pid) };
}

/** Each server writes what it was told to a file, and has the system put that on the disk once a second. */
function start(port, ...more) {
  const directory = mkdtempSync(join(tmpdir(), 'redis-'));
  const log = openSync(join(directory, 'log'), 'a');
  const server = spawn(
    'redis-server',
    [
      ...['--bind', '127.0.0.1', '--port', `${port}`, '--dir', directory, '--save', ''],
      ...['--appendonly', 'yes', '--appendfsync', 'everysec', '--maxmemory-policy', 'noeviction'],
      ...['--repl-diskless-sync-delay', '0', ...more],
    ],
    { stdio: ['ignore', log, log] },
  );
  process.on('exit', () => server.kill());
  return server;
}

function stop(server) {
  server.kill();
  return once(server, 'exit');
}

/** Redis has to be told a port. */
async function freePorts(count) {
  const sockets = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(sockets.map((socket) => once(socket, 'listening')));
  const ports = sockets.map((socket) => socket.address().port);
  await Promise.all(sockets.map((socket) => once(socket.close(), 'close')));
  return ports;
}
