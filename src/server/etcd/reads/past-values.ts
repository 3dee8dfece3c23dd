/** Reads the values that one key has had, from the history of etcd and without a watch. Each value names the revision that stored it. */
import { type KeyValue, METHODS, type RangeAnswer } from '../../../contracts/etcd/messages.js';
import type { CallFailure } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { STREAMED_BYTES_MAX } from '../client/open-channel.js';

/** Each takes a call of its own. */
const VALUES_MAX = 1000;

export interface PastValues {
  /** The revision of etcd at the first read. */
  readonly revision: number;
  /** Oldest first. */
  readonly values: readonly KeyValue[];
  /** False if earlier values were compacted, or were too many. */
  readonly isComplete: boolean;
}

/** The values since the key's creation that are newer than `after`, which may rise meanwhile. Null if a call has failed. */
export async function readPastValues(
  client: Pick<EtcdClient, 'ask'>,
  key: string,
  after: () => number,
  timeoutMs: number,
): Promise<PastValues | null> {
  const readAt = (revision: number): Promise<RangeAnswer | CallFailure> =>
    client.ask(METHODS.range, { key, revision }, { timeoutMs });
  let answer = await readAt(0);
  if ('type' in answer) return null;
  const revision = answer.header?.revision ?? 0;
  const values: KeyValue[] = [];
  const result = (isComplete: boolean): PastValues => ({ revision, values: values.reverse(), isComplete });
  for (let bytes = 0; values.length < VALUES_MAX && bytes < STREAMED_BYTES_MAX;) {
    const found: KeyValue | undefined = answer.keyValues[0];
    if (found === undefined || found.modRevision <= after()) return result(true);
    values.push(found);
    bytes += found.value.length;
    if (found.modRevision === found.createRevision || found.modRevision - 1 <= after()) return result(true);
    answer = await readAt(found.modRevision - 1);
    if ('type' in answer)
      return answer.type === 'notDone' && answer.reason === 'revision' ? result(false) : null;
  }
  return result(false);
}
