/** OBJECT and MEMORY USAGE: how Redis would store a value, and how much memory it takes here. */

import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../errors.js';
import { Encoding, type KeyRecord } from '../keyspace/key-record.js';
import { integerArgument } from './arguments.js';
import { forEachName, isHashed, Layout, LISTED_BYTES_MAX } from './elements/dictionary.js';
import type { Execution } from './execution.js';
import { hasFieldTimes } from './hashes/field-times.js';
import { parseInteger } from './integers.js';
import { isSmallSortedSet } from './sorted-sets/members.js';

/** Redis's defaults for `set-max-listpack-entries` and `list-max-listpack-size`. */
const LISTED_MEMBERS_MAX = 128;
const LISTPACK_BYTES_MAX = 8192;
/** Redis stores longer values in a separate block of memory. */
const EMBEDDED_BYTES_MAX = 44;

/** Roughly what a key takes beside its name and its value. */
const RECORD_BYTES = 40;

const FREQUENCY_NOT_TRACKED = new ErrorReply(
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

const HELP: readonly Reply[] = [
  'OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'ENCODING <key>',
  '    Return how Redis would store the value of <key>, such as int or listpack.',
  'FREQ <key>',
  '    Access frequency of <key>; not tracked, so always an error.',
  'IDLETIME <key>',
  '    Seconds since the last access to <key>; not tracked, so always 0.',
  'REFCOUNT <key>',
  '    Return how many references Redis would have to the value of <key>.',
  'HELP',
  '    Prints this help.',
].map((line) => new SimpleString(line));

const MEMORY_HELP: readonly Reply[] = [
  'MEMORY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'STATS',
  '    Show how this node uses its memory.',
  'USAGE <key> [SAMPLES <count>]',
  '    Estimate the bytes that <key> and its value take.',
  'HELP',
  '    Prints this help.',
].map((line) => new SimpleString(line));

export function object(execution: Execution, [, subcommand = '', key = '']: readonly BinaryString[]): Reply {
  const name = upperCase(subcommand);
  if (name === 'HELP') return HELP;
  const record = execution.find(key);
  if (record === null) return null;
  if (name === 'ENCODING')
    return execution.isNewer && fitsListpack(record) ? 'listpack' : encodingName(record);
  if (name === 'REFCOUNT') return 1;
  return name === 'FREQ' ? FREQUENCY_NOT_TRACKED : 0;
}

/** Nothing is sampled, so SAMPLES is only checked. */
export function memoryUsage(
  execution: Execution,
  [, subcommand = '', key = '', ...options]: readonly BinaryString[],
): Reply {
  if (upperCase(subcommand) === 'HELP') return MEMORY_HELP;
  for (let at = 0; at < options.length; at += 2) {
    const isSamples = upperCase(options[at] ?? '') === 'SAMPLES' && at + 1 < options.length;
    if (!isSamples || integerArgument(options[at + 1]) < 0) return SYNTAX_ERROR;
  }
  const record = execution.find(key);
  return record === null ? null : RECORD_BYTES + key.length + record.valueLength;
}

/** Redis also considers how large a set or a list has been, which is not stored here. */
function fitsListpack(record: KeyRecord): boolean {
  if (record.encoding === Encoding.List) return record.read().packedBytes <= LISTPACK_BYTES_MAX;
  if (record.encoding !== Encoding.Set) return false;
  const set = record.read();
  if (set.layout !== Layout.Hashed || set.size > LISTED_MEMBERS_MAX) return false;
  let fits = true;
  forEachName(set, (member) => {
    fits = member.length <= LISTED_BYTES_MAX;
    return fits;
  });
  return fits;
}

function encodingName(record: KeyRecord): string {
  switch (record.encoding) {
    case Encoding.Hash:
      return isHashed(record.read()) ? 'hashtable' : hasFieldTimes(record) ? 'listpackex' : 'listpack';
    case Encoding.List:
      return 'quicklist';
    case Encoding.Set:
      return record.read().layout === Layout.Hashed ? 'hashtable' : 'intset';
    case Encoding.SortedSet:
      return isSmallSortedSet(record.read()) ? 'listpack' : 'skiplist';
    case Encoding.Stream:
      return 'stream';
    default:
      return stringEncodingName(record);
  }
}

function stringEncodingName(record: KeyRecord): 'int' | 'embstr' | 'raw' {
  if (record.encoding === Encoding.Raw) return 'raw';
  if (record.valueLength > EMBEDDED_BYTES_MAX) return 'raw';
  return record.encoding === Encoding.Automatic && parseInteger(record.value) !== null ? 'int' : 'embstr';
}
