/** View 5 of a cluster with shards, in the rows that it has during a tour at 80x24. */
import { expect, test } from 'vitest';
import { printedLines, widthOf } from '../../../../src/base/text/span.js';
import { movesBetween } from '../../../../src/contracts/shards/moves.js';
import { FIRST_STATE } from '../../../../src/ui/dashboard/control/view-state.js';
import type { ClusterState } from '../../../../src/ui/dashboard/model/cluster-state.js';
import { gridLines } from '../../../../src/ui/dashboard/view/shards/grid-lines.js';
import { shardRingLines } from '../../../../src/ui/dashboard/view/shards/shard-ring-lines.js';
import { themeFor } from '../../../../src/ui/dashboard/view/theme.js';
import { Desk } from '../hand-fed-source.js';
import { placed, type ShardedScene, shardedReports } from '../sharded-cluster.js';

const SIZE = { width: 80, height: 16 };
const UI = { ...FIRST_STATE, selected: 'n1' };
const FIVE = { nodes: 5, shards: 12 };
const SIX = { nodes: 6, shards: 12, placementVersion: 2 };

async function stateAfter(...scenes: readonly ShardedScene[]): Promise<ClusterState> {
  const desk = new Desk({ ...FIVE, ...scenes.at(-1) });
  for (const scene of scenes) await desk.feed(...shardedReports({ algorithm: 2, ...scene }));
  return desk.store.current();
}

function textOf(state: ClusterState, ui: Partial<typeof UI> = { key: 'user:1001' }): string {
  const lines = shardRingLines(state, { ...UI, ...ui }, themeFor({ LC_ALL: 'C.UTF-8' }), SIZE);
  return printedLines(lines, (_, text) => text).join('\n');
}

test('a key leads to its slot, its shard and the next nodes, and a skipped node has its reason', async () => {
  const state = await stateAfter(FIVE);
  const text = textOf(state);
  expect(text).toContain('key user:1001 → slot 5712 → shard 4 (slots 5462-6826) → on n1 (leader), n2, n3');
  expect(text).toContain('clockwise from shard 4: the first 3 nodes (●) that are not skipped.');
  expect(text).toMatch(/^◆(→+●){4}─+●─+\nshard 4 +n3 replica +n4 skipped +n1 replica +n2 replica +n5$/m);
  expect(text).toContain('n4 is skipped: n2 needs this replica to reach its fair share.');
  expect(text).toMatch(/n2 +7 +7-8 /);
  const circle = text
    .split('\n')
    .slice(1, 12)
    .map((row) => row.slice(0, 27));
  expect(circle.join(' ').match(/n\d/g)?.sort()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  const all = Array.from({ length: 12 }, (_, shard) => textOf(state, { shard })).join('\n');
  expect(all).toContain('n3 is skipped: it has its full share, 8 replicas, of other shards.');
  expect(all).toMatch(/No node is skipped, so the ring picks n\d, n\d and n\d\./);
});

test('a node that is down keeps its place, and a shard without a majority says so', async () => {
  const text = textOf(await stateAfter({ ...FIVE, crashed: ['n1', 'n2'] }));
  expect(text).toContain('→ on n1, n2, n3\n');
  expect(text).toMatch(/n4 skipped +n1 down +n2 down/);
  expect(text).toContain('Shard 4 has no majority. n1 and n2 are down.');
});

test('while a node joins, the key is where it really is, and each move says whether it is done', async () => {
  const [before, after] = [placed(5, 12, 2), placed(6, 12, 2)];
  const text = textOf(await stateAfter(FIVE, { ...SIX, actual: before.with(0, after[0] ?? []) }));
  expect(text).toContain('→ on n1 (leader), n2, n3');
  expect(text).toMatch(/n3 replica +n4 arriving +n1 replica +n2 leaving/);
  expect(text).toContain('n6 joined, 7 shards still to move');
  for (const { from, shard, to } of movesBetween(before, after))
    expect(text).toMatch(new RegExp(`shard ${shard} +${from} → ${to} ${shard === 0 ? 'done' : 'moving'}`));
});

test('afterwards, it has the three numbers, and the reason for a move between old nodes', async () => {
  const text = textOf(await stateAfter(FIVE, SIX));
  expect(text).toMatch(
    / 8 of 36 replicas moved\n.* 6 is the fewest that gives fair shares\n.* 19 would move with hash mod N/,
  );
  expect(text.match(/→ n\d done/g)).toHaveLength(8);
  expect(text).toContain('shard 4: n4 is nearer, and no longer skipped');
});

test('of more moves than fit, the unfinished ones are listed, and the others counted', async () => {
  const [before, after] = [placed(8, 64, 2), placed(9, 64, 2)];
  const moves = movesBetween(before, after);
  const { shard = 0 } = moves.at(-1) ?? {};
  const actual = after.with(shard, before[shard] ?? []);
  const text = textOf(
    await stateAfter({ nodes: 8, shards: 64 }, { nodes: 9, shards: 64, placementVersion: 2, actual }),
  );
  expect(text).toMatch(new RegExp(`shard ${shard} n\\d → n\\d moving +shard`));
  const listed = text.match(/→ n\d (done|moving)/g)?.length ?? 0;
  expect(text).toContain(`… ${moves.flatMap(({ to }) => to).length - listed} more replicas`);
});

test('a move to a node that is down waits, and a move whose beginning was not seen has no numbers', async () => {
  const text = textOf(await stateAfter({ ...SIX, actual: placed(5, 12, 2), crashed: ['n6'] }));
  expect(text).toMatch(/shard 0 +n1 → n6 waits/);
  expect(text).toContain('8 shards still to move');
  expect(text).not.toContain('hash mod N');
});

test('a node that leaves is named although it is no longer on the ring', async () => {
  const [before, after] = [placed(6, 12, 2), placed(5, 12, 2)];
  const state = await stateAfter({ nodes: 6, shards: 12 }, { ...FIVE, placementVersion: 2, actual: before });
  const { shard = 0, to = [] } = movesBetween(before, after).find(({ from }) => from.includes('n6')) ?? {};
  expect(textOf(state, { shard })).toMatch(new RegExp(`${to} is arriving, n6 is leaving.*n6 left`, 's'));
});

test.each([
  [1, 1],
  [2, 64],
  [9, 1],
  [9, 64],
])('%i nodes and %i shards fit, also in ASCII and with a hostile key', async (nodes, shards) => {
  const first = { nodes: Math.max(1, nodes - 1), shards };
  for (const state of [
    await stateAfter({ nodes, shards }),
    await stateAfter(first, { nodes, shards, placementVersion: 2 }),
  ]) {
    for (const ui of [
      { key: `\u001b[2J${'k'.repeat(200)}` },
      { shard: shards - 1 },
      { shard: shards >> 1 },
    ]) {
      const lines = shardRingLines(state, { ...UI, ...ui }, themeFor({ LC_ALL: 'C' }), SIZE);
      const text = printedLines(lines, (_, shown) => shown).join('\n');
      expect(lines.length).toBeLessThanOrEqual(SIZE.height);
      // Only the shards of a node may be cut off.
      expect(Math.max(...[lines[0] ?? [], ...lines.slice(-4)].map(widthOf))).toBeLessThanOrEqual(SIZE.width);
      expect(text).toMatch(/^[ -~\n]+$/);
      expect(text).toMatch(/> on n\d.*@ shard \d+.*\n@>+o.*skipped/s);
    }
  }
});

test('the totals and the legend of the grid give way before a shard does', async () => {
  const state = await stateAfter(FIVE);
  for (const height of [13, 14, 15]) {
    const lines = gridLines(state, UI, themeFor({ LC_ALL: 'C.UTF-8' }), { width: 80, height });
    const text = printedLines(lines, (_, shown) => shown).join('\n');
    expect(lines).toHaveLength(height);
    expect(text.match(/serving/g)).toHaveLength(12);
    expect(text.includes('★ leader')).toBe(height > 13);
  }
});
