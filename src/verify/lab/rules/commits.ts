/**
 * The rules on commits (sections 5.3 and 5.4.2). A leader may announce any index that some leader was entitled to commit, since it may
 * have committed it in an earlier term. Every reply but a refusal counts for all that its sender had got from that leader.
 */
import { type LabEvent, type Message, type MessageEvent, majorityOf } from '../reader/events.js';
import type { Append } from '../reader/reading.js';
import { type CountCheck, exchangeOf, type Finding } from './finding.js';
import type { LeaderLog, Logs } from './logs.js';

interface Support {
  readonly index: number;
  readonly delivery: MessageEvent;
}

export class CommitRules {
  private readonly promised = new WeakMap<Message, { readonly log: LeaderLog; readonly index: number }>();
  /** By leader's log, then by follower. */
  private readonly support = new Map<LeaderLog, Map<string, Support>>();
  /** The last reply that each node has got to an AppendEntries. */
  private readonly lastReplies = new Map<string, MessageEvent>();
  /** The highest index that any leader was entitled to commit. */
  private entitled = Number.NEGATIVE_INFINITY;
  private committed: {
    readonly log: LeaderLog;
    readonly index: number;
    readonly event: MessageEvent;
  } | null = null;
  private firstCommit: number | null = null;
  private leastPrevious = Number.POSITIVE_INFINITY;
  /** 1 if `leaderCommit` is a number of entries, while indexes count from 0. */
  private excess = 0;

  constructor(
    private readonly nodes: readonly string[],
    private readonly logs: Logs,
    private readonly count: CountCheck,
  ) {}

  observe(event: LabEvent): Finding | null {
    if (event.type === 'delivered') this.onDelivery(event);
    if (event.type !== 'sent') return null;
    const { message } = event;
    const { from, reading, to } = message;
    if (reading.kind === 'append' && !reading.isBare) {
      const log = this.logs.logOf(reading.term, from);
      return this.checkCompleteness(event, reading) ?? this.checkCommit(event, reading, log);
    }
    const isSupport =
      reading.kind === 'unread' || (reading.kind === 'appendReply' && reading.isYes !== false);
    const reach = isSupport && from !== to ? this.logs.reachOf(from, to) : null;
    if (reach !== null) this.promised.set(message, reach);
    return null;
  }

  private onDelivery(delivery: MessageEvent): void {
    const { message } = delivery;
    if (message.reading.kind === 'appendReply') this.lastReplies.set(message.to, delivery);
    const promised = this.promised.get(message);
    if (promised === undefined) return;
    const { index, log } = promised;
    const support = this.support.get(log) ?? new Map<string, Support>();
    if (index <= (support.get(message.from)?.index ?? Number.NEGATIVE_INFINITY)) return;
    this.support.set(log, support.set(message.from, { index, delivery }));
    const indexes = [...support.values()].map((one) => one.index).sort((one, other) => other - one);
    const heldBy = (count: number): number => indexes[count - 2] ?? Number.NEGATIVE_INFINITY;
    const byMajority = heldBy(majorityOf(this.nodes));
    // An entry that every node has is safe whatever its term.
    this.entitled = Math.max(
      this.entitled,
      byMajority > log.inheritedEnd ? byMajority : heldBy(this.nodes.length),
    );
  }

  private checkCommit(
    event: MessageEvent,
    { leaderCommit, prevLogIndex }: Append,
    log: LeaderLog,
  ): Finding | null {
    this.firstCommit ??= leaderCommit;
    this.leastPrevious = Math.min(this.leastPrevious, prevLogIndex ?? this.leastPrevious);
    const { start } = this.logs;
    if (leaderCommit === null || start === null || this.entitled === Number.POSITIVE_INFINITY) return null;
    if (leaderCommit === log.end + 1 || (this.firstCommit ?? 0) > this.leastPrevious) this.excess = 1;
    const index = leaderCommit - this.excess;
    if (index <= Math.max(start, this.committed?.index ?? start)) return null;
    this.count('commit-by-majority');
    this.count('commit-own-term');
    if (index <= this.entitled) {
      this.committed = { log, index, event };
      return null;
    }
    const support = [...(this.support.get(log) ?? [])];
    const { leader: node, term } = log;
    const holders = [node, ...support.flatMap(([follower, one]) => (one.index >= index ? follower : []))];
    if (holders.length >= majorityOf(this.nodes)) {
      const evidence = [...support.flatMap(([, { delivery }]) => exchangeOf(delivery)), event];
      return { kind: 'commit-own-term', node, term, index: leaderCommit, holders, evidence };
    }
    // A leader may have counted a refusal, or a reply of an earlier term.
    const last = this.lastReplies.get(node);
    const isSuspect = last !== undefined && this.promised.get(last.message)?.log !== log;
    const replies = [...support.map(([, { delivery }]) => delivery), ...(isSuspect ? [last] : [])];
    const evidence = [...replies.flatMap(exchangeOf), event];
    return { kind: 'commit-by-majority', node, term, index: leaderCommit, holders, evidence };
  }

  private checkCompleteness(event: MessageEvent, append: Append): Finding | null {
    const { committed } = this;
    if (committed === null || append.term <= committed.log.term) return null;
    const { log } = committed;
    const positions = this.logs.positionsIn(append);
    // By Log Matching, a leader that has a later entry of that log also has the committed ones before it.
    if (positions.some(({ index, term }) => index > committed.index && log.termAt(index) === term))
      this.count('keep-committed');
    for (const entry of positions.filter(({ index }) => index <= committed.index)) {
      this.count('keep-committed');
      if (entry.term <= log.term && (log.termAt(entry.index) ?? entry.term) === entry.term) continue;
      const evidence = [committed.event, event];
      return {
        kind: 'keep-committed',
        node: event.message.from,
        entry,
        committer: log.leader,
        committedIn: log.term,
        evidence,
      };
    }
    return null;
  }
}
