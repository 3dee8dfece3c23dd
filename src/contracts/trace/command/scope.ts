/**
 * Identifies a command as it moves through the cluster: from the client's request to the index of its log
 * entry, its round of reads, or the ballots of its register. Steps are matched by these identifiers alone,
 * never by similarity, so steps of other commands are left out.
 */
import type { LogIndex, NodeId, Term } from '../../../protocols/consensus/types.js';
import type { PlacedStep, TracedRegister } from '../steps.js';

/** One request that the client sent to one node for the command. */
export interface AskedRequest {
  readonly node: NodeId;
  /** `host:port` of the client's side of the connection. */
  readonly client: string;
  /** Shortened by `shortCommand`. */
  readonly command: readonly string[];
  /** It only asks what became of the command, whose first node was lost. */
  readonly isInquiry?: true;
  /** On the same clock as the steps. */
  readonly askedMs: number;
  /** Null until the answer arrives. */
  answeredMs: number | null;
  /** Shortened. */
  answer: string | null;
}

interface ScopedEntry {
  readonly index: LogIndex;
  readonly term: Term;
  /** See the step `proposed`; null if the entry does not change the members. */
  readonly majoritiesOf: readonly (readonly NodeId[])[] | null;
  /** A later leader has put another entry in its place. */
  isLost?: true;
}

interface ScopedRound {
  readonly leader: NodeId;
  readonly round: number;
}

/** The period in which a node was working on a request of the client. */
interface Window {
  readonly node: NodeId;
  readonly fromMs: number;
  untilMs: number;
}

export class Scope {
  readonly entries: ScopedEntry[] = [];
  readonly rounds: ScopedRound[] = [];
  /** By the client's request. */
  readonly received = new Map<AskedRequest, Window>();
  /** Ballot and key; the ballot names the proposer. */
  private readonly registers = new Set<string>();
  private readonly origins = new Map<string, Window | null>();
  private readonly terms: { readonly term: Term; readonly fromMs: number }[] = [];
  private readonly forwards = new Set<string>();
  private readonly contexts = new Set<string>();
  private readonly questions = new Set<string>();
  private readonly requests = new Set<string>();
  /** Keys of current requests by node. Needed for a single-node cluster, which sends no messages. */
  private readonly startedKeys = new Map<NodeId, string>();
  /** Nodes whose next ReadIndex request to the leader belongs to the command. */
  private readonly askingLeader = new Set<NodeId>();

  /** `steps` are sorted by time. `isAlone`: the cluster has a single node. */
  constructor(
    asked: readonly AskedRequest[],
    steps: readonly PlacedStep[],
    private readonly isAlone: boolean,
  ) {
    const unmatched = [...asked];
    for (const step of steps) {
      if (step.type === 'requestReceived') this.match(step, unmatched);
      else this.take(step);
    }
  }

  hasOrigin(origin: string): boolean {
    return this.origins.has(origin);
  }

  hasForward(follower: NodeId, requestId: number): boolean {
    return this.forwards.has(`${follower}:${requestId}`);
  }

  hasContext(node: NodeId, context: number): boolean {
    return this.contexts.has(`${node}:${context}`);
  }

  hasQuestion(question: string): boolean {
    return this.questions.has(question);
  }

  hasRegister({ ballot, key }: TracedRegister): boolean {
    return this.registers.has(`${ballot} ${key}`);
  }

  /** The index of the command's first entry in the range, if any. One that was lost counts only for what happened in its own `term`. */
  entryIn(firstIndex: LogIndex, lastIndex: LogIndex, term?: Term): LogIndex | null {
    const isInRange = ({ index }: ScopedEntry): boolean => firstIndex <= index && index <= lastIndex;
    return (
      this.entries.find((entry) => isInRange(entry) && (!entry.isLost || entry.term === term))?.index ?? null
    );
  }

  /** The highest term in which a leader had sent entries or a heartbeat by then. */
  newestTerm(timeMs: number): Term | undefined {
    return this.terms.findLast(({ fromMs }) => fromMs <= timeMs)?.term;
  }

  /** The sets of voters that decide the entry, if it changes the members. */
  majoritiesOf(index: LogIndex | null | undefined): readonly (readonly NodeId[])[] | null {
    return this.entries.find((entry) => entry.index === index)?.majoritiesOf ?? null;
  }

  /** Whether `node` was working on a request of the client at that time. */
  isBusy(node: NodeId, timeMs: number): boolean {
    return [...this.received.values()].some(
      (window) => window.node === node && window.fromMs <= timeMs && timeMs <= window.untilMs,
    );
  }

  private match(step: Extract<PlacedStep, { type: 'requestReceived' }>, unmatched: AskedRequest[]): void {
    const position = unmatched.findIndex(
      ({ askedMs, client, command, node }) =>
        node === step.node &&
        client === step.client &&
        askedMs <= step.timeMs &&
        command[0]?.toUpperCase() === step.command[0]?.toUpperCase(),
    );
    const [request] = position < 0 ? [] : unmatched.splice(position, 1);
    if (request === undefined) return;
    const window = { node: step.node, fromMs: step.timeMs, untilMs: Number.POSITIVE_INFINITY };
    this.received.set(request, window);
    this.origins.set(step.origin, window);
  }

  private take(step: PlacedStep): void {
    switch (step.type) {
      case 'replySent': {
        const window = this.origins.get(step.origin);
        if (window) window.untilMs = step.timeMs;
        return;
      }
      case 'forwarded':
        if (!this.origins.has(step.origin)) return;
        this.forwards.add(`${step.node}:${step.requestId}`);
        this.origins.set(`${step.node}>${step.requestId}`, null);
        return;
      case 'proposed':
        if (this.origins.has(step.origin)) {
          const { index, term, majoritiesOf = null } = step;
          this.entries.push({ index, term, majoritiesOf });
        }
        return;
      case 'writeSettled':
        if (step.isDone || !this.origins.has(step.origin)) return;
        for (const entry of this.entries) entry.isLost = true;
        return;
      case 'readAsked':
      case 'readQueued':
      case 'messageSent':
        this.takeRead(step);
        return;
      default:
        this.takeRegister(step);
    }
  }

  /** A read is confirmed by the next round to begin, and by no other, unless a lease confirms it. */
  private takeRead(step: Extract<PlacedStep, { type: 'readAsked' | 'readQueued' | 'messageSent' }>): void {
    if (step.type === 'messageSent') {
      if (step.message.type === 'appendEntries' && step.message.term > (this.terms.at(-1)?.term ?? 0))
        this.terms.push({ term: step.message.term, fromMs: step.timeMs });
      // The request is sent at the end of the turn in which the read arrived, before any later one.
      if (step.message.type !== 'readIndex' || !this.askingLeader.delete(step.node)) return;
      this.questions.add(step.message.question);
      return;
    }
    if (step.type === 'readAsked') {
      if (!step.origins.some((origin) => this.origins.has(origin))) return;
      this.contexts.add(`${step.node}:${step.context}`);
      if (!step.isLeased) this.askingLeader.add(step.node);
    } else if (!this.questions.has(step.question)) return;
    if (!step.isLeased) this.rounds.push({ leader: step.node, round: step.afterRound + 1 });
  }

  private takeRegister(step: PlacedStep): void {
    if (step.type === 'requestStarted' && this.origins.has(step.origin)) {
      this.requests.add(`${step.node}:${step.request}`);
      this.startedKeys.set(step.node, step.key);
    } else if (step.type === 'roundSent' && this.requests.has(`${step.node}:${step.request}`)) {
      this.registers.add(`${step.ballot} ${step.key}`);
    } else if (step.type === 'registersDurable' && this.isAlone && this.isBusy(step.node, step.timeMs)) {
      const key = this.startedKeys.get(step.node);
      for (const record of step.records)
        if (record.key === key) this.registers.add(`${record.ballot} ${key}`);
    }
  }
}
