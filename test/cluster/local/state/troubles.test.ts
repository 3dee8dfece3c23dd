/** What the manager makes of nodes that stall, are paused or isolated, or are not its own. */

import { expect, onTestFinished, test, vi } from 'vitest';
import {
  bestSuccessor,
  randomSuccessor,
  requireAbleToLead,
} from '../../../../src/cluster/local/state/best-successor.js';
import { lookForLeader } from '../../../../src/ui/repl/prompt/leader-watch.js';
import { isolate } from '../memory/behaviours.js';
import { Desk, deskAfter } from '../memory/desk.js';

test('a leader that stalls for a second is not taken for dead, but one that hangs is', async () => {
  const desk = await deskAfter('up --nodes 1');
  const node = desk.node('n1');
  const answer = node.answer.bind(node);
  const stall = () =>
    vi
      .spyOn(node, 'answer')
      .mockImplementationOnce((words, reply) => node.after(1200, () => answer(words, reply)));
  stall();
  expect(await lookForLeader(desk.clusters, 'default')).toMatchObject({ leader: 'n1', quorum: true });
  stall();
  expect(await desk.findings()).toEqual([]);
  node.answer = () => undefined;
  expect((await desk.json('status')).nodes).toMatchObject([{ process: 'running', reachable: false }]);
});

test('a node that is paused during a query is not waited for', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.node('n1').answer = () => desk.node('n1').signal('SIGSTOP');
  const { nodes } = await desk.clusters.open('default').describe(60_000);
  expect(nodes).toMatchObject([{ process: 'paused', reachable: false }]);
  expect(desk.system.queue.nowMs).toBeLessThan(2000);
});

test('an answer from another cluster on the same port does not count', async () => {
  const desk = await deskAfter('up --nodes 1');
  desk.node('n1').reported = { clusterId: 'foreign' };
  expect(await desk.json('status')).toMatchObject({
    leader: null,
    term: null,
    quorum: false,
    nodes: [{ reachable: false }],
  });
});

test('a random node to query is one that runs, if any does', async () => {
  const desk = await deskAfter('up', 'node kill n1,n3');
  const query = () => desk.clusters.open('default').resolve(['random'], 100);
  for (let time = 1; time <= 20; time += 1) expect(await query()).toEqual(['n2']);
  await desk.output('node kill n2');
  expect(await query()).toHaveLength(1);
});

test('up does not resume a paused majority, and its error and that of wait say how to', async () => {
  const desk = await deskAfter('up', 'node pause n1,n2');
  expect((await desk.fails('up', 'NO_QUORUM')).hint).toBe('Run: conclave node resume n1,n2');
  expect((await desk.fails('wait --for healthy --timeout 50ms', 'TIMEOUT')).hint).toContain(
    'node resume n1,n2',
  );
});

test('isolated nodes are no quorum, and have no leader', async () => {
  const desk = await deskAfter('up');
  for (const id of ['n1', 'n2']) isolate(desk.node(id));
  expect((await desk.json('status')).quorum).toBe(false);
  expect((await desk.fails('up', 'NO_QUORUM')).hint).toBe('Run: conclave fault heal n1,n2');
  await desk.fails('wait --for leader --timeout 50ms', 'TIMEOUT');
});

test('up fails at once if a shard has lost its majority, and leaves the other nodes running', async () => {
  const desk = new Desk();
  const { shards } = await desk.json('up --shards 2 --replicas 1');
  const { id, leader } = shards.find((shard) => shard.leader !== 'n1')!;
  expect(await desk.outcomes(`node pause leader:${id}`)).toBe(`${leader} paused`);
  const resume = `conclave node resume ${leader}`;
  for (const line of ['up', 'node add', `node remove ${leader}`]) {
    const { hint, tookMs } = await desk.fails(line, 'NO_QUORUM');
    expect([hint, tookMs < 500]).toEqual([`Run: ${resume}`, true]);
  }
  expect(await desk.findings()).toMatchObject([
    { kind: 'paused node' },
    { kind: 'no quorum', command: resume },
  ]);
  expect(desk.running()).toEqual(['n1', 'n2', 'n3']);
});

test('a node with another password than the record is reported, and a restart helps', async () => {
  const desk = await deskAfter('up --nodes 1');
  Object.assign(desk.node('n1').configuration, { password: 'former' });
  expect(await desk.output('status')).toMatch(/n1 +wrong password/);
  expect(await desk.findings()).toContainEqual(
    expect.objectContaining({ kind: 'wrong password', command: 'conclave node restart n1' }),
  );
  await desk.output('node restart n1', 'wait --for healthy');
});

test('the best successor of a leader has a vote and the longest log', async () => {
  const desk = await deskAfter('up');
  const best = () => bestSuccessor(desk.home, desk.record());
  desk.node('n2').isDeaf = true;
  await desk.ask('n1', 'SET', 'a', '1');
  expect(await best()).toBe('n3');
  desk.node('n2').isDeaf = false;
  await desk.output('node demote n2,n3');
  await expect(best()).rejects.toMatchObject({ code: 'NO_SUCCESSOR' });
  await expect(requireAbleToLead(desk.home, desk.record(), 'n2')).rejects.toMatchObject({ code: 'NO_VOTE' });
});

/** n2 has the whole log, and says that it has applied none of it. */
async function deskWithFollowerBehind(): Promise<Desk> {
  const desk = await deskAfter('up', 'wait --for converged');
  desk.node('n2').reported = { lastApplied: 0 };
  return desk;
}

test('neither the best nor a random successor is one that has yet to apply the log', async () => {
  const desk = await deskWithFollowerBehind();
  expect(await bestSuccessor(desk.home, desk.record())).toBe('n3');
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.99);
  onTestFinished(() => random.mockRestore());
  expect(await randomSuccessor(desk.home, desk.record())).toBe('n3');
});

test.each(['remove', 'demote', 'replace'])(
  'after node %s of the leader, a node leads that has applied the log',
  async (action) => {
    const desk = await deskWithFollowerBehind();
    await desk.output(`node ${action} n1`);
    expect((await desk.json('status')).leader).toBe('n3');
  },
);

test('nodes with the same log but different data have not converged', async () => {
  const desk = await deskAfter('up --nodes 2', 'wait --for converged');
  for (const id of ['n1', 'n2']) desk.node(id).reported = { digest: id };
  expect((await desk.type('wait --for converged --timeout 50ms')).code).toBe(1);
});
