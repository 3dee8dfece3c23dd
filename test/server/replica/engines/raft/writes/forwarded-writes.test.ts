import { expect, it } from 'vitest';
import { ForwardedWrites } from '../../../../../../src/server/replica/engines/raft/writes/forwarded-writes.js';
import { batchOf } from './batches.js';

const batch = batchOf();

const destination = { leader: 'n1', term: 1, afterIndex: 0, hasIds: true };

it('ignores an answer to a write from an earlier run of the node', () => {
  const before = new ForwardedWrites(3_000, { random: () => 0.25 });
  const late = before.add({ ...destination, batch }).requestId;
  const after = new ForwardedWrites(3_000, { random: () => 0.75 });
  const own = after.add({ ...destination, batch }).requestId;
  expect(after.take('n1', late, 1)).toBeNull();
  expect(after.take('n1', own, 1)).toBe(batch);
});

it('keeps its numbers within the range that can be sent to the leader', () => {
  const last = new ForwardedWrites(3_000, { random: () => 1 - 2 ** -53 }).add({
    ...destination,
    batch,
  }).requestId;
  expect(Number.isSafeInteger(last + 2 ** 50)).toBe(true);
});
