/**
 * Reads the commit index of a member of etcd from its write-ahead log, since a member that starts without a majority answers no
 * request. A file of that log consists of frames: 8 bytes with the length and the padding, then a record as a protocol buffer.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogPosition } from '../../../server/wal/log/log-checks.js';
import { listFolder } from '../registry/presence.js';

const FRAME_HEADER_BYTES = 8;
const HARD_STATE_RECORD = 3;
const VARINT = 0;

/** With the member's current term; null if it has saved none. Every file repeats the state, so the newest one is enough. */
export function readEtcdCommit(etcdFolder: string): LogPosition | null {
  const folder = join(etcdFolder, 'member', 'wal');
  const newest = listFolder(folder)
    .filter((name) => name.endsWith('.wal'))
    .sort()
    .at(-1);
  if (newest === undefined) return null;
  const file = readFileSync(join(folder, newest));
  let commit: LogPosition | null = null;
  for (let at = 0; at + FRAME_HEADER_BYTES <= file.length; ) {
    const [length, padding] = [file.readUInt32LE(at), file.readUInt8(at + 7) & 7];
    if (length === 0) break;
    at += FRAME_HEADER_BYTES;
    const [, type, , data] = fieldsOf(file.subarray(at, at + length));
    at += length + padding;
    if (type !== HARD_STATE_RECORD || typeof data !== 'object') continue;
    const [, term, , index] = fieldsOf(data);
    if (typeof term === 'number' && typeof index === 'number') commit = { index, term };
  }
  return commit;
}

/** By their numbers. These messages hold only integers and bytes. */
function fieldsOf(message: Buffer): readonly (number | Buffer | undefined)[] {
  const fields: (number | Buffer)[] = [];
  let at = 0;
  const varint = (): number => {
    for (let value = 0, weight = 1; ; weight *= 128) {
      const byte = message[at++] ?? 0;
      value += (byte % 128) * weight;
      if (byte < 128) return value;
    }
  };
  while (at < message.length) {
    const [tag, value] = [varint(), varint()];
    fields[tag >> 3] = tag % 8 === VARINT ? value : message.subarray(at, at + value);
    if (tag % 8 !== VARINT) at += value;
  }
  return fields;
}
