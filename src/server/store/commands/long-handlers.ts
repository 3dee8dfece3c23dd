/**
 * Commands on very many keys. They pause now and then, so that a node can do other work meanwhile. Those that read
 * use a frozen copy of their database.
 */

import { compileNameGlob, literalPrefixOf } from '../../../base/resp/glob.js';
import { keySlot } from '../../../base/resp/key-slot.js';
import { REPLY_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, OK, type Reply } from '../../../base/resp/reply.js';
import { replyBytesMax } from '../../../base/resp/reply-size.js';
import { REPLY_TOO_LONG } from '../errors.js';
import { isDue } from '../keyspace/key-record.js';
import { StoredKeys } from '../keyspace/stored-keys.js';
import { finish, type LongTask } from '../long-task.js';
import { wrongArity } from './arity.js';
import type { Execution, Handler } from './execution.js';

/** Visited between two pauses. */
const SLICE_BYTES = 64 * 1024;
/** Arguments handled between two pauses. */
export const SLICE_ARGUMENTS = 256;

/** Used by CLUSTER COUNTKEYSINSLOT. With a limit after the slot, for GETKEYSINSLOT, the reply lists the keys. */
export const COUNT_KEYS_IN_SLOT_READ = '#COUNTKEYSINSLOT';

export type LongHandler = (
  execution: Execution,
  commandArguments: readonly BinaryString[],
) => LongTask<Reply>;

/** Runs a command without pauses. The machine of a node finds the original in `withPauses`. */
export function atOnce(handler: LongHandler): Handler & { readonly withPauses: LongHandler } {
  const run: Handler = (execution, commandArguments) => finish(handler(execution, commandArguments));
  return Object.assign(run, { withPauses: handler });
}

/** DEL and UNLINK. */
export function* deleteKeys(
  execution: Execution,
  commandArguments: readonly BinaryString[],
): LongTask<Reply> {
  let removed = 0;
  for (let at = 1; at < commandArguments.length; at += 1) {
    if (execution.remove(commandArguments[at] ?? '')) removed += 1;
    if (at % SLICE_ARGUMENTS === 0) yield;
  }
  return removed;
}

export function* setKeys(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  if (commandArguments.length % 2 === 0) return wrongArity('mset');
  yield* setAll(execution, commandArguments);
  return OK;
}

/** MSETNX. */
export function* createKeys(
  execution: Execution,
  commandArguments: readonly BinaryString[],
): LongTask<Reply> {
  if (commandArguments.length % 2 === 0) return wrongArity('msetnx');
  for (let at = 1; at < commandArguments.length; at += 2) {
    if (execution.find(commandArguments[at] ?? '') !== null) return 0;
    if (at % SLICE_ARGUMENTS === 1) yield;
  }
  yield* setAll(execution, commandArguments);
  return 1;
}

function* setAll(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<void> {
  for (let at = 1; at < commandArguments.length; at += 2) {
    execution.put(commandArguments[at] ?? '', commandArguments[at + 1] ?? '');
    if (at % SLICE_ARGUMENTS === 1) yield;
  }
}

/** The keys whose name matches a pattern. */
export const listKeys: LongHandler = (execution, [, pattern = '']) =>
  collectKeys(execution, compileNameGlob(pattern), Number.POSITIVE_INFINITY, literalPrefixOf(pattern));

function collectKeys(
  execution: Execution,
  matches: (key: BinaryString) => boolean,
  countMax: number,
  prefix?: BinaryString,
): LongTask<Reply> {
  const found: BinaryString[] = [];
  let bytes = 0;
  return visitKeys(
    execution,
    (key) => {
      if (found.length >= countMax || !matches(key)) return;
      bytes += replyBytesMax(key);
      if (bytes <= REPLY_BYTES_MAX) found.push(key);
    },
    () => (bytes > REPLY_BYTES_MAX ? REPLY_TOO_LONG : found),
    prefix,
  );
}

/** The number of keys in a hash slot, or up to `limit` of their names. */
export const countKeysInSlot: LongHandler = (execution, [, slot = '', limit]) => {
  if (limit !== undefined)
    return collectKeys(execution, (key) => keySlot(key) === Number(slot), Number(limit));
  let count = 0;
  return visitKeys(
    execution,
    (key) => {
      if (keySlot(key) === Number(slot)) count += 1;
    },
    () => count,
  );
};

/** By the name of the command. */
export const longReads: ReadonlyMap<string, LongHandler> = new Map([
  ['KEYS', listKeys],
  [COUNT_KEYS_IN_SLOT_READ, countKeysInSlot],
]);

/** It may skip keys that do not begin with `prefix`. */
function visitKeys(
  execution: Execution,
  visit: (key: BinaryString) => void,
  reply: () => Reply,
  prefix: BinaryString = '',
): LongTask<Reply> {
  return execution.keys instanceof StoredKeys
    ? visitFrozenKeys(execution, visit, reply, prefix)
    : visitListedKeys(execution, visit, reply);
}

/** For the keys of a script, which nothing else changes meanwhile. */
function* visitListedKeys(
  { databaseNumber, databases, nowMs }: Execution,
  visit: (key: BinaryString) => void,
  reply: () => Reply,
): LongTask<Reply> {
  for (const { expiresAtMs, key } of databases.inOrder(databaseNumber, 0)) {
    if (!isDue(expiresAtMs, nowMs)) visit(key);
    yield;
  }
  return reply();
}

function visitFrozenKeys(
  { database, nowMs, version }: Execution,
  visit: (key: BinaryString) => void,
  reply: () => Reply,
  prefix: BinaryString,
): LongTask<Reply> {
  const records = database.keys.freeze(version);
  function* run(): LongTask<Reply> {
    try {
      while (
        records.read(SLICE_BYTES, (memory, address) => {
          if (memory.keyBeginsWith(address, prefix) && !isDue(memory.expiresAtMs(address), nowMs))
            visit(memory.keyText(address));
        })
      ) {
        yield;
      }
    } finally {
      records.end();
    }
    return reply();
  }
  return run();
}
