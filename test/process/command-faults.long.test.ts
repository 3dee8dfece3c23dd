/** Faults for single commands on real nodes, on every way that a request can take. */
import { createHash } from 'node:crypto';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { startCluster } from '../../src/cluster/library/index.js';
import type { Conclave } from '../commands/conclave.js';
import { IS_CAMPAIGN } from '../seed.js';
import { attach, Etcd, newHome } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { TestClient, until } from '../server/redis/harness.js';

const SCRIPT = "return redis.call('incr', KEYS[1])";
const SHA = createHash('sha1').update(SCRIPT).digest('hex');

/** Sends a pipeline on a new connection. Returns the bytes that arrive before the node closes it, or before its end. */
async function exchange(port: number, ...requests: (string | string[])[]): Promise<string> {
  const client = await TestClient.open(port);
  client.send(...requests, 'ECHO end');
  await until(() => client.ended || client.received.endsWith('end\r\n'));
  client.destroy();
  return client.received.replace('$3\r\nend\r\n', 'open').replaceAll('\r\n', ' ');
}

async function portsOf(conclave: Conclave): Promise<number[]> {
  const { endpoint, nodes }: ClusterStatus = await conclave.json('status');
  return [...nodes, ...(endpoint ? [endpoint] : [])].map(({ port }) => port);
}

// A node strikes before its engine gets the command. `lost-and-repeated-writes.long.test.ts` has the effects that need an engine.
it.for(['--engine raft', '--shards 4', ...(IS_CAMPAIGN ? ['--engine paxos', '--engine etcd'] : [])])(
  'strikes on every node and at the endpoint, with one count, after up %s',
  async (flags, { skip }) => {
    skip(flags.endsWith('etcd') && !hasEtcd, 'needs etcd');
    const conclave = newHome();
    const fault = (text: string): Promise<string> => conclave.output('fault', 'command', ...text.split(' '));
    await conclave.output('up', '--endpoint', ...flags.split(' '));
    const ports = await portsOf(conclave);
    expect(ports).toHaveLength(4);
    await fault('INCR lose-reply --key till:* --skip 1');
    await fault('DECR lose-request');
    await fault('APPEND error OOM');
    expect(await conclave.output('incr', 'till:own')).toBe('1\n');
    expect(await exchange(ports[1]!, 'INCR till:skipped')).toBe(':1 open');
    for (const port of ports) {
      expect(await exchange(port, `INCR a${port}`, `INCR till:${port}`, `INCR a${port}`)).toBe('');
      expect(await exchange(port, `INCR a${port}`, `APPEND a${port} 0`, `DECR a${port}`)).toBe(
        ":3 -OOM command not allowed when used memory > 'maxmemory'. ",
      );
      expect(await exchange(port, `GET a${port}`, `GET till:${port}`)).toBe('$1 3 $1 1 open');
    }
    expect(await conclave.output('fault', 'list')).toMatch(/STRIKES\nf1 .*'till:\*'.* 4\n/);
    expect(await conclave.output('status')).toContain('f2 has struck 4 times: command DECR lose-request');
    await conclave.output('fault', 'heal');

    await fault('SET error BUSY --skip 30 --times 7');
    const pipelines = ports.map((port) => exchange(port, ...Array(20).fill(`SET b${port} 1`)));
    expect((await Promise.all(pipelines)).join().match(/-BUSY/g)).toHaveLength(7);

    // Paxos has no blocking commands.
    if (flags.endsWith('paxos')) return;
    const popped = exchange(ports[1]!, 'BLPOP jobs 0');
    await expect.poll(() => exchange(ports[1]!, 'INFO clients')).toContain('blocked_clients:1');
    await fault('BLPOP lose-reply --times 1');
    expect(await exchange(ports[0]!, 'RPUSH jobs a')).toBe(':1 open');
    expect(await popped).toBe('');
    expect(await exchange(ports[2]!, 'LLEN jobs')).toBe(':0 open');
  },
);

it('counts outlast a kill, and hold for a node that is added later', async () => {
  const conclave = newHome();
  await conclave.output('up', '--nodes', '1');
  await conclave.output('fault', 'command', 'INCR', 'lose-request', '--skip', '1', '--times', '2');
  const [first] = await portsOf(conclave);
  expect(await exchange(first!, 'INCR k', 'INCR k')).toBe(':1 ');
  await conclave.output('node', 'kill', 'n1');
  await conclave.output('node', 'start', 'n1');
  await conclave.output('node', 'add');
  const [, added] = await portsOf(conclave);
  expect(await exchange(added!, 'INCR k')).toBe('');
  expect(await exchange(first!, 'INCR k')).toBe(':2 open');
  expect(await conclave.json('fault', 'list')).toMatchObject({
    faults: [{ nodes: ['n1', 'n2'], strikes: 2 }],
  });
});

it.skipIf(!hasEtcd)('the gateway of an attached cluster strikes commands (needs etcd)', async () => {
  const { conclave, result } = await attach(await Etcd.start());
  await conclave.output('fault', 'command', 'INCR', 'lose-reply');
  expect(await exchange(result.port, 'INCR k')).toBe('');
  expect(await conclave.output('status')).toContain('f1 has struck 1 time:');
  expect(await conclave.output('fault', 'heal')).toContain('f1 healed');
  expect(await exchange(result.port, 'INCR k')).toBe(':2 open');
});

it('a test loses the reply of the next EVALSHA that runs, and awaits the strike', async () => {
  const cluster = await startCluster({ nodes: 1 });
  onTestFinished(() => cluster.stop());
  const redis = new Redis(cluster.url);
  onTestFinished(() => redis.disconnect());
  const fault = await cluster.failNext('EVALSHA', 'lose-reply', { key: 'till *' });
  await expect(redis.evalsha(SHA, 1, 'till 1')).rejects.toThrow('NOSCRIPT');
  await expect(cluster.waitForStrike(fault, { timeoutMs: 20 })).rejects.toMatchObject({
    code: 'NOT_STRUCK',
    message: expect.stringMatching(
      /^f1 \(command EVALSHA .*\) never struck within 20 ms: 0 commands matched/,
    ),
  });
  await redis.script('LOAD', SCRIPT);
  const struck = cluster.waitForStrike(fault);
  // ioredis sends the command again on its new connection.
  expect(await redis.evalsha(SHA, 1, 'till 1')).toBe(2);
  expect(await struck).toMatchObject([{ node: 'n1', command: 'EVALSHA', keys: ['till 1'] }]);
  await cluster.heal();
  expect(await cluster.waitForStrike(fault)).toHaveLength(1);
  await expect(cluster.waitForStrike(fault, { count: 2 })).rejects.toThrow(
    'only 1 of 2 times before it ended',
  );

  const next = await cluster.failNext('@read', 'error LOADING', { times: Number.POSITIVE_INFINITY });
  expect(next).not.toBe(fault);
  for (const key of ['a', 'b']) await expect(redis.get(key)).rejects.toThrow('LOADING');
  expect((await cluster.waitForStrike(next)).map(({ keys }) => keys)).toEqual([['a'], ['b']]);
  await expect(cluster.waitForStrike('f9')).rejects.toMatchObject({ code: 'UNKNOWN_FAULT' });
});
