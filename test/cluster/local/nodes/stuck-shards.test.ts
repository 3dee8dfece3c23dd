/** A command that holds the cluster's lock does not wait for nodes that only another command could bring back. */
import { describe, expect, it } from 'vitest';
import type { NodeProcessState } from '../../../../src/cluster/api/status.js';
import { isBlocked, isStopped } from '../../../../src/cluster/local/nodes/stuck-shards.js';
import type { ObservedNode } from '../../../../src/cluster/local/state/observed-node.js';
import type { ShardState } from '../../../../src/contracts/report/shard-state.js';

const REPLICAS = ['n1', 'n2', 'n3'];

/** Only n1 answers. */
function nodesWith(...processes: NodeProcessState[]) {
  return processes.map((process, place) => ({
    member: { id: `n${place + 1}` },
    process,
    report: place === 0 ? {} : null,
  })) as ObservedNode[];
}

function shardWith(fields: Partial<ShardState>) {
  const reports = new Map([['n1', {}]]);
  return { replicas: REPLICAS, planned: REPLICAS, electorates: [REPLICAS], reports, ...fields } as ShardState;
}

describe.each([
  ['crashed', true],
  ['stopped', true],
  ['paused', true],
  ['running', false],
] as const)('with a silent node that is %s, waiting is in vain: %s', (process, isInVain) => {
  it('for a majority', () => {
    expect(isStopped(shardWith({ quorum: false }), nodesWith('running', 'crashed', process))).toBe(isInVain);
  });

  it('for a shard of which nothing is known', () => {
    const shard = shardWith({ quorum: false, reports: new Map() });
    expect(isStopped(shard, nodesWith('running', 'crashed', process))).toBe(isInVain);
  });

  it('for a move to it', () => {
    const shard = shardWith({ quorum: true, planned: ['n1', 'n2', 'n4'] });
    expect(isBlocked(shard, nodesWith('running', 'running', 'running', process))).toBe(isInVain);
  });
});
