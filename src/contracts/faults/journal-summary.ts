/** What the records of a journal add up to. Its size is bounded, however many there were. */
import { Random } from '../../base/random/random.js';
import type { CommandRule } from './command-rule.js';
import type { FaultReport, JournalRecord, Strike } from './journal.js';
import { forgetOldest, RepeatCounter, type SavedRepeats } from './repeats.js';

const DETAILS_MAX = 1000;
/** Of the details as JSON. Only strikes with very long keys reach it. */
const DETAILS_BYTES_MAX = 512 * 1024;
/** A script that is forgotten gets NOSCRIPT once more. */
const SCRIPTS_MAX = 10_000;

export type StrikeChoice = Pick<CommandRule, 'probability' | 'seed' | 'skip' | 'times'>;

interface SavedSummary {
  readonly matched: number;
  readonly chosen: number;
  readonly strikes: number;
  readonly random: readonly number[];
  readonly details: readonly Strike[];
  readonly scripts: readonly string[];
  readonly repeats: SavedRepeats;
}

/** Every node replays the matches with the same seed, so all agree on which of them are struck. */
export class JournalSummary {
  strikes = 0;
  repeats = new RepeatCounter();
  /** The scripts that the master has been sent since the last failover. */
  scripts = new Set<string>();
  private matched = 0;
  /** The matches that were chosen for a strike. Each strike follows in a record of its own. */
  private chosen = 0;
  private readonly details: Strike[] = [];
  private detailsBytes = 0;
  private readonly random: Random;

  /** `choice` is null for a reader that decides no strikes. */
  constructor(private readonly choice: StrikeChoice | null) {
    this.random = new Random(choice?.seed ?? 0, 'command');
  }

  /** Reads what `encode` wrote. If that is damaged, the counts begin again. */
  static decode(line: string, choice: StrikeChoice | null): JournalSummary {
    const summary = new JournalSummary(choice);
    try {
      const { chosen, details, matched, random, repeats, scripts, strikes }: SavedSummary = JSON.parse(line);
      if (![chosen, matched, strikes, ...random, ...repeats.totals].every(Number.isSafeInteger))
        return summary;
      Object.assign(summary, { chosen, matched, strikes });
      summary.random.state = random;
      summary.scripts = new Set(scripts);
      summary.repeats = new RepeatCounter(repeats);
      for (const strike of details) summary.addDetail(strike);
      return summary;
    } catch {
      return new JournalSummary(choice);
    }
  }

  encode(): string {
    const { chosen, details, matched, random, repeats, scripts, strikes } = this;
    const parts = { random: random.state, scripts: [...scripts], repeats: repeats.saved() };
    return `${JSON.stringify({ matched, chosen, strikes, details, ...parts } satisfies SavedSummary)}\n`;
  }

  get report(): FaultReport {
    const { details, matched, repeats, strikes } = this;
    return { matched, strikes, details, repeats: repeats.totals };
  }

  /** Whether the fault has struck as often as it may. */
  get isSpent(): boolean {
    return this.chosen >= (this.choice?.times ?? Number.POSITIVE_INFINITY);
  }

  private get keepsDetails(): boolean {
    return this.details.length < DETAILS_MAX && this.detailsBytes < DETAILS_BYTES_MAX;
  }

  /** Returns true for a match that is to be struck. */
  add(record: JournalRecord): boolean {
    switch (record.type) {
      case 'match':
        return this.addMatch();
      case 'strike':
        this.addStrike();
        this.addDetail(record);
        break;
      case 'script':
        forgetOldest(this.scripts.add(record.sha), SCRIPTS_MAX);
        break;
      case 'sending':
      case 'unanswered':
        this.repeats.add(record);
        break;
      case 'seal':
    }
    return false;
  }

  private addMatch(): boolean {
    const { choice } = this;
    this.matched += 1;
    if (choice === null || this.matched <= choice.skip || this.isSpent) return false;
    if (!this.random.chance(choice.probability)) return false;
    this.chosen += 1;
    return true;
  }

  private addStrike(): void {
    this.strikes += 1;
    if (this.scripts.size > 0) this.scripts.clear();
  }

  private addDetail({ atMs, command, keys, node }: Strike): void {
    if (!this.keepsDetails) return;
    const strike = { atMs, node, command, keys };
    this.details.push(strike);
    this.detailsBytes += Buffer.byteLength(JSON.stringify(strike));
  }
}
