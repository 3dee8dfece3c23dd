/** What the ring shows after a real change of the members. */
import { expect, test } from 'vitest';
import { movesBetween } from '../../../../src/contracts/shards/moves.js';
import { keyInShard } from '../../../../src/contracts/shards/slots.js';
import { movementBetween, Ring } from '../../../../src/protocols/ring/index.js';
import { HEALTHY, membership, NOON_MS, report, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { placed, shardedReports } from '../sharded-cluster.js';
import { Shown } from './shown.js';

const [THREE, FOUR] = [Ring.of(['n1', 'n2', 'n3']), Ring.of(['n1', 'n2', 'n3', 'n4'])];

async function afterAddition(keys: readonly string[]): Promise<Shown> {
  const desk = new Desk();
  desk.source.readKeys = async () => ['0', keys];
  await desk.feed(...HEALTHY);
  await desk.feed(
    { type: 'membership', timeMs: NOON_MS, membership: membership(4) },
    reported('n4', report()),
  );
  const shown = await Shown.open(desk, { columns: 80, env: { NO_COLOR: '1' } });
  await shown.type('5');
  return shown;
}

test('a new node shows the share of keys with a new owner, and own keys as examples, until Esc', async () => {
  const keys = Array.from({ length: 30 }, (_, at) => `a-rather-long-prefix:\u001b:${at}`);
  const shown = await afterAddition(keys);
  const moved = keys.toSorted().find((key) => THREE.lookup(key) !== FOUR.lookup(key)) as string;
  await expect.poll(() => shown.text).toMatch(/….*:\d+"? +n\d → n4/);
  expect(shown.text).toContain('n4 joined.');
  expect(shown.text).toMatch(
    new RegExp(`all keys +${(100 * movementBetween(THREE, FOUR).moved).toFixed(1)} %`),
  );
  expect(shown.text).toMatch(new RegExp(`:${moved.split(':')[2]}"? +${THREE.lookup(moved)} → n4`));
  await shown.type('\u001b');
  await expect.poll(() => shown.text).toContain('preference list');
  expect(shown.text).not.toContain('WHAT MOVED');
});

test('made-up examples are called that', async () => {
  const shown = await afterAddition([]);
  await expect.poll(() => shown.text).toMatch(/Database 0 is empty\. For example:\n.*user:\d/);
});

test('with shards, the moves have a key and their reasons, and a node that reports an old placement does not undo them', async () => {
  const [before, after] = [
    { nodes: 4, shards: 16 },
    { nodes: 5, shards: 16, placementVersion: 2 },
  ];
  const moves = movesBetween(placed(4, 16), placed(5, 16));
  const odd = moves.find(({ to }) => !to.includes('n5')) as (typeof moves)[number];
  const desk = new Desk(after);
  desk.source.readKeys = async () => keyInShard(odd.shard, 16, 'own:');
  await desk.feed(...shardedReports(before), ...shardedReports(after), ...shardedReports(before).slice(0, 1));
  await desk.feed(...shardedReports(after));
  const shown = await Shown.open(desk, { columns: 80, rows: 32, env: { NO_COLOR: '1' } });
  await shown.type('5');
  await expect
    .poll(() => shown.text)
    .toMatch(
      new RegExp(
        `shard ${odd.shard} +${odd.from} → ${odd.to} done  e.g. own:\\d+\n.*n\\d (is nearer|would have)`,
      ),
    );
  expect(shown.text).toMatch(new RegExp(`n5 joined:\n.* ${moves.length} of 48 replicas moved`));
  await shown.type('\u001b');
  await expect.poll(() => shown.text).toContain('change the picture, not the cluster');
  expect(shown.text).not.toContain('joined:');
});
