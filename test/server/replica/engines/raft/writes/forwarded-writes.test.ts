import { expect, it } from 'vitest';
import { StepFeed } from '../../../../../../src/server/replica/contract/step-feed.js';
import { ForwardedWrites } from '../../../../../../src/server/replica/engines/raft/writes/forwarded-writes.js';
import { ReceiptProtocol } from '../../../../../../src/server/replica/engines/raft/writes/receipt-protocol.js';
import { batchOf } from './batches.js';

const batch = batchOf();

/** A run of a node that has drawn this random number, and the number in the message with its first write. */
function forwardOne(random: number): { forwarded: ForwardedWrites; requestId: number } {
  let requestId = Number.NaN;
  const forwarded = new ForwardedWrites({
    host: {
      nowMs: () => 0,
      random: () => random,
      steps: new StepFeed('n2', () => 0),
    },
    requestMs: 3_000,
    electionMs: 300,
    send: (_to, message) => {
      requestId = message.requestId;
      return true;
    },
  });
  forwarded.send(batch, new ReceiptProtocol(forwarded, () => {}), { leader: 'n1', term: 1, commitIndex: 0 });
  return { forwarded, requestId };
}

it('ignores an answer to a write from an earlier run of the node', () => {
  const late = forwardOne(0.25).requestId;
  const { forwarded, requestId } = forwardOne(0.75);
  expect(forwarded.take('n1', late, 1, false)).toBeNull();
  expect(forwarded.take('n1', requestId, 1, false)).toBe(batch);
});

it('keeps its numbers within the range that can be sent to the leader', () => {
  expect(Number.isSafeInteger(forwardOne(1 - 2 ** -53).requestId + 2 ** 50)).toBe(true);
});
