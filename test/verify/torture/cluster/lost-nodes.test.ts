/** A process may only end while a fault has ended it. */

import { expect, it } from 'vitest';
import type { ClusterStatus, NodeProcessState } from '../../../../src/cluster/api/status.js';
import type { FaultPeriod } from '../../../../src/cluster/schedule/schedule.js';
import { LostNodes } from '../../../../src/verify/torture/cluster/lost-nodes.js';

function lostNodes(seen: Readonly<Record<number, NodeProcessState>>, takesMs = 0): LostNodes {
  const lost = new LostNodes();
  for (const [atMs, process] of Object.entries(seen)) {
    lost.see(
      { nodes: [{ id: 'n1', process }] } as unknown as ClusterStatus,
      Number(atMs),
      Number(atMs) + takesMs,
    );
  }
  return lost;
}

const kill: FaultPeriod = { text: 'kill leader', nodes: ['n1'], fromMs: 5000, untilMs: 8000 };

it('expects a node to be down while it is killed', () => {
  // The first time is before the fault was recorded: on a busy machine, that takes a while.
  expect(lostNodes({ 4500: 'crashed', 7000: 'crashed', 8500: 'running' }).judge([kill])).toEqual([]);
});

it('expects that too in a slow status that was requested long before the fault', () => {
  expect(lostNodes({ 500: 'crashed' }, 5000).judge([kill])).toEqual([]);
  expect(lostNodes({ 500: 'crashed' }, 1000).judge([kill])).toHaveLength(1);
});

it('finds a node that is down after the fault, or under one that ends no process', () => {
  const message = 'The process of n1 ended after 9.0 s, although no fault had ended it.';
  const finding = { type: 'node lost', node: 'n1', message };
  const lost = lostNodes({ 7000: 'running', 9000: 'crashed', 9250: 'crashed' });
  expect(lost.judge([kill])).toEqual([finding]);
  expect(lost.judge([{ ...kill, text: 'isolate n1', untilMs: 10_000 }])).toEqual([finding]);
  expect(lost.judge([{ ...kill, nodes: ['n2'], untilMs: 10_000 }])).toEqual([finding]);
});

it('leaves a node that did not start at the end of its fault to the recovery', () => {
  const lost = lostNodes({ 7000: 'crashed', 9000: 'crashed' });
  lost.awaitRecovery(kill);
  expect(lost.judge([kill])).toEqual([]);
});
