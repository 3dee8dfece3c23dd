/** Traces in a cluster whose groups use the same log indexes and rounds. */
import { expect, test } from 'vitest';
import { isUnfinished } from '../../../../src/contracts/trace/command/unfinished.js';
import { recorded, traceOf } from './recorded.js';

test.each(['raft-put', 'raft-put-forwarded', 'raft-get-follower'])(
  '%s shows the steps of its shard, and only the nodes that took part',
  (name) => {
    const plain = recorded(name);
    const own = plain.steps.map((step) =>
      step.type === 'requestReceived' || step.type === 'replySent' ? step : { ...step, shard: 3 },
    );
    // Another shard and the metadata group do the same for other clients.
    const others = plain.steps.filter((step) => !('origin' in step || 'origins' in step));
    const steps = [...own, ...others, ...others.map((step) => ({ ...step, shard: 0 }))];
    const trace = traceOf({ ...plain, steps, nodes: [...plain.nodes, { id: 'n4', presence: 'followed' }] });
    const expected = traceOf(plain).items.map((item) =>
      item.type === 'message' && [item.from, item.to].includes('client') ? item : { ...item, shard: 3 },
    );
    expect(trace.items).toEqual(expected);
    expect(trace.nodes).toEqual(plain.nodes);
    expect(isUnfinished(trace)).toBe(false);
    const early = trace.items.filter((item) => item.type === 'message' || item.kind !== 'applied');
    expect(isUnfinished({ ...trace, items: early })).toBe(name.includes('put'));
  },
);
