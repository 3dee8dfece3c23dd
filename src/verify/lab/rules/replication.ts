/** The rules on a node's own log (sections 5.3 and 5.4.1): what it must have, since it has acknowledged it, and what it cannot have. */
import { earliestDeliveryOf, type LabEvent, type Message, type MessageEvent } from '../reader/events.js';
import { type Append, endOf, type Reading, type Reply, type VoteRequest } from '../reader/reading.js';
import { type CountCheck, exchangeOf, type Finding, type Position } from './finding.js';
import type { Logs } from './logs.js';

/** A `lastLogIndex` may count differently from `prevLogIndex`, for example as the length of the log. */
const INDEX_SLACK = 1;

interface Acknowledged {
  /** The entry's term may be later than this one, if entries hide their terms. */
  readonly entry: Position;
  readonly leaderTerm: number;
  readonly reply: MessageEvent;
  /** A reply since then to a late or repeated request. That is how most logs get damaged. */
  lateReply?: MessageEvent;
  /** The last delivery since then of a snapshot that ends before the entry. */
  lateSnapshot?: MessageEvent;
}

export class ReplicationRules {
  /** The furthest entry of each node. */
  private readonly acknowledged = new Map<string, Acknowledged>();
  /** The most by which a `matchIndex` has exceeded what was sent. It is 1 in a program that answers with the next index. */
  private matchExcess = 0;
  /** The highest term that each node has sent or got. */
  private readonly termsHeard = new Map<string, number>();
  /** The highest index that each snapshot can cover. */
  private readonly snapshotEnds = new WeakMap<Message, number>();

  constructor(
    private readonly logs: Logs,
    private readonly count: CountCheck,
  ) {}

  observe(event: LabEvent): Finding | null {
    if (event.type === 'sent') this.noteTerm(event.message.from, event.message.reading);
    if (event.type === 'delivered') this.noteTerm(event.message.to, event.message.reading);
    if ('message' in event) this.noteSnapshot(event);
    if (event.type !== 'sent' || event.message.from === event.message.to) return null;
    const { answers, reading } = event.message;
    if (reading.kind === 'requestVote') return this.onStanding(event, reading);
    if (reading.kind === 'vote') return reading.isYes ? this.onVote(event) : null;
    if (reading.kind === 'append') {
      const previous = this.previousOf(reading);
      return previous === null ? null : this.checkOrigin(event, previous, [0]);
    }
    if (reading.kind !== 'appendReply' || reading.isYes === null) return null;
    const appends = answers.flatMap(({ message }) =>
      message.reading.kind === 'append' ? message.reading : [],
    );
    if (appends.length === 0) return null;
    if (!reading.isYes) return this.onRefusal(event, reading, appends);
    const finding = this.checkMatch(event, appends);
    this.noteAcknowledgement(event, reading, appends);
    return finding;
  }

  private noteTerm(node: string, reading: Reading): void {
    if ('term' in reading)
      this.termsHeard.set(node, Math.max(this.termsHeard.get(node) ?? 0, reading.term ?? 0));
  }

  /** A snapshot may replace the entries that it covers, but not those that follow it (Figure 13). */
  private noteSnapshot(event: MessageEvent): void {
    const { message, type } = event;
    if (message.reading.kind !== 'snapshot') return;
    if (type === 'sent') this.snapshotEnds.set(message, message.reading.lastIncludedIndex ?? this.logs.end);
    const known = this.acknowledged.get(message.to);
    if (type !== 'delivered' || known === undefined) return;
    if (known.entry.index > (this.snapshotEnds.get(message) ?? known.entry.index)) known.lateSnapshot = event;
    else this.acknowledged.delete(message.to);
  }

  private checkMatch(event: MessageEvent, appends: readonly Append[]): Finding | null {
    const node = event.message.from;
    const entries = appends.map((append) => this.previousOf(append));
    const matches = entries.map((entry) => entry && this.logs.mayHold(node, entry));
    const entry = entries.at(-1);
    if (!entry || matches.includes(null)) return null;
    this.count('append-matches');
    if (matches.includes(true)) return null;
    return { kind: 'append-matches', node, entry, evidence: [...this.storyOf(node), ...exchangeOf(event)] };
  }

  private noteAcknowledgement(reply: MessageEvent, { matchIndex }: Reply, appends: readonly Append[]): void {
    const [first] = appends;
    const ends = appends.flatMap((append) => endOf(append) ?? []);
    if (
      first === undefined ||
      ends.length < appends.length ||
      appends.some(({ term }) => term !== first.term)
    )
      return;
    const [least, most] = [Math.min(...ends), Math.max(...ends)];
    if (matchIndex !== null) this.matchExcess = Math.max(this.matchExcess, matchIndex - most);
    // A follower may accept a request, and acknowledge only the part that is already on its disk.
    const index =
      matchIndex === null ? least : Math.min(most, matchIndex - (least < most ? this.matchExcess : 0));
    const { from, to } = reply.message;
    const known = this.acknowledged.get(from);
    if (known?.leaderTerm === first.term) {
      if (index < known.entry.index) known.lateReply = reply;
      else if (index === known.entry.index && first.entryTerms?.length) known.lateReply ??= reply;
    }
    if (known !== undefined && (first.term - known.leaderTerm || index - known.entry.index) <= 0) return;
    const earlier = appends
      .flatMap((append) => this.previousOf(append) ?? [])
      .findLast((one) => one.index <= index);
    const term = this.logs.logOf(first.term, to).termAt(index) ?? earlier?.term;
    if (term !== undefined)
      this.acknowledged.set(from, { entry: { index, term }, leaderTerm: first.term, reply });
  }

  /** Only the refusal of the last acknowledged entry proves a loss. An earlier one may have gone into a snapshot. */
  private onRefusal(event: MessageEvent, reply: Reply, appends: readonly Append[]): Finding | null {
    const { answers, from } = event.message;
    const kept = this.keptBy(from, earliestDeliveryOf(answers));
    // A node that has heard of a later term may refuse for that reason, and still answer with the term of the request.
    if (kept === null || reply.term !== kept.leaderTerm || (this.termsHeard.get(from) ?? 0) > kept.leaderTerm)
      return null;
    this.count('keep-acknowledged');
    const { entry, leaderTerm } = kept;
    const log = this.logs.logOf(leaderTerm, event.message.to);
    const isAboutIt = ({ prevLogIndex, prevLogTerm, term }: Append): boolean =>
      term === leaderTerm && prevLogIndex === entry.index && prevLogTerm === log.termAt(entry.index);
    return appends.every(isAboutIt) ? this.loss(event, kept, null) : null;
  }

  private onStanding(event: MessageEvent, request: VoteRequest): Finding | null {
    const last = lastOf(request);
    if (last === null) return null;
    const kept = this.keptBy(event.message.from, event.order);
    if (kept !== null && kept.leaderTerm < request.term) {
      this.count('keep-acknowledged');
      if (isBehind(last, kept.entry)) return this.loss(event, kept, last);
    }
    return last.term > 0 ? this.checkOrigin(event, last, [0, -INDEX_SLACK, INDEX_SLACK]) : null;
  }

  private onVote(event: MessageEvent): Finding | null {
    const { answers, from: node, to: candidate } = event.message;
    const kept = this.keptBy(node, earliestDeliveryOf(answers));
    // A candidate that has won may get its vote again, when the voter already has its new entries.
    const lasts = answers.map(({ message: { reading } }) =>
      kept !== null && reading.kind === 'requestVote' && reading.term > kept.leaderTerm
        ? lastOf(reading)
        : null,
    );
    const last = lasts.at(-1);
    if (kept === null || !last || lasts.includes(null)) return null;
    this.count('up-to-date-vote');
    const { entry, reply } = kept;
    if (!lasts.every((one) => one !== null && isBehind(one, entry))) return null;
    return {
      kind: 'up-to-date-vote',
      node,
      candidate,
      last,
      entry,
      evidence: [...exchangeOf(reply), ...exchangeOf(event)],
    };
  }

  /** The sender says that it has `entry`, give or take one of `shifts`. */
  private checkOrigin(event: MessageEvent, entry: Position, shifts: readonly number[]): Finding | null {
    const node = event.message.from;
    const verdicts = shifts.map((shift) => this.logs.mayHold(node, { ...entry, index: entry.index + shift }));
    if (verdicts.includes(null)) return null;
    this.count('entries-from-leaders');
    if (verdicts.includes(true)) return null;
    return { kind: 'entries-from-leaders', node, entry, evidence: [...this.storyOf(node), event] };
  }

  private loss(event: MessageEvent, { entry }: Acknowledged, last: Position | null): Finding {
    const node = event.message.from;
    return {
      kind: 'keep-acknowledged',
      node,
      entry,
      last,
      evidence: [...this.storyOf(node), ...exchangeOf(event)],
    };
  }

  /** What the node acknowledged before the event with the order `since`, unless a later leader may have replaced it. */
  private keptBy(node: string, since: number): Acknowledged | null {
    const known = this.acknowledged.get(node);
    return known !== undefined &&
      known.reply.order < since &&
      this.logs.latestTermAt(node) <= known.leaderTerm
      ? known
      : null;
  }

  /** The messages that show how the node's log came about. */
  private storyOf(node: string): MessageEvent[] {
    const known = this.acknowledged.get(node);
    return [known?.reply, known?.lateReply, known?.lateSnapshot].flatMap((reply) =>
      reply === undefined ? [] : exchangeOf(reply),
    );
  }

  private previousOf(append: Append): Position | null {
    const [first] = this.logs.positionsIn({ ...append, entryTerms: null });
    return first ?? null;
  }
}

function lastOf({ lastLogIndex, lastLogTerm }: VoteRequest): Position | null {
  return lastLogIndex === null || lastLogTerm === null ? null : { index: lastLogIndex, term: lastLogTerm };
}

/** Section 5.4.1 defines which of two logs is more up to date. */
function isBehind(last: Position, entry: Position): boolean {
  return last.term < entry.term || (last.term === entry.term && last.index + INDEX_SLACK < entry.index);
}
