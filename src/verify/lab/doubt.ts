/** Decides whether a run without a finding has checked enough to be a pass. */
import { isFault, isOfSort, type TestName } from './catalog.js';
import type { Rule } from './rules/finding.js';
import type { TestResult } from './scores.js';

/** Why the verdict is unknown. */
export type Doubt = 'interrupted' | 'history' | 'unread' | 'busy' | 'unreached' | 'unchecked' | 'strict';

/** Every election shows these, also without a log. */
const ELECTION_RULES: readonly Rule[] = ['one-vote', 'elected-by-majority', 'one-leader'];

export interface Coverage {
  readonly tests: readonly TestResult[];
  readonly only: readonly TestName[] | undefined;
  readonly isStrict: boolean;
  readonly looksLikeRaft: boolean;
  readonly unchecked: readonly Rule[];
  /** Some messages could not be read, or lacked fields. */
  readonly hasUnread: boolean;
  readonly isHistoryUndecided: boolean;
}

export function doubtOf(coverage: Coverage): Doubt | null {
  const { hasUnread, isHistoryUndecided, looksLikeRaft, only, tests } = coverage;
  const planned = tests.filter(({ obstacle }) => obstacle !== 'not-chosen' && obstacle !== 'faults');
  const open = planned.filter(({ result }) => result !== 'passed');
  const hasLog = planned.some(({ stage }) => stage === 'serves');
  const isUnchecked =
    looksLikeRaft && coverage.unchecked.some((rule) => hasLog || ELECTION_RULES.includes(rule));
  if (isHistoryUndecided) return 'history';
  if (isUnchecked && hasUnread) return 'unread';
  if (open.some(({ obstacle }) => obstacle === 'busy')) return 'busy';
  if (open.some(({ obstacle }) => obstacle === 'no-entries')) return 'unreached';
  if (coverage.isStrict && open.length > 0) return 'strict';
  if (only !== undefined) return open.some(({ name }) => only.includes(name)) ? 'unreached' : null;
  if (open.some(({ name }) => isOfSort(name, 'absence'))) return 'unreached';
  const timed = planned.filter(
    ({ name, stage }) => stage === 'survives' && isFault(name) && !isOfSort(name, 'absence'),
  );
  if (looksLikeRaft && timed.length > 0 && timed.every((test) => open.includes(test))) return 'unreached';
  // A failover between two writes gives every rule something to check.
  return isUnchecked && planned.some(({ name }) => name === 'leader-away') ? 'unchecked' : null;
}
