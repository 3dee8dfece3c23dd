/**
 * Scans all registers in a joint configuration, so that a majority of the new voters has every value, tombstones
 * included. Any register that they do not all have in the same state is accepted again unchanged, by a round of its own
 * (CASPaxos, section 2.3: "rescan"; the identity function).
 *
 * The registers are listed page by page by a quorum, and a few pages of rounds run at a time, so clients are served
 * meanwhile and no turn takes long.
 */
import type { NodeId } from '../../consensus/types.js';
import { type Ballot, isBefore, isSameBallot } from '../ballot.js';
import type { Scanned, ScanProgress } from '../messages.js';
import type { End } from '../operation.js';
import type { Proposer } from '../proposer.js';
import type { PaxosState } from '../state.js';

const PAGE_REGISTERS = 1024;
const ROUNDS_AT_ONCE = 256;

export class RegisterScan<Reply> {
  /** Higher than the counter of every ballot that a majority of the old voters had promised before the scan. */
  floor = 0;
  private readonly number: number;
  /** Where the page starts that is being requested; null if none is. */
  private page: number | null = null;
  private nextPage: number | null = 0;
  private readonly answers = new Map<NodeId, Scanned>();
  /** Nodes that did not answer the last request in time, and are not waited for. */
  private readonly silent = new Set<NodeId>();
  private readonly waiting: string[] = [];
  private running = 0;
  private scanned = 0;
  private total = 0;
  private sentTick = 0;
  private isStopped = false;

  constructor(
    private readonly state: PaxosState,
    private readonly proposer: Proposer<Reply>,
  ) {
    this.number = state.nextBallot().counter;
    this.proceed();
  }

  get progress(): ScanProgress {
    return { scanned: this.scanned, total: Math.max(this.scanned, this.total) };
  }

  /** Whether a majority of the new voters has every value. */
  get isDone(): boolean {
    return this.nextPage === null && this.page === null && this.waiting.length === 0 && this.running === 0;
  }

  /** The configuration has changed: another scan may have been faster. */
  stop(): void {
    this.isStopped = true;
  }

  tick(): void {
    const { nowTick, nodes, options } = this.state;
    if (this.page === null || nowTick - this.sentTick < options.resendTicks) return;
    for (const node of nodes) if (!this.answers.has(node)) this.silent.add(node);
    if (this.isAnswered) this.merge();
    else this.request(this.page);
  }

  handleScanned(message: Scanned): void {
    if (this.isStopped || message.scan !== this.number || message.page !== this.page) return;
    this.answers.set(message.from, message);
    this.silent.delete(message.from);
    this.floor = Math.max(this.floor, message.counter + 1);
    this.total = Math.max(this.total, message.size);
    if (this.isAnswered) this.merge();
  }

  /** A quorum has answered, and so has every node that usually does. */
  private get isAnswered(): boolean {
    const { nodes, voters } = this.state;
    const isWaiting = nodes.some((node) => !this.answers.has(node) && !this.silent.has(node));
    return !isWaiting && voters.isQuorum(voters.bitsOf(this.answers.keys()));
  }

  private proceed(): void {
    if (this.isStopped) return;
    while (this.running < ROUNDS_AT_ONCE) {
      const key = this.waiting.pop();
      if (key === undefined) break;
      this.accept(key);
    }
    if (this.waiting.length === 0 && this.page === null && this.nextPage !== null)
      this.request(this.nextPage);
  }

  private request(page: number): void {
    const { state } = this;
    this.page = page;
    this.sentTick = state.nowTick;
    for (const node of state.nodes) {
      if (this.answers.has(node)) continue;
      const addressed = { ...state.addressed(node), scan: this.number, page };
      state.send({ ...addressed, type: 'scan', countMax: PAGE_REGISTERS });
    }
  }

  /** The answers cover all registers up to the end of the shortest one. */
  private merge(): void {
    const { registers } = this.state.durable;
    const ends = [...this.answers.values()].map(({ next }) => next ?? Number.POSITIVE_INFINITY);
    const end = Math.min(...ends);
    const newest = new Map<string, Ballot>();
    for (const answer of this.answers.values()) {
      for (const { key, ballot } of answer.registers) {
        const known = newest.get(key) ?? null;
        if ((known === null || isBefore(known, ballot)) && registers.placeOf(key) < end)
          newest.set(key, ballot);
      }
    }
    const missing = this.missing(newest);
    this.scanned += newest.size - missing.length;
    this.waiting.push(...missing);
    this.nextPage = end === Number.POSITIVE_INFINITY ? null : end;
    this.page = null;
    this.answers.clear();
    this.proceed();
  }

  /** The registers whose newest acceptance is missing on a new voter. One that joins has to have answered. */
  private missing(newest: ReadonlyMap<string, Ballot>): readonly string[] {
    const { voters, votersOutgoing } = this.state.configuration;
    const holders = voters.filter((id) => this.answers.has(id) || !votersOutgoing.includes(id));
    const held = holders.map((id) => {
      const registers = this.answers.get(id)?.registers ?? [];
      return new Map(registers.map(({ key, ballot }) => [key, ballot]));
    });
    const isHeld = ([key, ballot]: readonly [string, Ballot]): boolean =>
      held.every((ballots) => isSameBallot(ballots.get(key) ?? null, ballot));
    return [...newest].filter((register) => !isHeld(register)).map(([key]) => key);
  }

  private accept(key: string): void {
    const { nowTick, options } = this.state;
    this.running += 1;
    const end = (result: End<Reply>): void => {
      this.running -= 1;
      if (result.type === 'chosen') this.scanned += 1;
      else this.waiting.push(key);
      this.proceed();
    };
    this.proposer.add(key, {
      name: null,
      change: (state) => ({ state, reply: null }),
      deadlineTick: nowTick + options.requestTicks,
      isCollection: false,
      end,
    });
  }
}
