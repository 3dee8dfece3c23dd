/** Writes the plan that turns the later keys of a comparison into the earlier ones. `store/rewind/carry-out.ts` has its rules. */

import type { BinaryString } from '../../base/resp/reply.js';
import { formatNumber } from '../../base/text/count.js';
import type { KeyName, RewindPlan } from '../../contracts/past/service.js';
import { hasFieldTimes } from '../store/commands/hashes/field-times.js';
import { Encoding, isCollection, isDue } from '../store/keyspace/key-record.js';
import { LONG_VALUE_BYTES_MIN } from '../store/keyspace/record-memory.js';
import { finish } from '../store/long-task.js';
import { takeCensus } from '../store/rewind/carry-out.js';
import {
  encodeHeader,
  firstHashOf,
  RANGE_COUNT,
  rangeOf,
  StepKind,
  StepWriter,
} from '../store/rewind/plan.js';
import { type Finding, type KeyComparison, recordOf, type Side } from './comparison.js';

/** A part is one entry of the log, which a node applies in a few milliseconds. */
const PART_BYTES = 512 * 1024;
/** A key that expires before the commit would be a conflict, so one with less time to live gets its value at once. */
const LASTING_MS = 60_000;
/** After more conflicts than these, or one in more ranges, clients are so busy that all keys get spares. */
const CONFLICTS_MAX = 3;
const CONFLICTING_RANGES_MAX = RANGE_COUNT / 2;
const REPEATS_MAX = 10;

interface Step extends KeyName {
  readonly kind: Exclude<StepKind, typeof StepKind.Entries>;
}

export class Reversal {
  private readonly steps: readonly Step[];
  private parts: Iterator<BinaryString, undefined>;
  private readonly rangesWithSpares = new Set<number>();
  /** The names of the keys whose steps do not depend on the present. */
  private decided: ReadonlySet<string> | null = null;
  private conflicts = 0;
  /** The conflicts that no further spare could resolve. */
  private repeats = 0;

  constructor(
    private readonly comparison: KeyComparison,
    private readonly onProgress: (text: string) => void,
  ) {
    this.steps = comparison.findings.map((finding) => ({ ...finding, kind: this.kindOf(finding) }));
    this.parts = this.write(this.steps);
  }

  plan(): RewindPlan {
    const { after, before, scope } = this.comparison;
    const { database, pattern } = scope;
    const base = { revision: after.revision, timeMs: Math.floor(after.timeMs), pattern, database };
    const { counts } = finish(takeCensus(after.machine.keyspace, base, base.timeMs));
    let growthBytes = 0;
    for (const step of this.steps) growthBytes += bytesOf(before, step) - bytesOf(after, step);
    const header = encodeHeader({ base, counts, pointMs: Math.floor(before.timeMs) });
    return { header, growthBytes, isOfOneDatabase: database !== undefined };
  }

  nextPart(): BinaryString | null {
    return this.parts.next().value ?? null;
  }

  /** The next parts have spares for these ranges. A range with spares has only a passing conflict again, so a rewind always ends. */
  addSpares(ranges: readonly number[]): void {
    this.conflicts += 1;
    const isBusy = this.conflicts > CONFLICTS_MAX || ranges.length > CONFLICTING_RANGES_MAX;
    const wanted = isBusy ? Array.from({ length: RANGE_COUNT }, (_, range) => range) : ranges;
    const added = new Set(wanted.filter((range) => !this.rangesWithSpares.has(range)));
    // For an unmarked commit, a hash from which its own entry sweeps a due field is a conflict although it has a spare.
    if (added.size === 0) this.repeats += 1;
    if (this.repeats > REPEATS_MAX)
      throw new Error('the keys of the nodes differ from those that their files give');
    for (const range of added) this.rangesWithSpares.add(range);
    this.parts = this.write([...added].flatMap((range) => [...this.sparesIn(range)]));
  }

  private *sparesIn(range: number): Iterable<Step> {
    const { before, scope } = this.comparison;
    this.decided ??= new Set(this.steps.filter(({ kind }) => kind !== StepKind.Expire).map(nameOf));
    for (const database of scope.databases) {
      const { keys } = before.machine.keyspace.database(database);
      for (const address of keys.size === 0 ? [] : keys.inOrder(firstHashOf(range))) {
        if (rangeOf(keys.memory.hash(address)) !== range) break;
        const spare = { database, key: keys.memory.keyText(address), kind: StepKind.Spare };
        const exists = !isDue(keys.memory.expiresAtMs(address), before.timeMs);
        if (exists && scope.matches(spare.key) && !this.decided.has(nameOf(spare))) yield spare;
      }
    }
  }

  private kindOf(finding: Finding): Step['kind'] {
    const { after, before } = this.comparison;
    if (finding.kind === 'added') return StepKind.Delete;
    if (finding.kind === 'removed') return StepKind.Create;
    if (finding.kind === 'changed') return StepKind.Replace;
    const records = [recordOf(before, finding), recordOf(after, finding)];
    // The times of fields are part of the value.
    if (records.some((record) => record !== null && hasFieldTimes(record))) return StepKind.Replace;
    const expiresAtMs = records[1]?.expiresAtMs ?? Number.POSITIVE_INFINITY;
    return expiresAtMs > after.timeMs + LASTING_MS ? StepKind.Expire : StepKind.Replace;
  }

  private *write(steps: readonly Step[]): Generator<BinaryString, undefined> {
    const writer = new StepWriter();
    for (const [at, { database, key, kind }] of steps.entries()) {
      const record = recordOf(this.comparison.before, { database, key });
      const { encoding = Encoding.Automatic, expiresAtMs = null } = record ?? {};
      let value = '';
      if (record !== null && kind !== StepKind.Expire) {
        const isLarge = isCollection(encoding) && record.valueLength >= LONG_VALUE_BYTES_MIN;
        value = isLarge ? String.fromCharCode(record.read().layout) : record.value;
        for (const entries of isLarge ? record.read().pieces() : []) {
          writer.writeEntries(entries);
          if (writer.bytes >= PART_BYTES) yield writer.takePart();
        }
      }
      writer.write(kind, { database, key, expiresAtMs, encoding, value });
      if (writer.bytes < PART_BYTES && at < steps.length - 1) continue;
      this.onProgress(`Prepared ${formatNumber(at + 1)} of ${formatNumber(steps.length)} keys`);
      yield writer.takePart();
    }
    return undefined;
  }
}

function nameOf({ database, key }: KeyName): string {
  return `${database} ${key}`;
}

function bytesOf({ machine }: Side, { database, key }: KeyName): number {
  return machine.keyspace.database(database).bytesOf(key);
}
