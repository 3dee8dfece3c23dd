/** Gives the same reports to status and to the dashboard, and compares what they conclude. */
import { expect } from 'vitest';
import type { ObservedNode } from '../../../src/cluster/local/state/observed-node.js';
import { summarize } from '../../../src/cluster/local/state/status.js';
import { emptyState } from '../../../src/ui/dashboard/model/cluster-state.js';
import { observe } from '../../../src/ui/dashboard/model/observe.js';
import { toJson } from '../../../src/ui/dashboard/plain/status-line.js';
import { observed, RECORD, SHARD } from '../../cluster/local/state/observed-shards.js';
import { membership, report, reported } from '../../ui/dashboard/cluster.js';

export const IDS = RECORD.members.map(({ id }) => id);
export const REFUSING = { report: null, savedFaults: ['clients cannot connect'] };
export const HIDDEN = { report: null, isHidden: true };
export const CRASHED = { report: null, process: 'crashed' } as const;

/** Says how a node differs from that of a healthy cluster, which n1 leads in term 2. */
interface Change {
  readonly claim?: object;
  readonly silence?: Partial<ObservedNode> | null;
}

/** Returns the figures of `status`, after checking that the dashboard shows the same. */
export function agreedFigures(changes: readonly Change[], cut: readonly [string, string][] = []): object {
  const earlier = observed({ cut, replica: (id) => changes[IDS.indexOf(id)]?.claim ?? {} }).map(
    (node, place) =>
      ({ ...node, report: { ...report(), ...node.report, ...changes[place]?.claim } }) as ObservedNode,
  );
  const nodes = earlier.map((node, place) => ({ ...node, ...changes[place]?.silence }));
  const state = [...earlier, ...nodes]
    .map((node) => ({ ...node, ...reported(node.member.id, node.report, node.process) }))
    .reduce(observe, emptyState({ ...membership(IDS.length), shards: 16 }));
  const { leader, quorum, shards, term } = summarize(RECORD, nodes);
  const figures = {
    leader,
    quorum,
    shards: shards.map((shard) => ({ leader: shard.leader, quorum: shard.quorum })),
  };
  // If no node answers, the dashboard keeps the last term that it saw.
  expect(toJson(state)).toMatchObject({ ...figures, ...(term !== null && { term }) });
  return { leader, quorum, shard: figures.shards[SHARD] };
}
