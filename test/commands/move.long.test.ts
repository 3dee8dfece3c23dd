/** Moves between real clusters of different engines, with interruptions. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Reply } from '../../src/base/resp/reply.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import type { EngineName } from '../../src/contracts/report/engines.js';
import { connectToNode } from '../connect-to-node.js';
import { eventually } from '../eventually.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { Conclave } from './conclave.js';

const CALL_MS_MAX = 30_000;
/** Copying them takes long enough to be interrupted. */
const KEYS = 30_000;
const KEYS_AT_ONCE = 1000;
let conclave: Conclave;

const EXPIRES_AT_MS = Date.now() + 3_600_000;

beforeAll(async () => {
  conclave = new Conclave();
  // An election on a busy machine would reject some of the keys.
  await conclave.output('up', '-c', 'first', '--election-timeout', '1500');
  await fill('first');
});

afterAll(() => conclave.remove());

interface MoveReport {
  readonly from: { readonly keys: number; readonly digest: string };
  readonly to: { readonly keys: number; readonly digest: string };
  readonly copied: number;
  readonly complete: boolean;
}

async function connectTo(cluster: string): Promise<NodeConnection> {
  const { nodes }: ClusterStatus = await conclave.json('status', '-c', cluster);
  const { host, id, port } = nodes.find(({ reachable }) => reachable)!;
  return connectToNode({ id, host, clientPort: port }, { password: null, timeoutMs: CALL_MS_MAX });
}

async function call(cluster: string, ...words: string[]): Promise<Reply> {
  const connection = await connectTo(cluster);
  return connection.call(words, CALL_MS_MAX).finally(() => connection.close());
}

/** Every tenth key expires. */
async function fill(cluster: string): Promise<void> {
  const connection = await connectTo(cluster);
  for (let start = 0; start < KEYS; start += KEYS_AT_ONCE) {
    const numbers = Array.from({ length: KEYS_AT_ONCE }, (_, place) => start + place);
    await Promise.all(
      numbers.map((number) => {
        const expiry = number % 10 === 0 ? ['PXAT', String(EXPIRES_AT_MS + number)] : [];
        return connection.call(['SET', `key:${number}`, `value ${number}`, ...expiry], CALL_MS_MAX);
      }),
    );
  }
  connection.close();
}

/** Resolves once the cluster has some of the keys. */
async function begun(cluster: string): Promise<void> {
  const connection = await connectTo(cluster);
  await eventually(async () => expect(await connection.call(['DBSIZE'], CALL_MS_MAX)).toBeGreaterThan(0));
  connection.close();
}

test.for<EngineName>(['paxos', 'etcd'])(
  'all keys move from Raft to %s and back, through Ctrl-C and the loss of the leader',
  async (engine, { skip }) => {
    skip(engine === 'etcd' && !hasEtcd, 'needs etcd');
    const [second, third] = [`${engine}-there`, `${engine}-back`];
    await conclave.output('up', '-c', second, '--engine', engine);
    await conclave.output('up', '-c', third);

    const there = ['move', '--from', 'first', '--to', second];
    const interrupted = conclave.start(there);
    await begun(second);
    interrupted.child.kill('SIGINT');
    expect(await interrupted.outcome).toMatchObject({
      code: 130,
      stderr: expect.stringMatching(
        /Interrupted after copying [\d,]+ keys?\. To continue, run the same command again\.\n$/,
      ),
    });
    const moved: MoveReport = await conclave.json(...there);
    expect(moved).toMatchObject({ complete: true, from: { keys: KEYS }, to: { keys: KEYS } });
    expect(moved.to.digest).toBe(moved.from.digest);
    expect(moved.copied).toBeLessThan(KEYS);

    const back = conclave.start(['move', '--from', second, '--to', third, '--json']);
    await begun(third);
    await conclave.output('node', 'kill', 'leader', '-c', third);
    const { code, stdout } = await back.outcome;
    expect([code, JSON.parse(stdout)]).toEqual([
      0,
      expect.objectContaining({
        from: expect.objectContaining({ engine, digest: moved.from.digest }),
        to: expect.objectContaining({ engine: 'raft', digest: moved.from.digest }),
      }),
    ]);
    expect(await call(third, 'PEXPIRETIME', 'key:20')).toBe(EXPIRES_AT_MS + 20);
    expect(await call(third, 'GET', 'key:29999')).toBe('value 29999');
  },
);

test('a target without a majority stops the move, which then continues', async () => {
  // A move to Paxos takes long enough for the kill.
  await conclave.output('up', '-c', 'fourth', '--engine', 'paxos');
  const there = ['move', '--from', 'first', '--to', 'fourth'];
  const stopped = conclave.start([...there, '--timeout', '5s']);
  await begun('fourth');
  await conclave.output('node', 'kill', 'majority', '-c', 'fourth');
  const { code, stderr } = await stopped.outcome;
  expect(stderr).toMatch(/^Error: The move stopped after copying [\d,]+ keys?: "fourth" has no quorum: /m);
  expect(stderr).toMatch(/^Run: conclave node start .*\nTo continue, run the same command again\.\n$/m);
  expect(stderr).not.toContain('Nothing was done');
  expect(code).toBe(1);
  await conclave.output('up', '-c', 'fourth');
  expect(await conclave.output(...there)).toMatch(
    /^"fourth" has the same 30,000 keys as "first": both have the digest [0-9a-f]{16}\.\n/,
  );
  const again = await conclave.failure(...there);
  expect(again).toMatchObject({ exit: 1, code: 'TARGET_NOT_EMPTY' });
  expect(again.message).toContain('30,000 keys');
  expect(await conclave.failure(...there, '--wipe')).toMatchObject({ exit: 2, code: 'CONFIRMATION_NEEDED' });
  expect(await conclave.json(...there, '--wipe', '--yes')).toMatchObject({ copied: 0, complete: true });
  expect(await conclave.failure('move', '--from', 'first', '--to', 'nowhere')).toMatchObject({
    exit: 2,
    code: 'UNKNOWN_CLUSTER',
  });
});
