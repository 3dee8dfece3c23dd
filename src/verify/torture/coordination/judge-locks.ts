/** Judges what the clients of locks recorded. Of each kind of violation, it reports the first for each lock. */
import { seconds } from '../../../base/text/figures.js';
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { FencingTokens } from '../../check/fencing-tokens.js';
import type { Finding } from '../run.js';
import type { CoordinationRecord, FencedWrite, Hold } from './records.js';

/** A fault is recorded a moment after it has taken effect. */
const FAULT_MARGIN_MS = 1000;

export function judgeLocks(
  records: readonly CoordinationRecord[],
  faults: readonly FaultPeriod[],
): readonly Finding[] {
  const allHolds = records.filter((record) => record.type === 'hold').sort(byStart);
  const allWrites = records.filter((record) => record.type === 'fenced write').sort(byStart);
  const fastClocks = faults.filter(isFastClock);
  // A lease promises nothing while a node's clock runs fast. Tokens and fences still do.
  const isReliable = ({ askedMs, fromMs, untilMs }: Hold): boolean =>
    fromMs < untilMs &&
    !fastClocks.some((fault) => fault.fromMs - FAULT_MARGIN_MS <= untilMs && askedMs <= fault.untilMs);
  return [...new Set([...allHolds, ...allWrites].map(({ lock }) => lock))].flatMap((lock) => {
    const holds = allHolds.filter((hold) => hold.lock === lock);
    const writes = allWrites.filter((write) => write.lock === lock);
    const problems = [
      ['token not growing', findLowToken(holds, isReliable)],
      ['two holders', findOverlap(holds.filter(isReliable))],
      ['write not fenced', findLateWrite(holds, writes) ?? findOverwrite(writes)],
    ] as const;
    return problems.flatMap(([type, problem]): Finding[] =>
      problem === null ? [] : [{ type, lock, message: `Lock ${lock}: ${problem}.` }],
    );
  });
}

function isFastClock({ text }: FaultPeriod): boolean {
  const [, rate] = /--drift[ =]+(\S+)/.exec(text) ?? [];
  return rate !== undefined && !(Number(rate) <= 1);
}

function findLowToken(holds: readonly Hold[], isReliable: (hold: Hold) => boolean): string | null {
  const tokens = new FencingTokens<Hold>();
  for (const hold of holds) {
    // Without a lease, a grant may have been overtaken on its way to the client.
    const sentMs = isReliable(hold) ? hold.fromMs : hold.askedMs;
    const earlier = tokens.first.get(hold.token) ?? tokens.newerThan(hold.token, sentMs);
    if (earlier !== null) return `${grantText(hold)}, after ${grantText(earlier)}`;
    tokens.add(hold, hold.fromMs);
  }
  return null;
}

function findOverlap(holds: readonly Hold[]): string | null {
  for (const [place, hold] of holds.entries()) {
    const former = holds[place - 1];
    if (former !== undefined && hold.fromMs < former.untilMs)
      return `${grantText(hold)}, while ${former.client} held it with the token ${former.token} until ${seconds(former.untilMs, 3)}`;
  }
  return null;
}

/** A write that took effect although it was sent after the next grant, or was answered with FENCED. */
function findLateWrite(holds: readonly Hold[], writes: readonly FencedWrite[]): string | null {
  const tokens = tokensOf(holds, 'fromMs');
  const seen = new Set(writes.map(({ replaced }) => replaced));
  for (const write of writes) {
    if (write.outcome !== 'acknowledged' && !seen.has(write.value)) continue;
    if (write.outcome === 'fenced') return `${writeText(write)} was answered with FENCED, but took effect`;
    const newer = tokens.newerThan(write.token, write.fromMs);
    if (newer !== null) return `${writeText(write)} was accepted after ${grantText(newer)}`;
  }
  return null;
}

/** A write that was sent in time, but took effect after one of a later holder. */
function findOverwrite(writes: readonly FencedWrite[]): string | null {
  const acknowledged = writes.filter(({ outcome }) => outcome === 'acknowledged');
  const tokens = tokensOf(acknowledged, 'untilMs');
  for (const write of acknowledged) {
    if (write.replaced === null) continue;
    const found = Number.parseInt(write.replaced, 10);
    if (found > write.token) return `${writeText(write)} replaced one with the token ${found}`;
    const newer = tokens.newerThan(found, write.fromMs);
    if (newer !== null)
      return `${writeText(write)} found one with the token ${found}, which is older than ${writeText(newer)}`;
  }
  return null;
}

function tokensOf<Use extends Hold | FencedWrite>(
  uses: readonly Use[],
  known: 'fromMs' | 'untilMs',
): FencingTokens<Use> {
  const tokens = new FencingTokens<Use>();
  for (const use of uses.toSorted((one, other) => one[known] - other[known])) tokens.add(use, use[known]);
  return tokens;
}

function byStart(one: { readonly fromMs: number }, other: { readonly fromMs: number }): number {
  return one.fromMs - other.fromMs;
}

function grantText({ client, fromMs, token }: Hold): string {
  return `${client} got the token ${token} at ${seconds(fromMs, 3)}`;
}

function writeText({ client, fromMs, token }: FencedWrite): string {
  return `the write of ${client} with the token ${token} at ${seconds(fromMs, 3)}`;
}
