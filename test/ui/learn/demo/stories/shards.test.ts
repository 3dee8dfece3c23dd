import { expect, test, vi } from 'vitest';
import { movesBetween } from '../../../../../src/contracts/shards/moves.js';
import { keyInShard } from '../../../../../src/contracts/shards/slots.js';
import { SHARD_STORY } from '../../../../../src/ui/learn/demo/stories/shards.js';
import { membership } from '../../../dashboard/cluster.js';
import { Desk } from '../../../dashboard/hand-fed-source.js';
import { placed, type ShardedScene, shardedReports } from '../../../dashboard/sharded-cluster.js';
import { Visit } from '../visit.js';

test('the tour follows a write, a failover and a move', async () => {
  const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
  const textAt = async (changes: Partial<ShardedScene>): Promise<string> => {
    visit.desk.source.feed({
      type: 'membership',
      timeMs: visit.nowMs,
      membership: { ...membership(changes.nodes ?? 5), shards: 8 },
    });
    const line = await visit.see(...shardedReports({ nodes: 5, shards: 8, ...changes }));
    return `${visit.text}\n: ${line}`;
  };
  const [leader = '', heir] = placed(5, 8)[0] ?? [];
  const spared = placed(5, 8).filter(([first]) => first !== leader).length;
  expect(await textAt({ change: () => ({ role: 'follower' }) })).toMatch(/^1 of 9: 8 shards on 5 nodes/);
  expect(await textAt({})).toMatch(/^2 of 9: .*: put user:1022 kim$/s);
  expect(await textAt({ change: () => ({ commitIndex: 11 }) })).toMatch(/^2 of 9/);
  expect(await textAt({ change: () => ({ dataBytes: 40 }) })).toContain(`: kill ${leader}`);
  expect(await textAt({ crashed: [leader] })).toContain(`Shards that still serve: ${spared}/8`);
  const change: ShardedScene['change'] = (shard, node) => ({
    commitIndex: 12,
    ...(shard === 0 && node === heir && { role: 'leader' }),
  });
  expect(await textAt({ crashed: [leader], change })).toContain(`${heir} took over shard 0`);
  expect(visit.ran('read')).toBe(`start ${leader}`);
  expect(await textAt({})).toContain(': node add');
  expect(await textAt({ nodes: 6, actual: placed(5, 8) })).toMatch(/^8 of 9/);
  // The new node was taken back, and is added again.
  expect(await textAt({})).toContain(': node add');
  expect(await textAt({ nodes: 6, actual: placed(5, 8) })).toMatch(/^8 of 9/);
  const last = await textAt({ nodes: 6, placementVersion: 2, change: () => ({ placementVersion: 2 }) });
  const [, moved, byModulo] =
    /^9 of 9: (\d) of 24 replicas moved\. Hash mod N would have moved (\d+)\./.exec(last) ?? [];
  expect(Number(moved)).toBe(movesBetween(placed(5, 8), placed(6, 8)).length);
  expect(Number(byModulo)).toBeGreaterThan(Number(moved));
});

test('the tour begins once the leaders are spread, or have had their time for that', async () => {
  const crowded = placed(5, 8).map((nodes) => nodes.toSorted());
  for (const end of ['spread', 'overdue']) {
    const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
    await visit.see(...shardedReports({ nodes: 5, shards: 8, actual: crowded }));
    visit.nowMs += 25_000;
    expect(await visit.see()).toBeNull();
    expect(visit.text).toMatch(/^1 of 9: 8 shards.*leaders spread evenly\. [0-7] of 8 shards are done/s);
    if (end === 'overdue') visit.nowMs += 5000;
    const reports = end === 'spread' ? shardedReports({ nodes: 5, shards: 8 }) : [];
    expect(await visit.see(...reports)).toBe('put user:1022 kim');
  }
});

test('the handovers after a move are no setback', async () => {
  const story = { ...SHARD_STORY, start: { ...SHARD_STORY.start, step: 'move', holders: 5 } };
  const visit = new Visit(story, new Desk({ nodes: 6, shards: 8 }));
  await visit.see(...shardedReports({ nodes: 6, shards: 8, actual: placed(5, 8) }));
  visit.nowMs += 15_000;
  await visit.see(
    ...shardedReports({ nodes: 6, shards: 8, actual: placed(6, 8).map((nodes) => nodes.toSorted()) }),
  );
  visit.nowMs += 25_000;
  await visit.see();
  expect(visit.text).toMatch(/^8 of 9: The replicas have moved\. Wait while.*pauses for an election/s);
});

test('Enter opens no shard while a command runs out of sight', async () => {
  const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
  const { commandLine, controller } = visit.desk;
  await visit.see(...shardedReports({ nodes: 5, shards: 8 }));
  await expect.poll(() => controller.commands?.isEmpty).toBe(true);
  const run = vi.spyOn(commandLine, 'run').mockImplementation(() => new Promise(() => undefined));
  void controller.commands?.enter('node add');
  await expect.poll(() => run.mock.calls.length).toBe(1);
  controller.commands?.stepAside();
  const before = controller.current();
  visit.press('return');
  expect(controller.current()).toEqual(before);
});

/** The visit is one restart before the step that speaks of the ring, with an open prompt. */
async function beforeTheRing(): Promise<Visit> {
  const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
  const [leader = '', heir] = placed(5, 8)[0] ?? [];
  await visit.see(...shardedReports({ nodes: 5, shards: 8 }));
  const change: ShardedScene['change'] = (shard, node) =>
    shard === 0 && node === heir ? { role: 'leader', term: 3 } : {};
  await visit.see(...shardedReports({ nodes: 5, shards: 8, crashed: [leader], change }));
  visit.ran('read');
  visit.desk.controller.openPrompt();
  return visit;
}

test('the ring appears with the sentences about it, once, and the prompt makes room', async () => {
  const visit = await beforeTheRing();
  const { controller } = visit.desk;
  expect(controller.current().view).toBe('overview');
  await visit.see(...shardedReports({ nodes: 5, shards: 8 }));
  expect(controller.current()).toMatchObject({ view: 'ring', key: 'user:1022', shard: 0 });
  expect(controller.commands?.current().isOpen).toBe(false);
  controller.show('timeline');
  await visit.see();
  expect(controller.current().view).toBe('timeline');
});

test('the prompt stays open while the viewer types', async () => {
  const visit = await beforeTheRing();
  visit.press('g', 'e');
  await visit.see(...shardedReports({ nodes: 5, shards: 8 }));
  expect(visit.desk.controller.commands?.current()).toMatchObject({ isOpen: true, line: { text: 'ge' } });
});

test('a prompt that has made room opens again if its command fails', async () => {
  const failure = { leaves: false, ok: false };
  let fail = (): void => undefined;
  const { commandLine, controller } = new Desk();
  const { commands } = controller;
  await expect.poll(() => commands?.isEmpty).toBe(true);
  const run = vi.spyOn(commandLine, 'run').mockImplementation(
    () =>
      new Promise((resolve) => {
        fail = () => resolve(failure);
      }),
  );
  const answered = commands?.enter('node add');
  await expect.poll(() => run.mock.calls.length).toBe(1);
  commands?.stepAside();
  expect(commands?.current().isOpen).toBe(false);
  fail();
  await answered;
  expect(commands?.current().isOpen).toBe(true);
});

test("the node to kill leads the shard of the viewer's own key", async () => {
  const visit = new Visit(SHARD_STORY, new Desk({ nodes: 5, shards: 8 }));
  const leaders = placed(5, 8).map(([first]) => first);
  const shard = leaders.findIndex((leader) => leader !== leaders[0]);
  await visit.see(...shardedReports({ nodes: 5, shards: 8 }));
  visit.ran('write', keyInShard(shard, 8, 'own:'));
  expect(await visit.see()).toBe(`kill ${leaders[shard]}`);
});
