/** Batches of writes for tests. */
import type { Reply } from '../../../../../../src/base/resp/reply.js';
import {
  BatchWriter,
  type WriteBatch,
} from '../../../../../../src/server/replica/engines/raft/writes/write-batch.js';

/** A batch of `count` writes of `bytes` each, which all get the same answer function. */
export function batchOf({
  answer = (_reply: Reply, _number: number): unknown => undefined,
  bytes = 1,
  count = 1,
  first = 1,
  startedMs = 0,
} = {}): WriteBatch {
  const run = Buffer.alloc(count * (4 + bytes));
  for (let at = 0; at < count; at += 1) run.writeUInt32LE(bytes, at * (4 + bytes));
  return writer.copy(run, count, first, {
    answer: (number, reply) => void answer(reply, number),
    onlyInTerm: null,
    startedMs,
    origin: null,
    isWanted: undefined,
  });
}

const writer = new BatchWriter();
