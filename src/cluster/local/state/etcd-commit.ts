/**
 * Reads the commit index of a member of etcd from its write-ahead log, since a member that starts without a majority answers no
 * request. A file of that log consists of frames: 8 bytes with the length and the padding, then a record as a protocol buffer.
 */
import { join } from 'node:path';
import { codecOf } from '../../../contracts/etcd/codec.js';
import type { LogPosition } from '../../../server/wal/log/log-checks.js';
import type { Home } from '../registry/home.js';

const FRAME_HEADER_BYTES = 8;
const HARD_STATE_RECORD = 3;
const RECORD = codecOf('Record');
const HARD_STATE = codecOf('HardState');

/** With the member's current term; null if it has saved none. Every file repeats the state, so the newest one is enough. */
export function readEtcdCommit(home: Home, etcdFolder: string): LogPosition | null {
  const folder = join(etcdFolder, 'member', 'wal');
  const newest = home.machine
    .listFolder(folder)
    .filter((name) => name.endsWith('.wal'))
    .sort()
    .at(-1);
  if (newest === undefined) return null;
  const file = home.machine.readBytes(join(folder, newest)) ?? Buffer.alloc(0);
  let commit: LogPosition | null = null;
  for (let at = 0; at + FRAME_HEADER_BYTES <= file.length;) {
    const [length, padding] = [file.readUInt32LE(at), file.readUInt8(at + 7) & 7];
    if (length === 0) break;
    at += FRAME_HEADER_BYTES;
    const saved = commitIn(file.subarray(at, at + length));
    at += length + padding;
    // A torn record may end in zeros.
    if (saved !== null && (commit === null || saved.index >= commit.index)) commit = saved;
  }
  return commit;
}

/** Null for a record of another type, and for one that a crash has cut short. */
function commitIn(record: Buffer): LogPosition | null {
  try {
    const { data, type } = RECORD.decode(record);
    if (type !== HARD_STATE_RECORD) return null;
    const { commit, term } = HARD_STATE.decode(Buffer.from(data, 'latin1'));
    return { index: commit, term };
  } catch {
    return null;
  }
}
