/**
 * Writes that wait for a leader keep their order, time out one by one, and are limited in number and size.
 */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../../../src/base/resp/reply.js';
import { WaitingWrites } from '../../../../../../src/server/replica/engines/raft/writes/waiting-writes.js';
import { batchOf } from './batches.js';

const replies: string[] = [];

function write(arrival: number, bytes = 1, startedMs = 0) {
  return batchOf({
    first: arrival,
    bytes,
    startedMs,
    answer: (reply) => replies.push(`${arrival}: ${reply instanceof ErrorReply ? reply.message : ''}`),
  });
}

it('waiting writes leave in order of arrival', () => {
  const waiting = new WaitingWrites(1000);
  for (const arrival of [2, 3, 1]) waiting.add(write(arrival));
  expect(waiting.takeAll().map(({ first }) => first)).toEqual([1, 2, 3]);
  expect(waiting.isEmpty).toBe(true);
});

it('each waiting write has its own timeout', () => {
  replies.length = 0;
  const waiting = new WaitingWrites(1000);
  waiting.add(write(1));
  waiting.add(write(2, 1, 500));
  waiting.expire({ nowMs: () => 1000 });
  expect(replies).toEqual([expect.stringMatching(/^1: CLUSTERDOWN /)]);
  expect(waiting.takeAll().map(({ first }) => first)).toEqual([2]);
});

it.each([
  ['many', 100, 1],
  ['large', 65, 1024 - 4],
])('waiting writes are rejected if there are too %s of them, until they are sent', (_what, count, bytes) => {
  replies.length = 0;
  const waiting = new WaitingWrites(1000, 64 * 1024, 100);
  for (const _round of [1, 2]) {
    for (let number = 1; number <= count; number += 1) waiting.add(write(number, bytes));
    expect(replies).toEqual([]);
    expect(waiting.takeAll()).toHaveLength(count);
  }
  for (let number = 1; number <= count + 1; number += 1) waiting.add(write(number, bytes));
  expect(replies).toEqual([expect.stringMatching(/^\d+: TRYAGAIN /)]);
});
