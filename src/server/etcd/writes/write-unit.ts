/** Writes that run one after the other in the gateway, and whose result etcd stores as a whole if their keys are still as the gateway believes. */

import type { Reply } from '../../../base/resp/reply.js';
import type {
  OperationAnswer,
  SentCompare,
  SentOperation,
  SentTransaction,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { SingleRecord } from '../../store/keyspace/single-record.js';
import { ABSENT, type HeldKey, heldKeyOf } from '../keys/held-key.js';
import { encodeValue } from '../keys/stored-value.js';
import { PlannedRecord } from '../parts/planned-record.js';
import type { Write } from './write.js';

export interface UnitKey {
  readonly name: string;
  /** What must still be so; null if the result does not depend on it. */
  readonly expected: HeldKey | null;
  readonly compare: readonly SentCompare[];
  lease: bigint;
  /** What the key holds afterwards; undefined if it does not change. */
  after: SingleRecord | null | undefined;
  /** Its last change. */
  change: UnitChange | null;
}

interface UnitChange {
  readonly key: UnitKey;
  /** What watchers must be told of it, because etcd will have no event for it: see `keys/overwritten.ts`. */
  listed: string;
}

interface RunWrite {
  readonly write: Write;
  readonly reply: Reply;
}

/** What decides the length of a unit's transaction. */
export interface UnitSize {
  keys: number;
  compares: number;
  /** For the parts of collections. */
  further: number;
  /** The changes that are listed. */
  listed: number;
}

export interface Unit {
  readonly keys: Map<string, UnitKey>;
  readonly writes: RunWrite[];
  /** In the order of the writes, which watchers then get too. */
  readonly changes: UnitChange[];
  /** The latest time at which one of its writes runs. */
  reachedMs: number;
  size: UnitSize;
  /** Whether nothing may join it any more, because later units rely on its having no conditions. */
  isClosed: boolean;
}

/** The outcome of a unit. */
export interface Outcome {
  readonly writes: readonly RunWrite[];
  /** Whether its changes were stored. If not, another client has changed one of its keys. */
  readonly isDone: boolean;
  /** What etcd now has. */
  readonly states: readonly (readonly [name: string, held: HeldKey])[];
}

export function sizeOfAll(units: Iterable<Unit>): UnitSize {
  const sum = { keys: 0, compares: 0, further: 0, listed: 0 };
  for (const { size } of units) {
    sum.keys += size.keys;
    sum.compares += size.compares;
    sum.further += size.further;
    sum.listed += size.listed;
  }
  return sum;
}

/** As etcd counts them, at most. Each list for watchers precedes the last change of a key. */
export function operationsIn({ compares, further, keys, listed }: UnitSize): number {
  return further + Math.max(compares, keys + Math.min(listed, keys));
}

/** If a condition fails, the answer has the current state of all keys that are compared. `newList` names a key for a list of changes. */
export function transactionOf({ changes, keys, writes }: Unit, newList: () => string): SentTransaction {
  const compare: SentCompare[] = [];
  const success: SentOperation[] = [];
  const failure: SentOperation[] = [];
  for (const [name, key] of keys) {
    if (key.expected === null) continue;
    compare.push(...key.compare);
    failure.push({ range: { key: name } });
  }
  let list = '';
  for (const change of changes) {
    const { key } = change;
    const { name } = key;
    list += change.listed;
    if (change !== key.change) continue;
    if (list !== '') success.push({ put: { key: newList(), value: list } });
    list = '';
    if (key.after instanceof PlannedRecord) {
      const { origin } = key.after.plan;
      invariant(
        origin === null || (keys.get(origin.name)?.compare.length ?? 0) > 0,
        'a log grows although its head is not compared',
      );
      const publication = key.after.publish(
        name,
        !writes.some(({ write }) => write.keepsTails),
        writes.some(({ write }) => write.turn !== 0),
      );
      compare.push(...publication.compare);
      success.push(...publication.success);
      key.after = publication.record;
    }
    if (!key.after) success.push({ deleteRange: { key: name } });
    else success.push({ put: { key: name, value: encodeValue(name, key.after), ...leaseOfPut(key) } });
  }
  return { compare, success, failure };
}

/** etcd may check the user's right to every key of a lease that a put names, so a key that keeps its lease does not name it. */
function leaseOfPut({ expected, lease }: UnitKey): { lease: bigint } | { ignoreLease: true } {
  return lease !== 0n && lease === expected?.lease ? { ignoreLease: true } : { lease };
}

export function outcomeOf(
  { keys, writes }: Unit,
  isDone: boolean,
  answers: readonly OperationAnswer[],
  revision: number,
): Outcome {
  const states: [string, HeldKey][] = [];
  if (isDone) {
    for (const [name, key] of keys) {
      if (key.after === null) states.push([name, ABSENT]);
      else if (key.after) {
        states.push([name, { record: key.after, modRevision: revision, lease: key.lease }]);
      }
    }
  } else {
    const compared = [...keys].filter(([, { expected }]) => expected !== null);
    for (const [position, [name, { expected }]] of compared.entries()) {
      const found = answers[position]?.range?.keyValues[0];
      states.push([name, found === undefined ? ABSENT : heldKeyOf(found, expected)]);
    }
  }
  return { writes, isDone, states };
}
