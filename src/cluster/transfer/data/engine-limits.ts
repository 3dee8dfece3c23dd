/** Finds the commands that a cluster would refuse because of its engine or its shards, before any of them is sent. */

import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { coversDatabases, keysOf } from '../../../base/resp/catalog/command-keys.js';
import type { CommandDescription } from '../../../base/resp/catalog/description.js';
import { sortOptionsIn } from '../../../base/resp/catalog/sort.js';
import { hasHashTag, keySlot } from '../../../base/resp/key-slot.js';
import type { BinaryString, Words } from '../../../base/resp/reply.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import { Flaw } from './bad-lines.js';

/** The cluster that data is meant for. It need not exist yet. */
export interface DataTarget {
  readonly engine: EngineName;
  readonly sharding?: { readonly shards?: number | undefined } | null | undefined;
  /** Only for an etcd whose transactions are known to be short. */
  readonly keysMax?: number | undefined;
}

/** A call in a script whose command is written out, and whose next argument may be. */
const LUA_CALL = /\bredis\.p?call\s*\(\s*(["'])(\w+)\1\s*(?:,\s*(["'])([^"'\\]*)\3\s*[,)])?/g;
const USE_RAFT = 'or use a cluster with the engine raft.';
const HASH_TAG = 'Give the keys the same hash tag, as in {user:1}:name and {user:1}:mail.';

/** Null if the cluster may take the command. */
export function refusalOfCommand(target: DataTarget, command: CommandDescription, words: Words): Flaw | null {
  const { hasOwnData, hasTransactions } = ENGINES[target.engine];
  if (!hasTransactions) return refusalOfPaxos(command, words);
  if (hasOwnData) return target.sharding?.shards === undefined ? null : refusalOfShards(command, words);
  if (command.name === 'SWAPDB')
    return unsupported('etcd cannot exchange two databases', `Remove it, ${USE_RAFT}`);
  return words.length > (target.keysMax ?? words.length) ? refusalOfEtcd([words], target.keysMax) : null;
}

/** For the commands between MULTI and EXEC, each of which the cluster would take by itself. */
export function refusalOfTransaction(
  { engine, keysMax, sharding }: DataTarget,
  queued: readonly Words[],
): Flaw | null {
  const isEtcd = !ENGINES[engine].hasOwnData;
  if (!isEtcd && sharding?.shards === undefined) return null;
  const whole = queued.map(descriptionOf).find((one) => one.kind !== 'node' && coversDatabases(one));
  if (whole !== undefined && (isEtcd || sharding?.shards !== 1))
    return unsupported(
      `${isEtcd ? 'on etcd' : 'with shards'}, a transaction cannot contain ${whole.name}`,
      'Put it before MULTI.',
    );
  return isEtcd ? refusalOfEtcd(queued, keysMax) : refusalOfSlots('the transaction', queued.flatMap(keysIn));
}

function refusalOfPaxos(command: CommandDescription, words: Words): Flaw | null {
  const { name, script } = command;
  if (name === 'MULTI') return unsupported('Paxos has no transactions', `Remove MULTI and EXEC, ${USE_RAFT}`);
  const keys = keysOf(command, words);
  if (command.kind === 'write' && coversDatabases(command) && name !== 'FUNCTION')
    return unsupported(
      `${name} changes a whole database, but Paxos changes each key separately`,
      `Remove it, ${USE_RAFT} To delete all keys first: conclave reset --data FILE`,
    );
  const usesOthers =
    name === 'MOVE' ||
    sortPatterns(command, words).length > 0 ||
    (script?.source === 'text' && callsOtherKey(words[1] ?? '', keys));
  if (keys.length <= 1 && !usesOthers) return null;
  return script === undefined
    ? unsupported(
        `${name} uses several keys, but Paxos changes each key separately`,
        `Write one command for each key, ${USE_RAFT}`,
      )
    : unsupported(
        'under Paxos, a script may use only one key, and must declare it',
        `Write EVAL "…" 1 KEY for each key, ${USE_RAFT}`,
      );
}

/** It sees only what the text spells out. The cluster finds the rest when the script runs. */
function callsOtherKey(script: BinaryString, [declared]: Words): boolean {
  return [...script.replaceAll(/--.*/g, '').matchAll(LUA_CALL)].some(([, , name = '', , first]) => {
    const called = describedCommand(name);
    const [specification] = called?.keys ?? [];
    if (called?.kind === 'node' || specification?.type !== 'range' || specification.first !== 1) return false;
    return declared === undefined || (first !== undefined && first !== declared);
  });
}

function refusalOfShards(command: CommandDescription, words: Words): Flaw | null {
  const keys = keysOf(command, words);
  const prefixes = sortPatterns(command, words).map((pattern) => pattern.slice(0, pattern.indexOf('*')));
  if (prefixes.every(hasHashTag)) return refusalOfSlots(command.name, [...keys, ...prefixes]);
  return new Flaw('with shards, a pattern of SORT needs a hash tag before its *', HASH_TAG, {
    refusal: 'REFUSED',
  });
}

function refusalOfSlots(subject: string, keys: Words): Flaw | null {
  if (keys.length <= 1 || new Set(keys.map((key) => keySlot(key))).size === 1) return null;
  return new Flaw(`the keys of ${subject} are in different slots, and the cluster has shards`, HASH_TAG, {
    refusal: 'CROSSSLOT',
  });
}

function refusalOfEtcd(commands: readonly Words[], keysMax = Number.POSITIVE_INFINITY): Flaw | null {
  // Deleting keys that do not exist changes nothing, so it has no limit.
  const changes = commands.map(descriptionOf).some((one) => one.kind === 'write' && one.effect !== 'deletes');
  const { size } = new Set(commands.flatMap(keysIn));
  if (!changes || size <= keysMax) return null;
  return unsupported(
    `it uses ${size} keys at once, but etcd allows only ${keysMax}`,
    'Split it up, or start every member of etcd with a higher --max-txn-ops.',
  );
}

/** Those that name other keys. */
function sortPatterns({ name }: CommandDescription, words: Words): Words {
  if (name !== 'SORT' && name !== 'SORT_RO') return [];
  return sortOptionsIn(words).flatMap(([option, pattern = '']) =>
    (option === 'BY' || option === 'GET') && pattern.includes('*') ? pattern : [],
  );
}

function descriptionOf([name = '']: Words): CommandDescription {
  return describedCommand(name) as CommandDescription;
}

function keysIn(words: Words): Words {
  return keysOf(descriptionOf(words), words);
}

function unsupported(problem: string, hint: string): Flaw {
  return new Flaw(problem, hint, { refusal: 'NOT_SUPPORTED' });
}
