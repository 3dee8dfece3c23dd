/** Reads the keys of a running cluster that belong to a move. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { type ArchivedKey, readRecords } from '../../../contracts/archive/record.js';
import type { Keys } from '../../api/keys.js';
import { copyKeys } from '../backup/copied-keys.js';

/** `read`: keys so far, and roughly how many there are. */
export type OnRead = (read: number, about: number) => void;

/** Part by part, without keys that have expired or do not start with `prefix`. */
export async function* readLiveKeys(
  keys: Keys,
  prefix: BinaryString,
  onRead: OnRead,
): AsyncGenerator<readonly ArchivedKey[], void> {
  const { pieces, report } = await copyKeys(keys);
  let read = 0;
  for await (const { bytes, keyCount } of pieces) {
    const nowMs = Date.now();
    yield readRecords(bytes).filter(
      ({ expiresAtMs, key }) => key.startsWith(prefix) && (expiresAtMs === null || expiresAtMs > nowMs),
    );
    read += keyCount;
    onRead(read, Math.max(read, report.keyCount));
  }
}
