/**
 * The timeline of a cluster. Reports of the same event by several nodes are merged into one sentence, which
 * grows as more nodes report it: "n3 started an election for term 4; votes: n1". Causes stay above their effects:
 * if something else happened to a node in between, its next report starts a new sentence.
 */
import type { ClusterEvent } from '../../../../contracts/trace/events.js';
import { storyOf } from './event-story.js';
import { plannedTone } from './planned-change.js';
import { beforeItsEffects } from './process-change.js';
import type { Account, Leaderless, Timeline, TimelineEntry } from './timeline-entry.js';

const ENTRIES_MAX = 600;
/** Matching reports within this time are about the same event. */
const SAME_MS = 3000;
/** The limit if sentences of another kind lie in between. */
const SAME_MOMENT_MS = 500;
/** How many entries back to look for the same event. */
const SAME_ENTRIES = 40;
/** Kinds that happen only once per key: a late report of one adds nothing new. */
const ONCE: ReadonlySet<string> = new Set(['election', 'pre-vote', 'leader', 'group members']);

export function sentenceOf(entry: TimelineEntry): string {
  return entry.toText(entry);
}

/** Events of different nodes may arrive out of order. */
export function addEvent(timeline: Timeline, event: ClusterEvent): Timeline {
  const account = storyOf(event);
  return account === null ? timeline : addAccount(timeline, account);
}

/** Entries of an earlier cluster with the same name are kept, but never merged with or reordered. */
export function addAccount({ entries }: Timeline, added: Account): Timeline {
  const start = entries.findLastIndex(({ kind }) => kind === 'new cluster') + 1;
  const story = [...entries.slice(0, start), ...withAccount(entries.slice(start), added)];
  return { entries: story.slice(-ENTRIES_MAX) };
}

/** Inserts a late account in order, and rebuilds the sentences from there on. */
function withAccount(entries: readonly TimelineEntry[], added: Account): readonly TimelineEntry[] {
  const account = { ...added, orderMs: Math.max(added.orderMs, lastReportMs(entries, added)) };
  const from = firstAfter(entries, account);
  const later = entries.slice(from).flatMap(({ accounts }) => accounts);
  const story = entries.slice(0, from);
  for (const one of inOrder([...later, account])) mergeInto(story, one);
  return story;
}

/** Combines at least one account of an event into an entry. `before`: the timeline up to that point. */
export function entryOf(accounts: readonly Account[], before: readonly TimelineEntry[]): TimelineEntry {
  const [first] = accounts as readonly [Account, ...Account[]];
  const main = accounts.find(({ isMain }) => isMain);
  const { key, kind, orderMs } = first;
  const { tone, toText } = main ?? first;
  const planned = plannedTone(first, before);
  return {
    key,
    kind,
    tone: planned ?? tone,
    isPlanned: planned !== null,
    toText,
    accounts,
    timeMs: Math.min(first.timeMs, orderMs),
    names: [...new Set(accounts.flatMap(({ names }) => names))],
    refusals: [...new Set(accounts.flatMap(({ refusals }) => refusals))],
    hasMain: main !== undefined,
    leaderless: main?.kind === 'leader' ? leaderlessUntil(main, before) : null,
  };
}

/**
 * The time of the same reporter's previous account: a node reports in order, even if its clock was set back.
 */
function lastReportMs(entries: readonly TimelineEntry[], { reporter }: Account): number {
  for (let at = entries.length - 1; at >= 0; at -= 1) {
    const own = (entries[at] as TimelineEntry).accounts.filter((one) => one.reporter === reporter);
    if (own.length > 0) return Math.max(...own.map(({ orderMs }) => orderMs));
  }
  return Number.NEGATIVE_INFINITY;
}

/** The index of the first entry with an account later than this one. */
function firstAfter(entries: readonly TimelineEntry[], { noticed, orderMs }: Account): number {
  // Other nodes may have reported the effect before the process change was noticed.
  const sinceMs = Math.min(noticed?.afterMs ?? orderMs, orderMs);
  let from = entries.length;
  for (let at = entries.length - 1; at >= 0 && from - at <= SAME_ENTRIES; at -= 1) {
    if ((entries[at] as TimelineEntry).accounts.some((one) => one.orderMs > sinceMs)) from = at;
  }
  return from;
}

function inOrder(accounts: readonly Account[]): readonly Account[] {
  return accounts
    .map((account) => beforeItsEffects(account, accounts))
    .sort((left, right) => left.orderMs - right.orderMs || rankOf(left) - rankOf(right));
}

/** At the same moment, changes of processes sort first, and the end of one before the start of the next. */
function rankOf({ kind, noticed }: Account): number {
  if (noticed === undefined) return 2;
  return kind === 'nodeStarted' ? 1 : 0;
}

/** Merges the account into the entry about the same event, unless a later entry may be its cause. */
function mergeInto(story: TimelineEntry[], account: Account): void {
  if (ONCE.has(account.kind) && isReported(story, account)) return;
  let isEffect = false;
  let sameMs = SAME_MS;
  for (let at = story.length - 1; at >= Math.max(0, story.length - SAME_ENTRIES); at -= 1) {
    const known = story[at] as TimelineEntry;
    if (known.key === account.key) {
      if (isEffect || account.orderMs - startOf(known) > sameMs) break;
      if (saysMore(account, known)) story[at] = entryOf([...known.accounts, account], story.slice(0, at));
      return;
    }
    if (known.kind === account.kind) continue;
    sameMs = SAME_MOMENT_MS;
    isEffect ||= mayLeadTo(known, account);
  }
  story.push(entryOf([account], story));
}

function isReported(story: readonly TimelineEntry[], account: Account): boolean {
  return story.slice(-SAME_ENTRIES).some((known) => known.key === account.key && !saysMore(account, known));
}

function startOf({ accounts }: TimelineEntry): number {
  return accounts[0]?.orderMs ?? 0;
}

function saysMore(account: Account, known: TimelineEntry): boolean {
  return (
    (account.isMain && !known.hasMain) ||
    account.names.some((name) => !known.names.includes(name)) ||
    account.refusals.some((name) => !known.refusals.includes(name))
  );
}

/**
 * An entry may be the cause of an account if it concerns one of the same nodes, or all nodes, as actions do.
 * An election also leaves the other nodes without a leader, since it starts a new term.
 */
function mayLeadTo({ accounts }: TimelineEntry, next: Account): boolean {
  const concerned = [next.node, ...next.names, ...next.refusals];
  return accounts.some(
    ({ node, kind, isMain }) =>
      node === null ||
      next.node === null ||
      concerned.includes(node) ||
      (isMain && kind === 'election' && next.kind === 'leaderless'),
  );
}

/** The time since the last leader was lost; null if no loss was reported. */
function leaderlessUntil({ orderMs }: Account, before: readonly TimelineEntry[]): Leaderless | null {
  const led = before.findLastIndex(({ kind, hasMain }) => kind === 'leader' && hasMain);
  const leader = before[led]?.accounts.find(({ isMain }) => isMain)?.node ?? null;
  if (leader === null) return null;
  const since = before.slice(led + 1).flatMap(({ accounts }) => accounts);
  const found = since.findLastIndex((account) => account.found === leader);
  const losses = since.slice(found + 1).filter(({ lost }) => lost === leader);
  const [first] = losses.toSorted((left, right) => left.orderMs - right.orderMs);
  if (first === undefined) return null;
  const isLowerBound = first.kind === 'paused' && first.noticed?.afterMs !== first.timeMs;
  return { ms: Math.max(0, orderMs - first.orderMs), isLowerBound };
}
