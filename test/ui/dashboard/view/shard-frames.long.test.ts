/** The dashboard of a cluster with shards, at 80x24 and without colours. */
import { expect, test } from 'vitest';
import { statusLine, toJson } from '../../../../src/ui/dashboard/plain/status-line.js';
import { event, leaderReport, membership, NOON_MS, report, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { placed, type ShardedScene, shardedReports } from '../sharded-cluster.js';
import { Shown } from './shown.js';

const [ENTER, DOWN, RIGHT, PAGE_DOWN] = ['\r', '\u001b[B', '\u001b[C', '\u001b[6~'];

async function open(scene: ShardedScene): Promise<{ desk: Desk; shown: Shown }> {
  const desk = new Desk(scene);
  await desk.feed(...shardedReports(scene));
  return { desk, shown: await Shown.open(desk, { columns: 80, env: { NO_COLOR: '1' } }) };
}

function rowOf({ lines }: Shown, shard: number): string {
  return lines.find((line) => new RegExp(`^[▸ ] +${shard}  `).test(line)) ?? '';
}

test('64 shards on 9 nodes fit 80 columns, and scroll with the selection', async () => {
  const { shown } = await open({ nodes: 9, shards: 64 });
  expect(shown.lines[0]).toMatch(/^default raft +64\/64 shards serving +nodes 9\/9 +commits 640/);
  expect(shown.lines[2]).toMatch(/SHARD +LEADER +TERM +COMMIT +n1 +n2 .* n9 +STATE$/);
  expect(rowOf(shown, 0)).toMatch(new RegExp(`^▸ +0 +${placed(9, 64)[0]?.[0]} +2 +10 .*★.* serving$`));
  expect(rowOf(shown, 63)).toBe('');
  for (let page = 0; page < 7; page += 1) await shown.type(PAGE_DOWN);
  expect(rowOf(shown, 63)).toMatch(/^▸/);
  expect(shown.text).toContain('51-63 of 64 shards');
  expect(shown.text).not.toContain('…');
});

test('without a majority of all nodes, only shards that lack their own majority are said to fail', async () => {
  const [replicas = []] = placed(6, 4);
  const crashed = membership(6).nodes.flatMap(({ id }) => (replicas.includes(id) ? [] : id));
  const { desk, shown } = await open({ nodes: 6, shards: 4, crashed });
  const failing = placed(6, 4).flatMap((nodes, shard) =>
    nodes.filter((id) => crashed.includes(id)).length > 1 ? shard : [],
  );
  expect(failing).not.toEqual([]);
  expect(rowOf(shown, 0)).toMatch(/serving$/);
  for (const shard of failing) expect(rowOf(shown, shard)).toMatch(/✗.*✗.*no majority$/);
  expect(shown.lines[1]).toMatch(/^ No majority for shards? .* The others serve\./);
  expect(shown.text).not.toMatch(/no quorum/i);
  const state = desk.store.current();
  expect(statusLine(state)).toContain(`shard ${failing[0]} no majority`);
  expect(toJson(state).shards).toContainEqual(
    expect.objectContaining({ id: 0, leader: replicas[0], quorum: true }),
  );
});

test('the grid and the ring show replicas that move or recover, and the ring looks up a key', async () => {
  const actual = placed(5, 8);
  const moving = placed(6, 8).findIndex((nodes) => nodes.includes('n6'));
  const resting = actual.findIndex((nodes, shard) => nodes.every((id) => placed(6, 8)[shard]?.includes(id)));
  const change: ShardedScene['change'] = (shard, node) => ({
    isRecovering: shard === resting && node === actual[shard]?.[1],
  });
  const { shown } = await open({ nodes: 6, shards: 8, actual, change });
  expect(rowOf(shown, moving)).toMatch(/↓ +moving$/);
  expect(rowOf(shown, resting)).toMatch(/[ []r[ \]].*serving$/);
  await shown.type('5');
  expect(shown.text).toMatch(new RegExp(`shard ${moving} +n\\d → n6 moving`));
  for (const keys of ['/', 'user:1001', ENTER]) await shown.type(keys);
  const nodes = actual[2]?.toSorted().map((id) => (id === actual[2]?.[0] ? `${id} (leader)` : id));
  expect(shown.text).toContain(
    `key user:1001 → slot 5712 → shard 2 (slots 4096-6143) → on ${nodes?.join(', ')}`,
  );
  await shown.type('+');
  expect(shown.text).toMatch(/WHAT IF +the ring placed single keys\. The real ring places shards\./);
});

test('Enter opens a shard as a cluster of its replicas, keys act on it, and Esc stops observing it', async () => {
  const { desk, shown } = await open({ nodes: 5, shards: 8 });
  const voters = placed(5, 8)[1] ?? [];
  const [leader = '', follower = ''] = voters;
  for (const keys of [DOWN, RIGHT, 'L', ENTER]) await shown.type(keys);
  const source = desk.source.opened;
  for (const id of voters)
    source?.feed(reported(id, (id === leader ? leaderReport : report)({ voters, leader, term: 2 })));
  // It has the term and the log of the metadata group.
  source?.feed(event({ type: 'nodeStarted', node: follower, term: 9, lastLogIndex: 99 }, 1));
  source?.feed(event({ type: 'snapshotInstalled', node: follower, term: 2, index: 5, shard: 1 }, 2));
  await expect.poll(() => shown.text).toContain(`${follower} installed a snapshot`);
  expect(shown.lines[0]).toMatch(
    new RegExp(`^default +shard 1 +★ ${leader} leads +term 2 +quorum 3/3 +commit 17`),
  );
  expect(shown.lines.filter((line) => line.includes('● running'))).toHaveLength(3);
  await shown.type('w');
  expect(desk.actions.asked).toEqual(['transfer n2 in shard 1', `write ${leader} in shard 1`]);
  desk.press('escape');
  await expect.poll(() => rowOf(shown, 1)).toMatch(/^▸/);
  expect(source?.isStopped).toBe(true);
});

test('events of a shard do not change what is known of the metadata group', async () => {
  const { desk, shown } = await open({ nodes: 5, shards: 8 });
  const elected = {
    type: 'roleChanged',
    from: 'candidate',
    to: 'leader',
    reason: 'won',
    term: 7,
    shard: 4,
  } as const;
  await desk.feed(event({ ...elected, node: 'n2' }, 1));
  await expect.poll(() => shown.text).toContain('shard 4: n2 leads in term 7');
  for (const key of '2m') await shown.type(key);
  expect(shown.lines[0]).toMatch(/^default +metadata group +★ n1 leads +term 3/);
});

test('a new cluster of the same name closes the shard', async () => {
  const { desk, shown } = await open({ nodes: 5, shards: 8 });
  for (const keys of [PAGE_DOWN, ENTER]) await shown.type(keys);
  await desk.feed({
    type: 'membership',
    timeMs: NOON_MS,
    membership: { ...membership(), identity: 'new', shards: 2 },
  });
  expect(desk.source.opened?.isStopped).toBe(true);
  expect(desk.controller.current().shard).toBe(1);
});

test('at 40 columns, the grid has a column for every node', async () => {
  const scene = { nodes: 6, shards: 8 };
  const desk = new Desk(scene);
  await desk.feed(...shardedReports(scene));
  expect((await Shown.open(desk, { columns: 40 })).text).toMatch(/SHARD +COMMIT +n1 n2 n3 n4 n5 n6$/m);
});

test('view 2 shows the log of the selected shard, and 1 returns to the grid', async () => {
  const { desk, shown } = await open({ nodes: 5, shards: 8 });
  for (const keys of [DOWN, '2']) await shown.type(keys);
  const source = desk.source.opened;
  const voters = placed(5, 8)[1] ?? [];
  for (const id of voters) source?.feed(reported(id, report({ voters })));
  await expect.poll(() => shown.text.match(/n\d(?= .*ends at)/g)).toEqual(voters.toSorted());
  expect(shown.lines[0]).toMatch(/^default +shard 1 /);
  await shown.type('1');
  expect(rowOf(shown, 1)).toMatch(/^▸/);
  expect(source?.isStopped).toBe(true);
  // The frames of the past had the shard open.
  for (const key of ' <') await shown.type(key);
  expect(rowOf(shown, 1)).toMatch(/^▸/);
  for (const keys of [DOWN, '2']) await shown.type(keys);
  expect(shown.lines[0]).toMatch(/^default +shard 2 /);
});

test('view 6 shows the replicas and messages of the selected shard, and keeps the tabs as view 2 does', async () => {
  const { desk, shown } = await open({ nodes: 5, shards: 8 });
  for (const keys of [DOWN, '6']) await shown.type(keys);
  const source = desk.source.opened;
  const voters = placed(5, 8)[1] ?? [];
  const [from = '', to = ''] = voters;
  for (const id of voters)
    source?.feed(reported(id, report({ voters, leader: from, role: id === from ? 'leader' : 'follower' })));
  const timeMs = source?.nowMs() ?? 0;
  const message = { type: 'timeoutNow', term: 3 } as const;
  source?.feed({ type: 'message', from, to, timeMs, arrivesMs: timeMs + 3_600_000, message });
  await expect.poll(() => shown.text).toContain('lead now');
  expect(shown.text.match(/(?<= {3})n\d(?= {3})/g)?.toSorted()).toEqual(voters.toSorted());
  expect(shown.text).toMatch(/^Shard 1 has the slots.*\n1 grid .*\[6 messages\]/m);
  await shown.type('2');
  expect(shown.text).toMatch(/^Shard 1 has the slots.*\n1 grid +\[2 log\]/m);
  await shown.type('6');
  desk.press('m');
  await expect.poll(() => shown.text).toMatch(/^The metadata group.*\n1 grid .*\[6 messages\]/m);
});

test('a shard that Enter has opened stays open after view 2', async () => {
  const { shown } = await open({ nodes: 5, shards: 8 });
  for (const keys of [DOWN, ENTER, '2', '1']) await shown.type(keys);
  expect(shown.lines[0]).toMatch(/^default +shard 1 /);
});
