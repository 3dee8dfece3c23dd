/** A script that keeps its node from doing anything else. */
import { durationText } from '../../base/text/duration.js';
import { visible } from '../../base/text/printable.js';

/** A script is long from this time on. Only then do others learn of it, and only then can they end it. */
export const LONG_SCRIPT_MS = 500;

const SHOWN_DIGITS = 8;
const STEP_MS = 100;

export interface LongScript {
  readonly node: string;
  /** As for EVALSHA. */
  readonly sha: string;
  /** Its opening comment, or else a line of it. */
  readonly title?: string;
  readonly runningMs: number;
}

/** For example `script e0e1f9fa (Moves a job)`. */
export function nameScript({ sha, title }: Pick<LongScript, 'sha' | 'title'>): string {
  return `script ${sha.slice(0, SHOWN_DIGITS)}${title === undefined ? '' : ` (${visible(title)})`}`;
}

/** The words that follow the name of the node, such as `has been busy for 3.2 s with script e0e1f9fa`. */
export function describeLongScript(script: LongScript): string {
  const shownMs = Math.round(script.runningMs / STEP_MS) * STEP_MS;
  return `has been busy for ${durationText(shownMs)} with ${nameScript(script)}`;
}
