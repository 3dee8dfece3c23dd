/** Empties databases: all at once if etcd allows it, or else one after the other. */

import { METHODS, type TransactionAnswer } from '../../../contracts/etcd/messages.js';
import { type CallFailure, isTooLong } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { NameRange } from '../keys/key-names.js';
import type { WriteBarrier } from './write-barrier.js';

/** etcd takes seconds to delete hundreds of thousands of keys, and does nothing else meanwhile. */
const OPTIONS = { timeoutMs: 60_000 };
const PARTLY_DONE: CallFailure = { type: 'unknown', text: 'only some databases were emptied' };

export function deleteRanges(
  client: EtcdClient,
  barrier: WriteBarrier,
  ranges: readonly NameRange[],
  done: () => void,
  failed: (failure: CallFailure) => void,
): void {
  const deleteFrom = (position: number): void => {
    const range = ranges[position];
    const stop = (failure: CallFailure): void => failed(position === 0 ? failure : PARTLY_DONE);
    if (range === undefined) done();
    else client.call(METHODS.deleteRange, range, OPTIONS, () => deleteFrom(position + 1), stop);
  };
  const success = ranges.map((deleteRange) => ({ deleteRange }));
  const answered = ({ succeeded }: TransactionAnswer): void =>
    succeeded ? done() : deleteRanges(client, barrier, ranges, done, failed);
  client.call(METHODS.transaction, barrier.guard({ success }), OPTIONS, answered, (failure) => {
    // Above its quota, etcd may refuse every transaction, but never a plain deletion.
    if (isTooLong(failure) || (failure.type === 'refused' && failure.isFull)) deleteFrom(0);
    else failed(failure);
  });
}
