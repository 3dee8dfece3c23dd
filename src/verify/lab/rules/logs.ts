/**
 * What messages tell about logs. An AppendEntries describes the log of its term's leader, not that of its sender today, who may have been
 * deposed. Indexes count as the program's `prevLogIndex` does.
 */
import type { MessageEvent } from '../reader/events.js';
import { type Append, endOf } from '../reader/reading.js';
import type { Position } from './finding.js';

/** The log of one term's leader, as far as it was sent. */
export class LeaderLog {
  /** Null where the leader has contradicted itself. */
  private readonly terms = new Map<number, number | null>();
  end = Number.NEGATIVE_INFINITY;
  /** Up to here, the entries are from earlier terms. */
  inheritedEnd = Number.NEGATIVE_INFINITY;

  constructor(
    readonly term: number,
    readonly leader: string,
  ) {}

  termAt(index: number): number | null {
    return this.terms.get(index) ?? null;
  }

  add({ index, term }: Position): void {
    this.terms.set(index, !this.terms.has(index) || this.terms.get(index) === term ? term : null);
    if (term < this.term) this.inheritedEnd = Math.max(this.inheritedEnd, index);
  }
}

/** What one node has got from one term's leader. It may have refused all of it. */
interface Receipt {
  readonly log: LeaderLog;
  readonly indexes: Set<number>;
  /** It may have got any entry, as in a snapshot. */
  isOpaque: boolean;
  /** The highest index that it could acknowledge. */
  reach: number;
}

export class Logs {
  /** The first `prevLogIndex` of the run. Every log may begin with this much, such as a sentinel entry. */
  start: number | null = null;
  private readonly leaders = new Map<number, LeaderLog>();
  /** By node, then by term. */
  private readonly receipts = new Map<string, Map<number, Receipt>>();
  /** By node and term. A candidate may have won and added entries, and been killed before it sent any. */
  private readonly candidacies = new Set<string>();
  /** The last term in which each node has stood or voted. It refuses the entries of earlier ones, or breaks another rule. */
  private readonly electionTerms = new Map<string, number>();
  /** The nodes that may have got entries in a message that cannot be read. */
  private readonly obscure = new Set<string>();

  observe({ message: { from, reading, to }, type }: MessageEvent): void {
    if (reading.kind === 'append' && reading.isBare) return;
    if (type === 'sent' && reading.kind === 'requestVote') this.candidacies.add(`${from} ${reading.term}`);
    if (type === 'sent' && (reading.kind === 'requestVote' || (reading.kind === 'vote' && reading.isYes)))
      this.electionTerms.set(from, Math.max(this.electionTerms.get(from) ?? 0, reading.term ?? 0));
    if (type === 'sent' && reading.kind === 'append') this.learn(this.logOf(reading.term, from), reading);
    if (type !== 'delivered') return;
    if (reading.kind === 'append' && reading.term >= (this.electionTerms.get(to) ?? 0))
      this.receive(this.receiptOf(to, reading.term, from), reading);
    if (reading.kind === 'snapshot') this.receiptOf(to, reading.term, from).isOpaque = true;
    if (reading.kind === 'unread' && reading.isBulky) this.obscure.add(to);
  }

  /** The highest index that any leader has sent. No entry beyond it can be committed. */
  get end(): number {
    return Math.max(...[...this.leaders.values()].map(({ end }) => end));
  }

  logOf(term: number, leader: string): LeaderLog {
    const log = this.leaders.get(term) ?? new LeaderLog(term, leader);
    this.leaders.set(term, log);
    return log;
  }

  /** The entries whose terms an AppendEntries tells, with the one before the new ones. Terms below 1 are placeholders. */
  positionsIn({ entryTerms, prevLogIndex, prevLogTerm }: Append): Position[] {
    if (prevLogIndex === null) return [];
    return [prevLogTerm, ...(entryTerms ?? [])].flatMap((term, at) => {
      const index = prevLogIndex + at;
      return term !== null && term > 0 && index > (this.start ?? index) ? { index, term } : [];
    });
  }

  /** Whether the node can have this entry in its log. Null if that cannot be told. */
  mayHold(node: string, { index, term }: Position): boolean | null {
    if (this.start === null || this.obscure.has(node)) return null;
    const leader = this.leaders.get(term)?.leader;
    const mayHaveLed = leader === undefined ? this.candidacies.has(`${node} ${term}`) : leader === node;
    if (index <= this.start || mayHaveLed) return true;
    return this.receiptsOf(node).some(
      ({ indexes, isOpaque, log }) =>
        log.term >= term && (isOpaque || indexes.has(index)) && (log.termAt(index) ?? term) === term,
    );
  }

  /** The latest term in which a leader has reached the node. */
  latestTermAt(node: string): number {
    return this.obscure.has(node)
      ? Number.POSITIVE_INFINITY
      : Math.max(0, ...(this.receipts.get(node)?.keys() ?? []));
  }

  /** The most that a node can acknowledge to a leader, in the latest term in which that leader has reached it. */
  reachOf(node: string, leader: string): { readonly log: LeaderLog; readonly index: number } | null {
    const [latest] = this.receiptsOf(node)
      .filter(({ log }) => log.leader === leader)
      .sort((one, other) => other.log.term - one.log.term);
    if (latest === undefined) return null;
    return { log: latest.log, index: this.obscure.has(node) ? Number.POSITIVE_INFINITY : latest.reach };
  }

  private learn(log: LeaderLog, append: Append): void {
    this.start ??= append.prevLogIndex;
    log.end = Math.max(log.end, endOf(append) ?? log.end);
    for (const position of this.positionsIn(append)) log.add(position);
  }

  private receive(receipt: Receipt, append: Append): void {
    const count = append.entryTerms?.length ?? Number.POSITIVE_INFINITY;
    const end = endOf(append);
    if (end === null && count === 0) return;
    // Some programs leave out a `prevLogIndex` that is 0 or stands for an empty log.
    receipt.reach = Math.max(receipt.reach, end ?? Math.max(1, this.start ?? 1) + count);
    if (end === null) receipt.isOpaque = true;
    else for (let index = end - count + 1; index <= end; index += 1) receipt.indexes.add(index);
  }

  private receiptsOf(node: string): Receipt[] {
    return [...(this.receipts.get(node)?.values() ?? [])];
  }

  private receiptOf(node: string, term: number, leader: string): Receipt {
    const byTerm = this.receipts.get(node) ?? new Map<number, Receipt>();
    const log = this.logOf(term, leader);
    const receipt = byTerm.get(term) ?? {
      log,
      indexes: new Set(),
      isOpaque: false,
      reach: Number.NEGATIVE_INFINITY,
    };
    this.receipts.set(node, byTerm.set(term, receipt));
    return receipt;
  }
}
