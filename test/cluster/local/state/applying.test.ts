/** What `status` says of a node that has committed entries left to apply. */
import { expect, it } from 'vitest';
import { summarize } from '../../../../src/cluster/local/state/status.js';
import { formatStatus } from '../../../../src/ui/cli/clusters/status-text.js';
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
