/**
 * The groups of a node share one write-ahead log. Each of its entries has the _parts_ that they appended in one turn.
 *
 * | offset | bytes | field                                                  |
 * |--------|-------|--------------------------------------------------------|
 * | 0      | 4     | length of the part, header included                    |
 * | 4      | 4     | group id                                               |
 * | 8      | 1     | action                                                 |
 * | 9      | 1     | flags: hard state, vote                                |
 * | 10     | 1     | length of the name voted for                           |
 * | 11     | 8     | current term, if there is a hard state                 |
 * |        |       | the name voted for                                     |
 * |        | 16    | index and term of the position, if the action has one  |
 * |        |       | the runs of the entries; in version 1, their records   |
 *
 * Parts have no checksum of their own, because whatever contains them has one.
 */
import { asBuffer } from '../../../base/bytes/as-buffer.js';
import { readInteger, writeInteger } from '../../../base/bytes/integers.js';
import type { GroupId, HardState, LogEntry } from '../../../protocols/consensus/types.js';
import { DamagedRecordError } from '../errors.js';
import { decodeRuns, encodeRuns, frameRuns } from '../log/entry-runs.js';
import type { LogPosition } from '../log/log-checks.js';
import { decodeRecords } from '../migrations/record.js';

/**
 * The numbers are on disk: never reorder. `create` begins an empty group, and `drop` ends one. `covered` is only in checkpoints: the
 * group must have a snapshot up to the position. The first `append` has records and is only read. The second has runs.
 */
const ACTIONS = ['append', 'reset', 'create', 'drop', 'covered', 'append'] as const;
const APPEND_WITH_RECORDS = 0;
const HEADER_BYTES = 11;
const NUMBER_BYTES = 8;
const HAS_HARD_STATE = 1;
const HAS_VOTE = 2;

export interface Part {
  readonly group: GroupId;
  readonly action: (typeof ACTIONS)[number];
  readonly hardState: HardState | null;
  /** The position of the actions `reset` and `covered`. */
  readonly reset: LogPosition | null;
  readonly entries: readonly LogEntry[];
}

export function emptyPart(group: GroupId, action: Part['action']): Part {
  return { group, action, hardState: null, reset: null, entries: [] };
}

export function partBytes({ entries, hardState, reset }: Part): number {
  let bytes = HEADER_BYTES + (reset === null ? 0 : 2 * NUMBER_BYTES);
  if (hardState !== null) bytes += NUMBER_BYTES + Buffer.byteLength(hardState.votedFor ?? '');
  return bytes + frameRuns(entries);
}

/** `bytes` is the sum of their `partBytes`. The result begins with `start` bytes for the caller to fill. */
export function encodeParts(parts: readonly Part[], bytes: number, start = 0): Buffer {
  const target = Buffer.allocUnsafe(start + bytes);
  let end = start;
  for (const part of parts) end = encodePart(target, end, part);
  return target;
}

function encodePart(
  target: Buffer,
  start: number,
  { action, entries, group, hardState, reset }: Part,
): number {
  const votedFor = hardState?.votedFor ?? null;
  let end = start + HEADER_BYTES;
  const writeNumber = (value: number): void => {
    writeInteger(target, value, end);
    end += NUMBER_BYTES;
  };
  if (hardState !== null) writeNumber(hardState.currentTerm);
  const voteBytes = votedFor === null ? 0 : target.write(votedFor, end);
  end += voteBytes;
  if (reset !== null) [reset.index, reset.term].forEach(writeNumber);
  end = encodeRuns(target, end, entries);
  target.writeUInt32LE(end - start, start);
  target.writeUInt32LE(group, start + 4);
  target[start + 8] = ACTIONS.lastIndexOf(action);
  target[start + 9] = (hardState === null ? 0 : HAS_HARD_STATE) | (votedFor === null ? 0 : HAS_VOTE);
  target[start + 10] = voteBytes;
  return end;
}

/** The parts of `data`, with their offsets. Throws DamagedRecordError. */
export function* decodeParts(data: Uint8Array): Generator<readonly [Part, number], void, undefined> {
  const bytes = asBuffer(data);
  for (let offset = 0; offset < bytes.length; offset += bytes.readUInt32LE(offset)) {
    yield [decodePart(bytes, offset), offset];
  }
}

/** Its entries are views of `data`. Throws DamagedRecordError. */
export function decodePart(data: Uint8Array, start: number): Part {
  const bytes = asBuffer(data);
  const length = bytes.length - start < HEADER_BYTES ? 0 : bytes.readUInt32LE(start);
  const end = start + length;
  if (length < HEADER_BYTES || end > bytes.length) throw new DamagedRecordError(start, 'it is truncated');
  const code = bytes.readUInt8(start + 8);
  const action = ACTIONS[code];
  if (action === undefined) throw new DamagedRecordError(start, 'its action is unknown', true);
  const flags = bytes.readUInt8(start + 9);
  let at = start + HEADER_BYTES;
  const take = (count: number): number => {
    at += count;
    if (at > end) throw new DamagedRecordError(start, 'it is truncated');
    return at - count;
  };
  const readNumber = (): number => readInteger(bytes, take(NUMBER_BYTES));
  const currentTerm = (flags & HAS_HARD_STATE) === 0 ? null : readNumber();
  const name = bytes.toString('utf8', take(bytes.readUInt8(start + 10)), at);
  const hardState =
    currentTerm === null ? null : { currentTerm, votedFor: (flags & HAS_VOTE) === 0 ? null : name };
  const reset =
    action === 'reset' || action === 'covered' ? { index: readNumber(), term: readNumber() } : null;
  const group = bytes.readUInt32LE(start + 4);
  const entries =
    code === APPEND_WITH_RECORDS ? decodeRecords(bytes, at, end, group) : decodeRuns(bytes, at, end);
  return { group, action, hardState, reset, entries };
}
