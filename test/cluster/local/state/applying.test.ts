/** How `status` and waits treat a node that has committed entries left to apply. */

import { expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/system/poll.js';
import { CatchUpGoal } from '../../../../src/cluster/local/state/catch-up-goal.js';
import { NodeProgress } from '../../../../src/cluster/local/state/node-progress.js';
import type { ObservedNode } from '../../../../src/cluster/local/state/observed-node.js';
import { summarize } from '../../../../src/cluster/local/state/status.js';
import type { RaftStatus } from '../../../../src/contracts/report/raft-report.js';
import { formatStatus } from '../../../../src/ui/cli/clusters/status-text.js';
import { virtualTimeouts } from '../../../base/progress/virtual-timeouts.js';
import { type Desk, deskAfter } from '../memory/desk.js';
import { observed, RECORD } from './observed-shards.js';

it('status names the node that is applying the log of a shard, and no other', () => {
  const nodes = observed({ replica: (id) => ({ commitIndex: 1000, lastApplied: id === 'n4' ? 100 : 1000 }) });
  const status = summarize(RECORD, nodes);
  const left = status.nodes.flatMap(({ applying, id }) =>
    applying ? [[id, applying.committed - applying.applied]] : [],
  );
  expect(left).toEqual([['n4', 900]]);
  expect(formatStatus(status, (_, text) => text)).toMatch(/n4 is applying its log \(entry \d+ of \d+\)/);
});

it('a wait does not call a leader missing while its newest entries are not committed', () => {
  const nodes = observed().map((node) => ({
    ...node,
    report: { ...node.report!, commitIndex: 5 },
  }));
  const goal = new CatchUpGoal();
  goal.update(nodes);
  expect(goal.lackOf(nodes[1]!.report)).toBe('the leader n1 has not committed its newest entries yet');
});

/** The second in which a wait of three seconds gives up. */
function secondsWaited(nodesAt: (second: number) => readonly ObservedNode[]): number {
  let second = 0;
  const deadline = new Deadline(3000, virtualTimeouts(() => 1000 * second).timeouts);
  const progress = new NodeProgress();
  for (; second < 100 && !deadline.isOver; second += 1) progress.extend(deadline, nodesAt(second));
  return second;
}

it('a wait continues while a log is applied, but not for entries that came later', () => {
  const at = (lastApplied: number, lastLogIndex: number): readonly ObservedNode[] =>
    observed({ replica: () => ({ lastApplied, lastLogIndex }) });
  expect(secondsWaited(() => at(5, 1000))).toBe(3);
  expect(secondsWaited((second) => at(Math.min(second, 30), 1000))).toBe(33);
  expect(secondsWaited((second) => at(second, second + 1))).toBe(3);
});

it('a wait continues while a node that does not answer yet makes progress', () => {
  const atMs = Date.now() + 60_000;
  expect(
    secondsWaited((second) =>
      observed({}).map((node) => ({ ...node, report: null, progressedAtMs: atMs + Math.min(second, 30) })),
    ),
  ).toBe(33);
});

/** From its next start on, the node has all entries but has applied none, until a virtual second has passed. */
function appliesSlowly(desk: Desk, id: string): () => boolean {
  let isDone = false;
  desk.behave({
    [id]: (node) => {
      const answer = node.answer.bind(node);
      node.answer = (words, reply) => {
        const status = node.replica!.engine.status() as RaftStatus;
        const { sharding } = status;
        const held = sharding?.held.map((each) => ({ ...each, lastApplied: 0 })) ?? [];
        node.reported = isDone ? {} : sharding ? { sharding: { ...sharding, held } } : { lastApplied: 1 };
        answer(words, reply);
      };
      node.after(1000, () => {
        isDone = true;
      });
    },
  });
  return () => isDone;
}

it.each([
  ['up --nodes 1', 'node add --learner'],
  ['up --nodes 1', 'node replace n1'],
])('after %s, %s waits until the new node has applied the log', async (up, command) => {
  const desk = await deskAfter(up);
  const isDone = appliesSlowly(desk, 'n2');
  await desk.output(command);
  expect(isDone()).toBe(true);
});

it('a rebuild waits until the node has applied the log', async () => {
  const desk = await deskAfter('up', 'node stop n3');
  await desk.ask('n1', 'SET', 'k', 'v');
  const isDone = appliesSlowly(desk, 'n3');
  await desk.output('node rebuild n3 --yes');
  expect(isDone()).toBe(true);
});

it('a node counts for its shard only once it has applied the log', async () => {
  const desk = await deskAfter('up --nodes 2 --shards 2 --replicas 2');
  const isDone = appliesSlowly(desk, 'n2');
  await desk.clusters.open('default').control!.act('restart', 'n2', { timeoutMs: 10_000 });
  expect(isDone()).toBe(true);
});
