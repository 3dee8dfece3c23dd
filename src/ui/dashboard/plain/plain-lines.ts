/**
 * The lines of a dashboard without a terminal, in order of time. Printed lines cannot be reordered, so each
 * waits a moment for earlier events that arrive late.
 */
import type { ClusterState } from '../model/cluster-state.js';
import { unchangedUntilMs } from '../model/timeline/process-change.js';
import { entryOf, sentenceOf } from '../model/timeline/timeline.js';
import type { Account, TimelineEntry } from '../model/timeline/timeline-entry.js';
import { statusLine, toJson } from './status-line.js';

/** How late an event may arrive. */
const SETTLE_MS = 250;
/** How long lines wait for the next look at a node that is slow to answer. */
const HOLD_MS_MAX = 3000;

export interface PlainLine {
  readonly timeMs: number;
  readonly value: Readonly<Record<string, unknown>>;
  readonly text: string;
}

export class PlainLines {
  private readonly printed = new WeakSet<Account>();
  private waiting: PlainLine[] = [];
  private lastStatus = '';
  private entries: readonly TimelineEntry[] = [];
  private checkedMs = Number.POSITIVE_INFINITY;

  /** Takes the newest state of the cluster. */
  add(state: ClusterState): void {
    this.entries = state.timeline.entries;
    this.checkedMs = Math.min(...state.nodes.flatMap((node) => unchangedUntilMs(node) ?? []));
    // Until every node has been checked once, some would be shown as missing.
    if (state.nodes.some(({ process }) => process === 'unknown')) return;
    const text = statusLine(state);
    if (text === this.lastStatus) return;
    this.lastStatus = text;
    this.waiting.push({ timeMs: state.nowMs, value: { type: 'status', ...toJson(state) }, text });
  }

  /** Lines up to this time keep their order. Later ones may be the effects of a crash or a pause that nobody has noticed yet. */
  settledMs(nowMs: number): number {
    return Math.min(nowMs - SETTLE_MS, Math.max(this.checkedMs, nowMs - HOLD_MS_MAX));
  }

  /** All new lines up to `untilMs`, oldest first. Late reports of a printed event get a line of their own. */
  take(untilMs: number): readonly PlainLine[] {
    const statuses = this.waiting.filter(({ timeMs }) => timeMs <= untilMs);
    this.waiting = this.waiting.filter(({ timeMs }) => timeMs > untilMs);
    const events = this.entries.flatMap((entry) => this.takeNew(entry, untilMs));
    return [...events, ...statuses].sort((left, right) => left.timeMs - right.timeMs);
  }

  private takeNew(entry: TimelineEntry, untilMs: number): readonly PlainLine[] {
    const news = entry.accounts.filter((one) => !this.printed.has(one));
    // A sentence is not split, because a follower may report its leader a moment before the leader itself does.
    if (!news.some(({ orderMs }) => orderMs <= untilMs)) return [];
    for (const account of news) this.printed.add(account);
    const sentence = { ...entryOf(news, []), leaderless: entry.leaderless, isPlanned: entry.isPlanned };
    const { timeMs } = sentence;
    const text = sentenceOf(sentence);
    return [{ timeMs, value: { type: 'event', time: timeMs, text }, text }];
  }
}
