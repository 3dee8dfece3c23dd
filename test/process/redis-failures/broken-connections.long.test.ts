/** Faults for single commands, next to a real `redis-server` that is behind a faulty proxy or has become a replica. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/cluster/library/index.js';
import { HOST, startServer } from '../../cluster/transfer/redis/redis-servers.js';
import { until } from '../../server/redis/harness.js';
import { hasProgram } from '../cluster.js';
import { open } from './probe-failover.js';

/** The proxy loses the first chunk of replies that has this number, and the fault strikes the command that answers with it. */
const MARK = '4711';

interface Server {
  readonly port: number;
  arm(): Promise<unknown>;
}

async function redisBehindProxy(closes: boolean): Promise<Server> {
  const port = await startServer();
  let isArmed = false;
  const proxy = createServer((client) => {
    const server = connect(port, HOST);
    client.pipe(server);
    client.on('error', () => undefined).on('close', () => server.destroy());
    server.on('error', () => undefined);
    server.on('data', (replies) => {
      if (!isArmed || !new RegExp(`^:?${MARK}\r`, 'm').test(`${replies}`)) return void client.write(replies);
      isArmed = false;
      server.destroy();
      if (closes) client.end();
    });
  }).listen(0, HOST);
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');
  return { port: (proxy.address() as AddressInfo).port, arm: async () => (isArmed = true) };
}

function sending(...requests: string[]) {
  return async ({ arm, port }: Server) => {
    const client = await open(port);
    const before = client.received.length;
    await arm();
    client.send(...requests);
    await until(() => client.ended);
    return [client.received.slice(before), await (await open(port)).call('MGET a n z')];
  };
}

async function resentByIoredis({ arm, port }: Server, options = {}) {
  const redis = new Redis({ host: HOST, port, ...options }).on('error', () => undefined);
  onTestFinished(() => redis.disconnect());
  await redis.ping();
  await arm();
  return redis.multi().set('a', 1).incrby('n', MARK).exec();
}

async function servedLater({ arm, port }: Server) {
  const [worker, producer] = [await open(port), await open(port)];
  worker.send('ECHO early', 'BLPOP jobs 0');
  await expect.poll(() => producer.call('INFO clients')).toContain('blocked_clients:1');
  await arm();
  await producer.call(`RPUSH jobs ${MARK}`);
  await until(() => worker.ended);
  return [worker.received.endsWith('early\r\n'), await producer.call('LLEN jobs')];
}

describe.skipIf(!hasProgram('redis-server'))('as in Redis (needs redis-server)', () => {
  let cluster: TestCluster;
  const port = (): number => Number(new URL(cluster.url).port);
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1, standalone: true });
  });
  afterAll(() => cluster.stop());

  it.each([
    ['a pipeline', 'INCRBY', 'lose-reply', sending('SET a 1', 'GET a', `INCRBY n ${MARK}`, 'SET z 1')],
    [
      'a pipeline that blocks',
      'INCRBY',
      'lose-reply',
      sending(`INCRBY n ${MARK}`, 'BLPOP none 0', 'SET z 1'),
    ],
    ['a transaction that ioredis sends again', 'INCRBY', 'lose-reply', resentByIoredis],
    ['a pop that was blocked', 'BLPOP', 'lose-reply', servedLater],
    [
      'a retry after a timeout',
      'INCRBY',
      'silence',
      (at: Server) => resentByIoredis(at, { socketTimeout: 2000 }),
    ],
  ] as const)('%s: %s %s', async (_, command, effect, play) => {
    await (await open(port())).call('FLUSHALL');
    const [real, imitated] = await Promise.all([
      play(await redisBehindProxy(effect === 'lose-reply')),
      play({ port: port(), arm: () => cluster.failNext(command, effect) }),
    ]);
    expect(imitated).toEqual(real);
  });

  it('a failover before a pipelined transaction refuses its writes while they are queued', async () => {
    const transaction = ['MULTI', 'SET a 1', 'GET a', 'INCR f', 'EXEC'];
    const [real, imitated] = [await open(await startServer()), await open(port())];
    await cluster.failNext('INCR', 'failover', { skip: 1 });
    expect(await imitated.ask(...transaction)).toEqual(await real.ask(...transaction));
    await real.call(`REPLICAOF ${HOST} ${await startServer()}`);
    expect(await imitated.ask(...transaction)).toEqual(await real.ask(...transaction));
  });
});
