/** Judges what watchers recorded. The counters say which change has to come next. Reports the first violation of each watch. */
import { seconds } from '../../../base/text/figures.js';
import type { Finding } from '../run.js';
import { COUNTERS, type CoordinationRecord, type SeenRevision } from './records.js';

export function judgeWatches(records: readonly CoordinationRecord[]): readonly Finding[] {
  const newest = new Map<string, SeenRevision>();
  /** By shard and count, the first watch that saw it as a change. */
  const first = new Map<string, SeenRevision>();
  const findings = new Map<string, Finding>();
  for (const record of records) {
    if ((record.type !== 'revision' && record.type !== 'watch end') || findings.has(record.watch)) continue;
    const { atMs, watch } = record;
    const last = newest.get(watch);
    const problem =
      record.type === 'watch end'
        ? findMissingEnd(last, record.count)
        : (findWrongStep(last, record) ?? findDisagreement(first, record));
    if (record.type === 'revision') newest.set(watch, record);
    if (problem !== null)
      findings.set(watch, {
        type: 'wrong change',
        message: `Watch ${watch} at ${seconds(atMs, 3)}: ${problem}.`,
      });
  }
  return [...findings.values()];
}

function findWrongStep(last: SeenRevision | undefined, seen: SeenRevision): string | null {
  const { changes, isInitial, revision, writes } = seen;
  if (last !== undefined && revision <= last.revision)
    return `revision ${revision} came after revision ${last.revision}`;
  if (writes === 0) return `revision ${revision} lacks the mark of its write`;
  if (isInitial && last !== undefined) return `revision ${revision} has the initial keys again`;
  const counts = isInitial
    ? [countOf(seen)]
    : Array.from({ length: writes }, (_, at) => countOf(last) + at + 1);
  const expected = COUNTERS.flatMap((key) => counts.map((count) => `${key}=${count}`)).join(' ');
  const found = changes
    .toSorted((one, other) => (one.key ?? '').localeCompare(other.key ?? ''))
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ');
  return found === expected ? null : `revision ${revision} has ${found} instead of ${expected}`;
}

function findDisagreement(first: Map<string, SeenRevision>, seen: SeenRevision): string | null {
  if (seen.isInitial) return null;
  const count = countOf(seen);
  const write = `${seen.shard} ${count}`;
  const other = first.get(write) ?? seen;
  first.set(write, other);
  return other.revision === seen.revision
    ? null
    : `write ${count} has revision ${seen.revision}, but revision ${other.revision} for watch ${other.watch}`;
}

function findMissingEnd(last: SeenRevision | undefined, count: number): string | null {
  return countOf(last) >= count
    ? null
    : `it has seen ${countOf(last)} of ${count} acknowledged writes, although the cluster has recovered`;
}

function countOf(seen: SeenRevision | undefined): number {
  return seen === undefined ? 0 : Number(seen.changes.at(-1)?.value);
}
