/** Counts the commands of this node's clients and their errors, for `INFO commandstats` and `INFO errorstats`. */

import type { CommandSpecification } from '../../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { looksUpKeys } from './key-lookups.js';

/** Scripts may invent any number of codes. */
const ERROR_CODES_MAX = 128;
const ERROR_CODE_LENGTH_MAX = 32;

/** The figures of one command or subcommand. */
export class Tally {
  calls = 0;
  /** From the start of each call to its reply, so including replication and blocking. */
  totalMs = 0;
  rejected = 0;
  failed = 0;

  /** `reader`: the command, if it counts for hits and misses. */
  constructor(readonly reader: CommandSpecification | null) {}
}

type Fields = readonly (readonly [name: string, value: string])[];

export class CommandStatistics {
  errorReplies = 0;
  private readonly tallies = new Map<string, Tally>();
  private readonly errors = new Map<string, number>();

  tallyOf(command: CommandSpecification, words: readonly BinaryString[]): Tally {
    const { name, subcommands } = command;
    const subcommand = subcommands === null ? '' : upperCase(words[1] ?? '');
    const key = subcommands?.has(subcommand) === true ? `${name}|${subcommand}` : name;
    let tally = this.tallies.get(key);
    if (tally === undefined) {
      tally = new Tally(looksUpKeys(command) ? command : null);
      this.tallies.set(key, tally);
    }
    return tally;
  }

  /** Counts a reply. `tally` is null if no command has run for it. */
  answered(tally: Tally | null, reply: Reply, tookMs: number): void {
    const isError = reply instanceof ErrorReply;
    if (isError) this.countError(reply);
    if (tally === null) return;
    tally.calls += 1;
    tally.totalMs += tookMs;
    if (isError) tally.failed += 1;
  }

  /** Running commands keep their tallies, so these are not replaced. */
  reset(): void {
    for (const tally of this.tallies.values()) Object.assign(tally, new Tally(tally.reader));
    this.errors.clear();
    this.errorReplies = 0;
  }

  commandFields(): Fields {
    return [...this.tallies]
      .filter(([, { calls, rejected }]) => calls + rejected > 0)
      .map(([name, { calls, failed, rejected, totalMs }]) => {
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

  private countError(error: ErrorReply): void {
    this.errorReplies += 1;
    const code = (error.code ?? 'ERR').slice(0, ERROR_CODE_LENGTH_MAX);
    const count = this.errors.get(code) ?? 0;
    if (count > 0 || this.errors.size < ERROR_CODES_MAX) this.errors.set(code, count + 1);
  }
}
