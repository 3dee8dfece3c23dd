/** What the explorer and the transformed code of a test tell each other, through three files. */

/** Holds the path of the file with the `OverlapOrder` for the running test. Only then is the project's code transformed. */
export const OVERLAP_VARIABLE = 'CONCLAVE_EXPLORE_OVERLAP';
/** The global through which transformed code reaches the runtime. */
export const RUNTIME_NAME = '__conclaveOverlap';

/** It has one line of JSON for each `BodyRecord`, and is emptied for each test. */
export const recordsFile = (orderFile: string): string => `${orderFile}.records`;
/** It has a line with the path of each transformed file that has run. */
export const transformedFile = (orderFile: string): string => `${orderFile}.files`;

/** A statement at the top level of a test's body. */
export interface Statement {
  readonly line: number;
  readonly text: string;
  readonly awaits: boolean;
  /** The methods that it calls within its `await`. */
  readonly methods: readonly string[];
}

/** Two statements that a test awaits in turn, of which the second does not use the result of the first. All numbers are places in the body. */
export interface StatementPair {
  readonly first: number;
  readonly second: number;
  /** The declarations between them that the second one may need. The other statements between them run after both. */
  readonly prepare: readonly number[];
  /** The later statements that only look at what the two have returned. */
  readonly ofResults: readonly number[];
}

export interface TestBody {
  /** An absolute path without symbolic links. */
  readonly file: string;
  readonly line: number;
  readonly statements: readonly Statement[];
  readonly pairs: readonly StatementPair[];
}

/** A moment at which a call can be held: just before a function is called, or just after an awaited value has arrived. */
export interface HoldPoint {
  /** As `siteOf` writes it. */
  readonly site: string;
  readonly side: 'before' | 'after';
  /** How often the call has come to this side of the site before. */
  readonly skip: number;
}

export function siteOf(file: string, line: number, column: number, functionName: string): string {
  return `${line}:${column}:${functionName}:${file}`;
}

export function frameOfSite(site: string): { file: string; line: number; function: string } {
  const [line, , name = '', ...file] = site.split(':');
  return { file: file.join(':'), line: Number(line), function: name };
}

export interface PairOrder {
  /** An order applies only once, even if its body runs several times in the test. */
  readonly id: string;
  readonly body: Pick<TestBody, 'file' | 'line'>;
  /** The statement that begins, and the one that runs while it is held, or else after it. */
  readonly held: number;
  readonly other: number;
  readonly at: HoldPoint | null;
  /** The other call may wait for the held one, so that goes on after this time. */
  readonly holdMsMax: number;
  /** After this time, the rest of the body counts as hung. */
  readonly limitMs: number;
}

/** `measure` runs every body as it is written, and notes when each statement comes to which points. */
export type OverlapOrder = 'measure' | PairOrder;

/** Times are those of the system's monotonic clock. */
export interface MeasuredStatement {
  readonly startMs: number;
  readonly endMs: number;
  readonly points: readonly (HoldPoint & { readonly atMs: number })[];
}

/** How a statement has ended, unless it has succeeded. */
export interface StatementFailure {
  readonly statement: number;
  /** `crash` is an error that the language raises at a mistake in the project's code. */
  readonly kind: 'assertion' | 'crash' | 'error';
  /** What an assertion has seen, or else the error. */
  readonly text: string;
}

export interface PairRecord {
  readonly type: 'pair';
  readonly startMs: number;
  /** Null if the call did not come to its point, or had none. */
  readonly hold: { readonly fromMs: number; readonly untilMs: number; readonly wasCutShort: boolean } | null;
  /** In a serial order: what the call that came first has done. */
  readonly measured: MeasuredStatement | null;
  /** When both calls had ended; null if they never did. */
  readonly endMs: number | null;
  readonly failures: readonly StatementFailure[];
  readonly hasHung: boolean;
}

export type BodyRecord =
  | { readonly type: 'measured'; readonly body: TestBody; readonly statements: readonly MeasuredStatement[] }
  /** The body awaits several calls, but its statements cannot be run one by one. */
  | { readonly type: 'whole'; readonly reason: string }
  | PairRecord;
