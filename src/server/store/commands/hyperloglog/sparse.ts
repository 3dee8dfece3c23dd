/**
 * Redis's sparse encoding of the registers of a HyperLogLog: runs of registers with the same value.
 *
 *     00llllll            1 to 64 zeros
 *     01llllll llllllll   1 to 16,384 zeros
 *     1vvvvvll            1 to 4 registers with a value from 1 to 32
 */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { refuse } from '../../refusal.js';

export const REGISTER_COUNT = 16_384;
export const SPARSE_VALUE_MAX = 32;
const SHORT_ZEROS_MAX = 64;
const VALUE_RUN_MAX = 4;
const LONG_ZEROS = 0x40;
const VALUES = 0x80;
/** How many runs Redis inspects for joining, from the one before a change. */
const JOIN_STEPS = 5;

const CORRUPTED = new ErrorReply('INVALIDOBJ Corrupted HLL object detected');

export type RunVisit = (value: number, first: number, length: number, isLong: boolean) => void;

/** Where a run begins, and its first register. It lets a search for a later register skip the runs before. */
export interface Bookmark {
  at: number;
  first: number;
}

/** The length of a run by its only byte, or 0 if it has two. A table spares the processor a branch that it cannot predict. */
const SHORT_LENGTHS = Uint8Array.from({ length: 256 }, (_, code) =>
  code < LONG_ZEROS ? code + 1 : code < VALUES ? 0 : (code & 3) + 1,
);

export function encodeRun(value: number, length: number): BinaryString {
  if (length === 0) return '';
  if (value > 0) return String.fromCharCode(VALUES | ((value - 1) << 2) | (length - 1));
  if (length <= SHORT_ZEROS_MAX) return String.fromCharCode(length - 1);
  return String.fromCharCode(LONG_ZEROS | ((length - 1) >> 8), (length - 1) & 255);
}

/** Refuses the command unless the runs cover exactly all registers. */
export function forEachRun(runs: BinaryString, visit: RunVisit): void {
  let first = 0;
  for (let at = 0; at < runs.length; at += bytesAt(runs, at)) {
    const length = lengthAt(runs, at);
    if (first + length > REGISTER_COUNT) refuse(CORRUPTED);
    visit(valueAt(runs, at), first, length, bytesAt(runs, at) === 2);
    first += length;
  }
  if (first < REGISTER_COUNT) refuse(CORRUPTED);
}

/**
 * The runs after a register is raised to `value`, or `runs` itself if it is not lower. Null if they would have to grow beyond
 * `bytesMax`. They are split and joined as in Redis, so both have the same bytes and become dense at the same element.
 */
export function raiseInRuns(
  runs: BinaryString,
  register: number,
  value: number,
  bytesMax: number,
  bookmark: Bookmark,
): BinaryString | null {
  if (runs.length > 2 * REGISTER_COUNT) refuse(CORRUPTED);
  // The run before the register's own is needed, so the search must not begin with that.
  const isAhead = bookmark.first + lengthAt(runs, bookmark.at) <= register;
  let at = isAhead ? bookmark.at : 0;
  let first = isAhead ? bookmark.first : 0;
  let previous = 0;
  let previousFirst = 0;
  while (at < runs.length) {
    const short = SHORT_LENGTHS[runs.charCodeAt(at)] as number;
    const next = first + (short === 0 ? lengthAt(runs, at) : short);
    if (next > register) break;
    previous = at;
    previousFirst = first;
    first = next;
    at += short === 0 ? 2 : 1;
  }
  if (at >= runs.length) refuse(CORRUPTED);
  // No change moves the start of the previous run.
  bookmark.at = previous;
  bookmark.first = previousFirst;
  const old = valueAt(runs, at);
  if (old >= value) return runs;
  const after = first + lengthAt(runs, at) - register - 1;
  const split = encodeRun(old, register - first) + encodeRun(value, 1) + encodeRun(old, after);
  const raised = runs.slice(0, at) + split + runs.slice(at + bytesAt(runs, at));
  return raised.length > Math.max(runs.length, bytesMax) ? null : joinFrom(raised, previous);
}

function joinFrom(split: BinaryString, start: number): BinaryString {
  let runs = split;
  for (let step = 0, at = start; step < JOIN_STEPS && at + 1 < runs.length; step += 1) {
    const value = valueAt(runs, at);
    const length = lengthAt(runs, at) + lengthAt(runs, at + 1);
    if (value > 0 && value === valueAt(runs, at + 1) && length <= VALUE_RUN_MAX)
      runs = runs.slice(0, at) + encodeRun(value, length) + runs.slice(at + 2);
    else at += bytesAt(runs, at);
  }
  return runs;
}

function bytesAt(runs: BinaryString, at: number): number {
  return (runs.charCodeAt(at) & (VALUES | LONG_ZEROS)) === LONG_ZEROS ? 2 : 1;
}

function valueAt(runs: BinaryString, at: number): number {
  const code = runs.charCodeAt(at);
  return code < VALUES ? 0 : ((code >> 2) & 31) + 1;
}

/** As in Redis, a missing last byte counts as zero. */
function lengthAt(runs: BinaryString, at: number): number {
  const code = runs.charCodeAt(at);
  return SHORT_LENGTHS[code] || (((code & 63) << 8) | runs.charCodeAt(at + 1)) + 1;
}
