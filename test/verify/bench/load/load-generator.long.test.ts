/** The load generator with servers in this process. */
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { shardOfKey } from '../../../../src/contracts/shards/slots.js';
import { redisAnswerer } from '../../../../src/verify/bench/answering/redis-answerer.js';
import { generateLoad } from '../../../../src/verify/bench/load/load-generator.js';
import type { LoadTask } from '../../../../src/verify/bench/load/load-task.js';

const VALUE_BYTES = 20;

/** Starts a server and returns its port. */
async function serve(answer: (socket: Socket) => void): Promise<number> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    answer(socket);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

function answerAll(socket: Socket): void {
  socket.on(
    'data',
    redisAnswerer(VALUE_BYTES, (bytes) => void socket.write(bytes)),
  );
}

function task(ports: readonly number[], changes: Partial<LoadTask> = {}): LoadTask {
  return {
    ...{ protocol: 'redis', servers: ports.map((port) => ({ host: '127.0.0.1', port })), password: null },
    ...{ isSpread: false, clients: 4, pipeline: 5, valueBytes: VALUE_BYTES, keys: 100, putShare: 0.5 },
    ...{ durationMs: null, requests: 1000, ratePerSecond: null, keyOrder: 'random' },
    ...changes,
  };
}

const ignore = (): void => undefined;

test('sends as many requests as asked for, with puts and gets mixed', async () => {
  const result = await generateLoad(task([await serve(answerAll)]), ignore);
  expect(result).toMatchObject({ requests: 1000, errors: {} });
  expect(result.puts).toBeGreaterThan(350);
  expect(result.puts).toBeLessThan(650);
});

test('clients are spread over all servers if asked for', async () => {
  const counts = [0, 0];
  const counted = (place: number) => (socket: Socket) => {
    counts[place] = (counts[place] ?? 0) + 1;
    answerAll(socket);
  };
  const ports = [await serve(counted(0)), await serve(counted(1))];
  await generateLoad(task(ports), ignore);
  expect(counts).toEqual([4, 0]);
  await generateLoad(task(ports, { isSpread: true }), ignore);
  expect(counts).toEqual([6, 2]);
});

test('a cluster client sends whole pipelines, each to the leader of its keys', async () => {
  const shardLeaders = [2, 0, 2, 1];
  const pipelines: { server: number; keys: readonly string[] }[] = [];
  const node = (server: number) => (socket: Socket) => {
    socket.once('data', (greeting) => {
      expect(greeting.toString()).toMatch(/SHARD.*SELECT.*ALL/s);
      socket.on('data', (bytes) => pipelines.push({ server, keys: bytes.toString().match(/bench:\d+/g)! }));
      answerAll(socket);
      socket.write('+OK\r\n');
    });
  };
  const ports = await Promise.all([0, 1, 2].map((server) => serve(node(server))));
  const result = await generateLoad(task(ports, { hasShards: true, shardLeaders }), ignore);
  expect(result).toMatchObject({ requests: 1000, errors: {} });
  expect(new Set(pipelines.map(({ server }) => server)).size).toBe(3);
  for (const { keys, server } of pipelines)
    expect(keys.map((key) => shardLeaders[shardOfKey(key, 4)])).toEqual(Array(5).fill(server));
});

test('a client that loses its server continues with the next one', async () => {
  const closing = await serve((socket) => socket.once('data', () => socket.destroy()));
  const result = await generateLoad(task([closing, await serve(answerAll)], { clients: 1 }), ignore);
  // Those that were on their way count as failed, since no one knows what became of them.
  expect(result.requests).toBe(995);
  expect(Object.values(result.errors)).toEqual([5]);
});

test('errors are counted by their code', async () => {
  const port = await serve((socket) => {
    socket.on('data', () => socket.write('-CLUSTERDOWN no leader\r\n'));
  });
  const result = await generateLoad(task([port], { pipeline: 1, requests: 10 }), ignore);
  expect(result).toMatchObject({ requests: 0, latency: null, errors: { CLUSTERDOWN: 10 } });
});

test('a wrong password is the error of every client', async () => {
  const port = await serve((socket) => {
    socket.once('data', (bytes) => {
      expect(bytes.toString()).toBe('*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n');
      socket.write('-WRONGPASS invalid password\r\n');
    });
  });
  const result = await generateLoad(
    task([port], { password: 'secret', requests: null, durationMs: 10 }),
    ignore,
  );
  expect(result.requests).toBe(0);
  expect(result.errors.WRONGPASS).toBeGreaterThanOrEqual(4);
});

test('a server that accepts connections but never answers does not stop the others', async () => {
  const silent = await serve(() => undefined);
  const good = await serve((socket) => {
    socket.once('data', () => {
      socket.write('+OK\r\n');
      answerAll(socket);
    });
  });
  const changes = { isSpread: true, password: 'secret', requests: 100 };
  const result = await generateLoad(task([good, silent], changes), ignore);
  expect(result).toMatchObject({ requests: 100, errors: { 'no answer': 2 } });
});

test('at a fixed rate, requests that wait for a slow server have the latency of their wait', async () => {
  // One answer at a time, each after 20 ms, for a request each 2 ms.
  const port = await serve((socket) => {
    socket.on('data', () => setTimeout(() => socket.write('+OK\r\n'), 20));
  });
  const changes = { clients: 1, pipeline: 1, putShare: 1, requests: 20, ratePerSecond: 500 };
  const { latency } = await generateLoad(task([port], changes), ignore);
  // The last one was due after 38 ms and answered after at least 400 ms.
  expect(latency!.maxMs).toBeGreaterThan(350);
});
