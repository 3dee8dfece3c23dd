/** Keys keep the time that they have left, whatever the clocks of the clusters that they leave and enter. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findProgram } from '../../src/base/system/programs.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { HOST, senderTo, startServer } from '../cluster/transfer/redis/redis-servers.js';
import type { Send } from '../cluster/transfer/sample-keys.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const hasRedis = findProgram('redis-server', process.env) !== null;
const TEN_MINUTES_MS = 600_000;
/** With two shards, they are in both. */
const KEYS = ['a', 'b', 'stream'];

async function fill(send: Send): Promise<void> {
  for (const line of [
    'SET a 1',
    'HSET b field 1',
    'DEL stream',
    'XADD stream 1-1 a b',
    'XGROUP CREATE stream group 0',
    `XCLAIM stream group ada 0 1-1 FORCE IDLE ${TEN_MINUTES_MS}`,
    ...KEYS.map((key) => `PEXPIRE ${key} ${TEN_MINUTES_MS}`),
  ])
    await send(line.split(' '));
}

async function expectTenMinutes(send: Send, after: string, keepsIdleTime = true): Promise<void> {
  const ttlsMs = await Promise.all(KEYS.map((key) => send(['PTTL', key])));
  const rounded = (ms: unknown): number => Math.round(Number(ms) / TEN_MINUTES_MS);
  expect(ttlsMs.map(rounded), after).toEqual([1, 1, 1]);
  if (!keepsIdleTime) return;
  const [[, , idleMs] = []] = (await send(['XPENDING', 'stream', 'group', '-', '+', '1'])) as unknown[][];
  expect(rounded(idleMs), after).toBe(1);
}

describe.skipIf(!hasRedis).each([
  { shape: '--nodes 2', node: 'leader', offset: '-1h' },
  { shape: '--nodes 2', node: 'followers', offset: '+1h' },
  { shape: '--nodes 1 --engine paxos', node: 'n1', offset: '+1h' },
  { shape: '--nodes 2 --shards 2 --replicas 1', node: 'n2', offset: '-1h' },
])('$shape, with the clock of $node at $offset', ({ node, offset, shape }) => {
  let conclave: Conclave;
  let ports: readonly number[] = [];
  beforeAll(async () => {
    conclave = new Conclave();
    const { nodes }: ClusterStatus = await conclave.json('up', ...shape.split(' '));
    ports = nodes.map(({ port }) => port);
    await conclave.output('fault', 'clock', node, offset);
  });
  afterAll(() => conclave.remove());

  test('times survive a transfer to a right clock and back', async () => {
    const send = senderTo(ports[0]!);
    const redisPort = await startServer();
    const [redis, url] = [senderTo(redisPort), `redis://${HOST}:${redisPort}`];
    const file = join(temporaryFolder(), 'keys');
    for (const command of ['export', 'backup']) {
      await fill(send);
      await conclave.output(command, file);
      await conclave.output('reset', '--yes', '--data', file);
      // An export has deliveries as points in time, so that two exports can be compared.
      await expectTenMinutes(send, command, command === 'backup');
    }
    const { nodes }: ClusterStatus = await conclave.json('restore', file, '-c', 'copy', '--nodes', '1');
    await expectTenMinutes(senderTo(nodes[0]!.port), 'restore');
    for (const side of ['default', `redis://${HOST}:${ports.at(-1)}`]) {
      await redis(['FLUSHALL']);
      await conclave.output('move', '--from', side, '--to', url);
      // A URL may name a follower, which reports idle times by its own clock.
      await expectTenMinutes(redis, `move from ${side}`, side === 'default');
      for (const key of KEYS) await send(['DEL', key]);
      await conclave.output('move', '--from', url, '--to', side);
      await expectTenMinutes(send, `move to ${side}`, side === 'default');
    }
  });
});
