import { expect, it } from 'vitest';
import { ForwardedWrites } from '../../../../../src/server/replica/raft/writes/forwarded-writes.js';
import type { RoutedWrite } from '../../../../../src/server/replica/raft/writes/waiting-writes.js';

const write: RoutedWrite = {
  payload: new Uint8Array(0),
  answer: () => {},
  onlyInTerm: null,
  startedMs: 0,
  arrival: 1,
  origin: null,
};

const destination = { leader: 'n1', term: 1, afterIndex: 0 };

it('ignores an answer to a write from an earlier run of the node', () => {
  const before = new ForwardedWrites(3_000, { random: () => 0.25 });
  const late = before.add({ ...destination, write });
  const after = new ForwardedWrites(3_000, { random: () => 0.75 });
  const own = after.add({ ...destination, write });
  expect(after.take('n1', late)).toBeNull();
  expect(after.take('n1', own)).toBe(write);
});

it('keeps its numbers within the range that can be sent to the leader', () => {
  const last = new ForwardedWrites(3_000, { random: () => 1 - 2 ** -53 }).add({ ...destination, write });
  expect(Number.isSafeInteger(last + 2 ** 50)).toBe(true);
});
