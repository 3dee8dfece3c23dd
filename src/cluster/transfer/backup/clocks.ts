/**
 * A key expires by the clock of its server, which may differ from that of this machine. A transfer converts times to this machine's
 * clock when it reads them, and to the target's when it writes them. So each key keeps the time that it has left.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { keySlot } from '../../../base/resp/key-slot.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { Deadline } from '../../../base/system/poll.js';
import {
  type CollectionType,
  type Element,
  packElement,
  unpackElements,
} from '../../../contracts/archive/elements.js';
import { fieldExpiry } from '../../../contracts/archive/expiring-fields.js';
import type { ArchivedKey, CollectionPart } from '../../../contracts/archive/record.js';
import { hasOwnLog } from '../../../contracts/report/engines.js';
import { readFields, textOrNull } from '../../../contracts/report/fields.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import type { Backend } from '../../api/backend.js';
import { ClientError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';

/** For each key, by how many milliseconds the clock of its server is ahead. Null if all clocks agree with this machine's. */
export type ClockOffsets = ((key: BinaryString) => number) | null;
export type MeasureClocks = () => Promise<ClockOffsets>;

export interface ClockMemory {
  offsets?: ClockOffsets;
}

/** Offsets are whole seconds, so that two measurements usually agree. */
const SECOND_MS = 1000;
/** A smaller offset is ignored, so that copies between clocks that are about right have the very same times. */
const OFFSET_MS_MIN = 1500;
const SAMPLES = 3;
const RETRY_MS = 50;
/** A leader that takes longer has probably been paused, and will be replaced. */
const LEADER_MS_MAX = 2000;

/** `readClock` asks a server for its time in milliseconds. The quickest answer is the most exact. */
export async function measureOffset(readClock: () => Promise<number>): Promise<number> {
  let best = { offsetMs: 0, delayMs: Number.POSITIVE_INFINITY };
  for (let sample = 0; sample < SAMPLES; sample += 1) {
    const askedMs = Date.now();
    const clockMs = await readClock();
    const delayMs = Date.now() - askedMs;
    const offsetMs = clockMs - askedMs - delayMs / 2;
    if (Math.abs(offsetMs) - delayMs / 2 < OFFSET_MS_MIN) return 0;
    if (delayMs < best.delayMs) best = { offsetMs, delayMs };
  }
  return Math.round(best.offsetMs / SECOND_MS) * SECOND_MS;
}

/** `placeOf` finds the server of a key among `offsetsMs`. */
export function offsetsOf(
  offsetsMs: readonly number[],
  placeOf: (key: BinaryString) => number,
): ClockOffsets {
  return offsetsMs.every((offsetMs) => offsetMs === 0) ? null : (key) => offsetsMs[placeOf(key)] ?? 0;
}

/** Keeps the result of the first measurement that succeeds in `memory`, so that all keys are converted alike. */
export function measuredOnce(measure: MeasureClocks, memory: ClockMemory): MeasureClocks {
  let measuring: Promise<ClockOffsets> | undefined;
  return async () => {
    if (memory.offsets === undefined) {
      measuring ??= measure();
      memory.offsets = await measuring;
    }
    return memory.offsets;
  };
}

/** Under Raft, the clock of each shard's leader counts, and otherwise that of the node that `keys` is connected to. */
export function clusterClocks(
  backend: Backend,
  keys: Keys,
  timeoutMs: number,
  memory: ClockMemory = {},
): MeasureClocks {
  return measuredOnce(() => measureCluster(backend, keys, timeoutMs), memory);
}

async function measureCluster(backend: Backend, keys: Keys, timeoutMs: number): Promise<ClockOffsets> {
  if (!hasOwnLog(backend.traits)) return offsetsOf([await offsetOfNode(keys)], () => 0);
  const deadline = new Deadline(Math.max(timeoutMs, backend.patienceMs));
  for (;;) {
    try {
      const offsetsMs = await offsetsOfLeaders(backend, keys, Math.min(timeoutMs, LEADER_MS_MAX));
      return offsetsOf(offsetsMs, (key) => shardOfSlot(keySlot(key), offsetsMs.length));
    } catch (error) {
      if (!(error instanceof LeaderUnknown) || deadline.isOver) throw error;
    }
    await sleep(RETRY_MS);
  }
}

class LeaderUnknown extends ClientError {
  constructor() {
    super('NO_QUORUM', 'no leader has told its time, by which keys expire', 'try again');
  }
}

async function offsetsOfLeaders(backend: Backend, keys: Keys, timeoutMs: number): Promise<readonly number[]> {
  const shards = backend.sharding
    ? await keys.send(['SHARD', 'LIST'])
    : [await keys.send(['RAFT', 'LEADER'])];
  const leaders = (shards as readonly Reply[]).map(
    (shard) => readFields({ leader: textOrNull }, shard).leader,
  );
  const offsetOfLeader = async (leader: string | null): Promise<number> => {
    if (leader === null) throw new LeaderUnknown();
    const own = await backend.keys({ nodes: [leader], consistency: 'stale', timeoutMs, isProbe: true });
    try {
      return await offsetOfNode(own);
    } catch (error) {
      throw error instanceof ClientError ? new LeaderUnknown() : error;
    } finally {
      own.close();
    }
  };
  const distinct = [...new Set(leaders)];
  const offsetsMs = await Promise.all(distinct.map(offsetOfLeader));
  return leaders.map((leader) => offsetsMs[distinct.indexOf(leader)] ?? 0);
}

function offsetOfNode(node: Pick<Keys, 'send'>): Promise<number> {
  return measureOffset(async () => {
    const [seconds, microseconds] = (await node.send(['TIME'])) as readonly string[];
    return Number(seconds) * 1000 + Number(microseconds) / 1000;
  });
}

/** Converts times that were read from a server to this machine's clock. `clocks` is called only if there are any. */
export function fromServerClock<Key extends ArchivedKey>(
  records: readonly Key[],
  clocks: MeasureClocks,
): Promise<readonly Key[]> {
  return convert(records, clocks, -1);
}

/** The reverse of `fromServerClock`. */
export function toServerClock(
  records: readonly ArchivedKey[],
  clocks: MeasureClocks,
): Promise<readonly ArchivedKey[]> {
  return convert(records, clocks, 1);
}

async function convert<Key extends ArchivedKey>(
  records: readonly Key[],
  clocks: MeasureClocks,
  sign: number,
): Promise<readonly Key[]> {
  const offsets = records.some(hasTimes) ? await clocks() : null;
  return offsets === null ? records : records.map((record) => shifted(record, sign * offsets(record.key)));
}

function hasTimes({ expiresAtMs, part }: ArchivedKey): boolean {
  return expiresAtMs !== null || (part !== undefined && hasTimedElements(part));
}

function hasTimedElements({ hasFieldTimes, type }: CollectionPart): boolean {
  return hasFieldTimes ?? type === 'stream';
}

function endsWithTime(type: CollectionType, element: Element): boolean {
  return type === 'stream' ? element[0] === 'pending' : Number.isSafeInteger(fieldExpiry(element));
}

/** Adds to its expiry time, to those of its fields, and to the times at which the entries of a stream were delivered. */
function shifted<Key extends ArchivedKey>(record: Key, byMs: number): Key {
  if (byMs === 0 || !hasTimes(record)) return record;
  const { expiresAtMs, part, value } = record;
  // A larger number is not exact, so it would not come back the same.
  const shift = (timeMs: number): number =>
    Number.isSafeInteger(timeMs) ? Math.max(timeMs + byMs, 1) : timeMs;
  const shiftElements = ({ type }: CollectionPart): BinaryString =>
    unpackElements(type, value)
      .map((words) =>
        endsWithTime(type, words) ? words.with(-1, String(shift(Number(words.at(-1))))) : words,
      )
      .map(packElement)
      .join('');
  return {
    ...record,
    expiresAtMs: expiresAtMs === null ? null : shift(expiresAtMs),
    value: part !== undefined && hasTimedElements(part) ? shiftElements(part) : value,
  };
}
