/** Compares the keys at two moments. It keeps only the names of those that differ, and looks at their content again when asked. */

import type { BinaryString } from '../../base/resp/reply.js';
import { formatNumber } from '../../base/text/count.js';
import type { Element } from '../../contracts/archive/elements.js';
import type {
  Comparison,
  DifferenceCounts,
  ElementDifference,
  KeyDifference,
  KeyState,
  Moment,
  PrefixCounts,
} from '../../contracts/past/past.js';
import type { KeyName } from '../../contracts/past/service.js';
import { hasDueFields, hasFieldTimes, ownExpiry } from '../store/commands/hashes/field-times.js';
import { type KeyRecord, typeName } from '../store/keyspace/key-record.js';
import { elementDifferences, elementsOf } from './elements.js';
import type { PastHost } from './host.js';
import type { Machine } from './machine.js';
import type { Scope } from './scope.js';

const KEYS_BETWEEN_PAUSES = 4096;
/** A message to the tool ends after this many keys, or once it has this many bytes. */
const MESSAGE_KEYS = 2000;
const MESSAGE_BYTES = 1024 * 1024;

export interface Side extends Moment {
  readonly machine: Machine;
}

export interface Finding extends KeyName {
  /** `expiry`: only that has changed. `aged`: nothing has, but the key or one of its fields has a time to live. */
  readonly kind: keyof DifferenceCounts | 'expiry' | 'aged';
}

export class KeyComparison {
  readonly findings: Finding[] = [];
  private unlisted: Iterator<Finding> | null = null;

  constructor(
    readonly before: Side,
    readonly after: Side,
    readonly scope: Scope,
  ) {}

  async run(host: PastHost): Promise<void> {
    const { scope } = this;
    let count = 0;
    for (const database of scope.databases) {
      for (const side of [this.after, this.before]) {
        for (const key of scope.keysIn(side.machine, database, side.timeMs)) {
          const kind = side === this.after ? this.judge({ database, key }) : this.judgeOld({ database, key });
          if (kind !== null) this.findings.push({ database, key, kind });
          count += 1;
          if (count % KEYS_BETWEEN_PAUSES !== 0) continue;
          host.onProgress(`Compared ${formatNumber(count)} keys`);
          await host.nextTurn();
        }
      }
    }
  }

  summary(separator: BinaryString): Comparison {
    const totals = { added: 0, removed: 0, changed: 0, aged: 0 };
    for (const { kind } of this.findings) totals[kind === 'expiry' ? 'changed' : kind] += 1;
    const [since, until] = [this.before, this.after].map(({ revision, timeMs }) => ({
      revision,
      timeMs,
    })) as [Moment, Moment];
    return { since, until, ...totals, prefixes: countByPrefix(this.changes(), separator) };
  }

  differences(keysMax: number, elementsMax: number): readonly KeyDifference[] {
    this.unlisted ??= this.changes()
      .sort((one, other) => one.database - other.database || (one.key < other.key ? -1 : 1))
      .values();
    const page: KeyDifference[] = [];
    for (let bytes = 0; page.length < Math.min(keysMax, MESSAGE_KEYS) && bytes < MESSAGE_BYTES;) {
      const next = this.unlisted.next();
      if (next.done === true) break;
      const difference = this.describe(next.value, elementsMax);
      page.push(difference);
      bytes += (difference.before?.size ?? 0) + (difference.after?.size ?? 0);
    }
    return page;
  }

  private changes(): Finding[] {
    return this.findings.filter(({ kind }) => kind !== 'aged');
  }

  /** For a key that exists afterwards. */
  private judge(name: KeyName): Finding['kind'] | null {
    const [before, after] = [recordOf(this.before, name), recordOf(this.after, name)];
    if (before === null || after === null) return 'added';
    const { machine, timeMs } = this.after;
    // A version is the entry that has last written the key, or swapped its database.
    const isUntouched =
      machine.keyspace.database(name.database).versionAt(name.key, timeMs) <= this.before.revision &&
      !hasDueFields(after, timeMs);
    if (!isUntouched && !this.isSameValue(name, before, after)) return 'changed';
    if (ownExpiry(before) !== ownExpiry(after)) return 'expiry';
    return before.expiresAtMs === null && !hasFieldTimes(before) ? null : 'aged';
  }

  private isSameValue(name: KeyName, before: KeyRecord, after: KeyRecord): boolean {
    const type = typeName(before.encoding);
    if (type !== typeName(after.encoding)) return false;
    if (type === 'string') return before.valueLength === after.valueLength && before.value === after.value;
    const countsElements = type !== 'stream' && !hasFieldTimes(before) && !hasFieldTimes(after);
    if (countsElements && before.read().size !== after.read().size) return false;
    const formers = elementsOf(name, before, this.before.timeMs);
    return elementDifferences(type, formers, elementsOf(name, after, this.after.timeMs)).length === 0;
  }

  private judgeOld(name: KeyName): Finding['kind'] | null {
    return recordOf(this.after, name) === null ? 'removed' : null;
  }

  private describe({ kind, ...name }: Finding, elementsMax: number): KeyDifference {
    const [before, after] = [this.before, this.after].map((side) => contentOf(side, name, kind !== 'expiry'));
    const elements = kind === 'expiry' ? [] : differingElements(before, after);
    return {
      ...name,
      before: before?.state ?? null,
      after: after?.state ?? null,
      elements: elements.slice(0, elementsMax),
      elementCount: elements.length,
    };
  }
}

export function recordOf({ machine, timeMs }: Side, { database, key }: KeyName): KeyRecord | null {
  return machine.keyspace.database(database).recordAt(key, timeMs);
}

interface Content {
  readonly state: KeyState;
  readonly elements: readonly Element[];
}

function contentOf(side: Side, name: KeyName, withValue: boolean): Content | undefined {
  const record = recordOf(side, name);
  if (record === null) return undefined;
  const expiresAtMs = ownExpiry(record);
  const type = typeName(record.encoding);
  const elements = type === 'string' ? [] : elementsOf(name, record, side.timeMs);
  const count = type === 'stream' ? elements.filter(([kind]) => kind === 'entry').length : elements.length;
  const state: KeyState = {
    type,
    size: type === 'string' ? record.valueLength : count,
    ttlMs: expiresAtMs === null ? null : expiresAtMs - side.timeMs,
    expiresAtMs,
    ...(type === 'string' && withValue && { value: record.value }),
  };
  return { state, elements };
}

/** If the type has changed, all elements of the one are removed, and all of the other are added. */
function differingElements(before?: Content, after?: Content): readonly ElementDifference[] {
  if (before && after && before.state.type !== after.state.type)
    return [...differingElements(before), ...differingElements(undefined, after)];
  const type = (before ?? after)?.state.type ?? 'string';
  return type === 'string' ? [] : elementDifferences(type, before?.elements ?? [], after?.elements ?? []);
}

/** A prefix has up to two parts of a key, but no part with a digit after the first, since that usually names a single object. */
function countByPrefix(findings: readonly Finding[], separator: BinaryString): readonly PrefixCounts[] {
  const groups = new Map<string, { -readonly [Field in keyof PrefixCounts]: PrefixCounts[Field] }>();
  for (const { database, key, kind } of findings) {
    const [first = '', second = '', third] = key.split(separator, 3);
    const parts = third !== undefined && !/\d/.test(second) ? [first, second] : [first];
    const prefix = first === key ? '' : parts.join(separator) + separator;
    const group = groups.get(`${database} ${prefix}`) ?? {
      database,
      prefix,
      added: 0,
      removed: 0,
      changed: 0,
    };
    groups.set(`${database} ${prefix}`, group);
    group[kind === 'added' || kind === 'removed' ? kind : 'changed'] += 1;
  }
  const total = ({ added, changed, removed }: DifferenceCounts): number => added + removed + changed;
  return [...groups.values()].sort(
    (one, other) =>
      total(other) - total(one) || one.database - other.database || (one.prefix < other.prefix ? -1 : 1),
  );
}
