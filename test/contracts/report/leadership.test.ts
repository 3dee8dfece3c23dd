/** The REPL's prompt and the library show the result of `summarize`, as `status` does. The dashboard keeps a model of its own. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ObservedNode } from '../../../src/cluster/local/state/observed-node.js';
import { summarize } from '../../../src/cluster/local/state/status.js';
import { emptyState } from '../../../src/ui/dashboard/model/cluster-state.js';
import { observe } from '../../../src/ui/dashboard/model/observe.js';
import { toJson } from '../../../src/ui/dashboard/plain/status-line.js';
import { observed, RECORD, SHARD } from '../../cluster/local/state/observed-shards.js';
import { membership, report, reported } from '../../ui/dashboard/cluster.js';

const IDS = RECORD.members.map(({ id }) => id);
const REFUSING = { report: null, savedFaults: ['clients cannot connect'] };
const HIDDEN = { report: null, isHidden: true };
const CRASHED = { report: null, process: 'crashed' } as const;

/** Says how a node differs from that of a healthy cluster, which n1 leads in term 2. */
interface Change {
  readonly claim?: object;
  readonly silence?: Partial<ObservedNode> | null;
}

/** Returns the figures of `status`, after checking that the dashboard shows the same. */
function agreedFigures(changes: readonly Change[], cut: readonly [string, string][] = []): object {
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

test('nobody leads beside a candidate of a higher term', () => {
  const claim = { role: 'candidate', term: 3, leader: null };
  expect(agreedFigures([{}, { claim }])).toEqual({
    leader: null,
    quorum: true,
    shard: { leader: null, quorum: true },
  });
});

test('a node that refuses clients can lead, and counts towards the quorum', () => {
  const changes = [REFUSING, CRASHED, CRASHED, null, null, REFUSING].map((silence) => ({ silence }));
  expect(agreedFigures(changes)).toEqual({
    leader: 'n1',
    quorum: true,
    shard: { leader: 'n6', quorum: true },
  });
});

test('a leader proves the quorum if members cannot be asked', () => {
  const changes = [HIDDEN, null, HIDDEN, HIDDEN, HIDDEN, HIDDEN].map((silence) => ({ silence }));
  expect(agreedFigures(changes)).toMatchObject({ leader: 'n1', quorum: true });
});

test('status and the dashboard agree on leader, term and quorum, whatever the nodes report', () => {
  const id = fc.constantFrom(...IDS);
  const claim = fc.record(
    {
      role: fc.constantFrom('leader', 'follower', 'candidate'),
      term: fc.integer({ min: 1, max: 3 }),
      leader: fc.option(id),
      recovering: fc.constantFrom(null, null, 'it lost its disk'),
      isRecovering: fc.constantFrom(false, false, true),
      votersOutgoing: fc.subarray(IDS),
    },
    { requiredKeys: [] },
  );
  const silence = fc.oneof(
    fc.constant(null),
    fc.constantFrom(null, REFUSING, CRASHED, HIDDEN, { report: null }),
  );
  const changes = fc.tuple(...IDS.map(() => fc.record({ claim, silence })));
  fc.assert(
    fc.property(changes, fc.array(fc.tuple(id, id)), (drawn, cut) => void agreedFigures(drawn, cut)),
    { seed: 1, numRuns: 100 },
  );
});
