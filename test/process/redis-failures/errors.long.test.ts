/** The errors of `fault command`, next to those of a real `redis-server` in the state that causes them. */
import { describe, expect, it } from 'vitest';
import { planFault } from '../../../src/contracts/faults/plan-fault.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { HOST, startServer } from '../../cluster/transfer/redis/redis-servers.js';
import { startHost, type TestClient } from '../../server/redis/harness.js';
import { hasProgram } from '../cluster.js';
import { open } from './probe-failover.js';

const POLL = { timeout: 30_000 };

async function clusterFlags(): Promise<string[]> {
  return ['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())];
}

async function replicaFlags(): Promise<string[]> {
  return ['--replicaof', HOST, String(await startServer('--requirepass', 'unknown'))];
}

async function busy(): Promise<number> {
  const port = await startServer('--busy-reply-threshold', '1');
  const [looping, other] = [await open(port), await open(port)];
  looping.send(['EVAL', 'while true do end', '0']);
  await expect.poll(() => other.call('PING'), POLL).toContain('BUSY');
  return port;
}

/** Called with the port before the server enters its state. */
type Prepare = (port: number) => Promise<void>;

async function withLostSlot(prepare: Prepare): Promise<number> {
  const port = await startServer(...(await clusterFlags()));
  const control = await open(port);
  await control.call('CLUSTER ADDSLOTSRANGE 0 16383');
  await expect.poll(() => control.call('SET a 1'), POLL).toBe('OK');
  await prepare(port);
  await control.call('CLUSTER DELSLOTS 0');
  await expect.poll(() => control.call('SET a 1'), POLL).toContain('CLUSTERDOWN');
  return port;
}

async function withoutScripts(prepare: Prepare): Promise<number> {
  const port = await startServer();
  await prepare(port);
  return port;
}

async function migrating(prepare: Prepare): Promise<number> {
  const otherFlags = await clusterFlags();
  const [port, otherPort] = [await startServer(...(await clusterFlags())), await startServer(...otherFlags)];
  const control = await open(port);
  const id = await (await open(otherPort)).call('CLUSTER MYID');
  await control.ask(
    'CLUSTER ADDSLOTSRANGE 0 16383',
    `CLUSTER MEET ${HOST} ${otherPort} ${otherFlags.at(-1)}`,
  );
  await expect.poll(() => control.call('SET a 1'), POLL).toBe('OK');
  await prepare(port);
  const slot = await control.call('CLUSTER KEYSLOT a');
  await expect.poll(() => control.call(`CLUSTER SETSLOT ${slot} MIGRATING ${id}`), POLL).toBe('OK');
  return port;
}

/** `as-in-redis.long.test.ts` has LOADING, and earlier transactions for the states that take no `Prepare`. */
const CASES: readonly (readonly [
  name: string,
  request: string,
  start: (prepare: Prepare) => Promise<number>,
])[] = [
  ['READONLY', 'INCR a', async () => startServer(...(await replicaFlags()))],
  [
    'MASTERDOWN',
    'GET a',
    async () => startServer(...(await replicaFlags()), '--replica-serve-stale-data', 'no'),
  ],
  ['OOM', 'INCR a', () => startServer('--maxmemory', '1')],
  ['NOREPLICAS', 'INCR a', () => startServer('--min-replicas-to-write', '1')],
  ['NOSCRIPT', `EVALSHA ${'1'.repeat(40)} 0`, withoutScripts],
  ['BUSY', 'INCR a', busy],
  ['CLUSTERDOWN', 'INCR a', withLostSlot],
  ['TRYAGAIN', 'MGET a {a}b', migrating],
];

describe.skipIf(!hasProgram('redis-server'))('an error of a fault', () => {
  it.each(CASES)('%s is that of Redis, alone and in a transaction', async (name, request, start) => {
    const host = await startHost();
    const words = ['command', request.split(' ')[0]!, 'error', name];
    const { parts, slot } = await planFault(words, { members: ['n1'], resolve: async () => [] });
    const earlier: TestClient[] = [];
    const port = await start(async (healthy) => {
      earlier.push(await host.connect(), await open(healthy));
      for (const client of earlier) expect(await client.ask('MULTI', request)).toEqual(['OK', 'QUEUED']);
    });
    host.faults.begin([{ text: words.join(' '), slot, parts: parts.get('n1') ?? [] }], null);
    const [atNode, atRedis] = await Promise.all(earlier.map((client) => client.ask('EXEC', 'EXEC')));
    expect(atNode).toEqual(atRedis);
    const ofNode = await host.connect();
    const [ofRedis, control] = [await open(port), await open(port)];
    expect(await ofNode.ask(request, 'MULTI', request)).toEqual(await ofRedis.ask(request, 'MULTI', request));
    // The fault spares EXEC, which a Redis that is still busy would refuse, too.
    await control.call('SCRIPT KILL');
    await expect.poll(() => control.call('PING'), POLL).not.toContain('BUSY');
    expect(await ofNode.call('EXEC')).toEqual(await ofRedis.call('EXEC'));
  });
});
