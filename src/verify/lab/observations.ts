/** What the judges of all tries have seen together. */
import type { LabRun } from './lab-run.js';
import { FIELDS, type Field } from './reader/reading.js';
import { RULES, type Rule } from './rules/finding.js';
import type { Judge } from './rules/judge.js';

type Summary = Pick<Judge, 'checks' | 'fields' | 'looksLikeRaft' | 'unread'> &
  Pick<Judge['history'], 'answered' | 'isUndecided'>;

export class Observations {
  electionMs: number | null = null;
  heartbeatMs: number | null = null;
  /** The nodes keep their state outside their folders, so the tests could not have fresh ones. */
  sharesNodes = false;
  /** Whole judges would keep every message in memory. */
  private readonly summaries: Summary[] = [];

  /** Adding the same run again replaces what it had shown before. */
  add({ judge, pace }: Pick<LabRun, 'judge' | 'pace'>): this {
    const { checks, fields, history, looksLikeRaft, unread } = judge;
    const { answered, isUndecided } = history;
    if (this.summaries.at(-1)?.checks === checks) this.summaries.pop();
    this.summaries.push({ checks, fields, looksLikeRaft, unread, answered, isUndecided });
    this.electionMs = pace.electionMs ?? this.electionMs;
    this.heartbeatMs = pace.heartbeatMs ?? this.heartbeatMs;
    return this;
  }

  get rules(): { readonly name: Rule; readonly checks: number }[] {
    return RULES.map((name) => ({ name, checks: this.sum(({ checks }) => checks.get(name) ?? 0) }));
  }

  get history(): { readonly answered: number; readonly isUndecided: boolean } {
    return {
      answered: this.sum(({ answered }) => answered),
      isUndecided: this.summaries.some(({ isUndecided }) => isUndecided),
    };
  }

  get hasWrites(): boolean {
    return this.history.answered > 0;
  }

  get looksLikeRaft(): boolean {
    return this.summaries.some(({ looksLikeRaft }) => looksLikeRaft);
  }

  get unread(): string[] {
    return [...new Set(this.summaries.flatMap(({ unread }) => [...unread.keys()]))];
  }

  get missingFields(): Field[] {
    return FIELDS.filter((field) => {
      const found = this.summaries.map(({ fields }) => fields.get(field));
      return found.includes(false) && !found.includes(true);
    });
  }

  private sum(countOf: (summary: Summary) => number): number {
    return this.summaries.reduce((total, summary) => total + countOf(summary), 0);
  }
}
