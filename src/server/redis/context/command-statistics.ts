/** Counts the commands of this node's clients and their errors, for `INFO commandstats` and `INFO errorstats`. */

import { type CommandSpecification, calledIn } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { ObservedRequest, RequestObserver } from '../monitoring/request-observer.js';

/** Scripts may invent any number of codes. */
const ERROR_CODES_MAX = 128;
const ERROR_CODE_LENGTH_MAX = 32;

/** The figures of one command or subcommand. */
class Tally {
  calls = 0;
  /** From the start of each call to its reply, so including replication and blocking. */
  totalMs = 0;
  rejected = 0;
  failed = 0;
}

type Fields = readonly (readonly [name: string, value: string])[];

export class CommandStatistics implements RequestObserver {
  errorReplies = 0;
  private readonly tallies = new Map<string, Tally>();
  private readonly errors = new Map<string, number>();

  /** `failed` hears of each error. As an observer of its own, it would cost every request a call. */
  constructor(private readonly failed: (request: ObservedRequest, error: ErrorReply) => void) {}

  /** The time of a transaction counts for EXEC. */
  executed(request: ObservedRequest, reply: Reply): void {
    const { specification, words } = request;
    if (reply instanceof ErrorReply) this.countError(request, reply);
    if (specification !== null) this.countCall(this.tallyOf(specification, words), reply, 0);
  }

  answered(request: ObservedRequest, reply: Reply, waitedMs: number): void {
    const { specification, stage, words } = request;
    if (reply instanceof ErrorReply) this.countError(request, reply);
    if (specification === null) return;
    if (stage === 'accepted') this.countCall(this.tallyOf(specification, words), reply, waitedMs);
    else if (stage === 'rejected') this.tallyOf(specification, words).rejected += 1;
  }

  reset(): void {
    this.tallies.clear();
    this.errors.clear();
    this.errorReplies = 0;
  }

  commandFields(): Fields {
    return [...this.tallies].map(([name, { calls, failed, rejected, totalMs }]) => {
      const microseconds = Math.round(totalMs * 1000);
      const perCall = (microseconds / Math.max(1, calls)).toFixed(2);
      return [
        `cmdstat_${name.toLowerCase()}`,
        `calls=${calls},usec=${microseconds},usec_per_call=${perCall},rejected_calls=${rejected},failed_calls=${failed}`,
      ];
    });
  }

  errorFields(): Fields {
    return [...this.errors].map(([code, count]) => [`errorstat_${code}`, `count=${count}`]);
  }

  private countCall(tally: Tally, reply: Reply, tookMs: number): void {
    tally.calls += 1;
    tally.totalMs += tookMs;
    if (reply instanceof ErrorReply) tally.failed += 1;
  }

  private tallyOf(command: CommandSpecification, words: readonly BinaryString[]): Tally {
    const { name } = calledIn(command, words);
    let tally = this.tallies.get(name);
    if (tally === undefined) {
      tally = new Tally();
      this.tallies.set(name, tally);
    }
    return tally;
  }

  private countError(request: ObservedRequest, error: ErrorReply): void {
    this.failed(request, error);
    this.errorReplies += 1;
    const code = (error.code ?? 'ERR').slice(0, ERROR_CODE_LENGTH_MAX);
    const count = this.errors.get(code) ?? 0;
    if (count > 0 || this.errors.size < ERROR_CODES_MAX) this.errors.set(code, count + 1);
  }
}
