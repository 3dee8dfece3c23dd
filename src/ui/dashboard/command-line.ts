/** Runs the commands typed at the bottom of the dashboard. The REPL provides the implementation. */
import type { KeyUse } from '../../cluster/api/key-use.js';
import type { Completion } from '../repl/prompt/candidates.js';
import type { HistoryFile } from '../repl/prompt/history.js';
import type { RunsLines } from '../repl/prompt/loop.js';
import type { Quoting } from '../repl/session/parse-line.js';

export interface CommandLine extends RunsLines {
  /** The words with which a line can begin, in lower case. */
  readonly names: readonly string[];
  /** A line to show while the prompt is empty. */
  readonly example: string;
  /** Where typed lines are saved; omitted if they last only as long as the screen. */
  readonly historyFile?: HistoryFile;
  /** Whether the line ends within a quote; omitted if the commands have no quotes. */
  quoting?(line: string): Quoting;
  /** Candidates to replace the text from `start` to the cursor. Never rejects. */
  complete(line: string, cursor: number): Promise<Completion>;
  /** What could be typed next; null: no hint. */
  hint(line: string, cursor: number): string | null;
  /** Whether MULTI or WATCH ties the next lines to this cluster; omitted if there are no such commands. */
  hasTransaction?(): boolean;
  close(): void;
}

/** A line that has run. */
export interface AnsweredLine {
  readonly line: string;
  readonly ok: boolean;
  /** Its last write, or else its first use of a key; null if it has neither. */
  readonly use: KeyUse | null;
}
