/** What `run --explore` has found, as `--json` prints it. */

type Outcome = 'failed' | 'hung' | 'passed' | 'never struck';

/** `unclear`: it was sent again and changed data again, but runs without faults repeat it too, and not equally often. */
export type AppliedTwice = 'yes' | 'no' | 'unclear';

export interface Subject {
  /** The command with the shape of its keys, such as `SET order:*`. */
  readonly request: string;
  /** The first comment or line of a script; null for other commands. */
  readonly title: string | null;
  readonly isWrite: boolean;
  readonly effect: string;
}

export interface RunSummary {
  /** Null if the command hung. */
  readonly exitCode: number | null;
  readonly durationMs: number;
  /** How many the application sent. */
  readonly commands: number;
  /** The file with the output of the command. */
  readonly output: string;
}

export interface Attempt extends Subject, RunSummary {
  readonly outcome: Outcome;
  /** Whether the fault struck any request. If it struck another one than intended, `note` says so. */
  readonly struck: boolean;
  readonly appliedTwice: AppliedTwice;
  readonly note: string | null;
  /** As typed after `conclave fault`. */
  readonly fault: string;
  /** The command line that repeats the run. */
  readonly repeat: string;
}

export interface Untried extends Subject {
  readonly reason: 'budget' | 'interrupted' | 'not chosen' | 'error';
}

export interface Exploration {
  /** `empty`: no fault struck, so the runs show nothing. */
  readonly verdict: 'passed' | 'failed' | 'fails without faults' | 'empty' | 'interrupted';
  /** The run without faults; null if it was interrupted. */
  readonly firstRun: RunSummary | null;
  /** Another one without faults in the end, if a finding needed that check. */
  readonly controlRun: RunSummary | null;
  readonly writes: number;
  /** Null if reads were not recorded. */
  readonly reads: number | null;
  readonly faultsStruck: number;
  readonly runs: readonly Attempt[];
  readonly untried: readonly Untried[];
  readonly warnings: readonly string[];
  readonly timeLimitMs: number | null;
  /** The median of what a run with a fault took beyond the time of the command; null without such runs. */
  readonly overheadMs: number | null;
  /** It has the output of each run. */
  readonly folder: string;
}

export function hasFailed({ outcome }: Attempt): boolean {
  return outcome === 'failed' || outcome === 'hung';
}
