/** The result of a run, as data. */

import { STAGES, type Stage, TESTS } from './catalog.js';
import { type Doubt, doubtOf } from './doubt.js';
import type { Observations } from './observations.js';
import type { LabPlan } from './plan.js';
import type { ReportedFinding } from './reported-finding.js';
import type { Rule } from './rules/finding.js';
import type { FaultTally, Scores, TestResult } from './scores.js';
import type { Workbench } from './workbench.js';

/** `elects` is skipped for a program that serves clients, but whose leader cannot be seen. So are the stages that `--only` leaves out. */
export type StageResult = 'passed' | 'failed' | 'skipped' | 'interrupted' | 'not reached';

const UNREAD_TYPES_MAX = 10;

export interface LabReport {
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown';
  /** Why the verdict is `Unknown`. */
  readonly doubt: Doubt | null;
  /** Also with a finding, after which there is no doubt. */
  readonly isInterrupted: boolean;
  readonly plan: LabPlan;
  readonly stages: readonly { readonly name: Stage; readonly result: StageResult }[];
  readonly tests: readonly TestResult[];
  readonly finding: ReportedFinding | null;
  readonly rules: readonly { readonly name: Rule; readonly checks: number }[];
  readonly history: { readonly answered: number; readonly isUndecided: boolean };
  readonly faults: readonly FaultTally[];
  /** The types of the messages between nodes that could not be read. */
  readonly unread: readonly string[];
  /** The fields of Figure 2 that were not found in the messages that could be read. */
  readonly missingFields: readonly string[];
  readonly electionMs: number | null;
  readonly heartbeatMs: number | null;
  /** The nodes keep their state outside their folders, so the tests could not have fresh ones. */
  readonly sharesNodes: boolean;
  readonly folder: string;
  readonly isRecordingCut: boolean;
}

interface Outcome {
  readonly bench: Pick<Workbench, 'folder' | 'recording'>;
  readonly plan: LabPlan;
  readonly scores: Scores;
  readonly seen: Observations;
  readonly isInterrupted: boolean;
}

/** A run by hand has no tests, so it passes its own finding. */
export function reportOf(outcome: Outcome, finding = outcome.scores.finding): LabReport {
  const { bench, isInterrupted, plan, scores, seen } = outcome;
  const { electionMs, heartbeatMs, history, looksLikeRaft, missingFields, rules, sharesNodes, unread } = seen;
  const tests = scores.results;
  const doubt = isInterrupted
    ? 'interrupted'
    : doubtOf({
        tests,
        only: plan.only,
        isStrict: plan.isStrict === true,
        looksLikeRaft,
        unchecked: rules.flatMap(({ checks, name }) => (checks === 0 ? name : [])),
        hasUnread: unread.length + missingFields.length > 0,
        isHistoryUndecided: history.isUndecided,
      });
  return {
    verdict: finding !== null ? 'Illegal' : doubt === null ? 'Ok' : 'Unknown',
    doubt: finding === null ? doubt : null,
    isInterrupted,
    plan,
    stages: STAGES.map((name) => ({ name, result: resultOf(name, outcome) })),
    tests,
    finding,
    rules,
    history,
    faults: scores.faults,
    unread: unread.slice(0, UNREAD_TYPES_MAX),
    missingFields,
    electionMs,
    heartbeatMs,
    sharesNodes,
    folder: bench.folder,
    isRecordingCut: bench.recording.isCut,
  };
}

function resultOf(stage: Stage, { isInterrupted, scores }: Outcome): StageResult {
  const tests = scores.results.filter((test) => test.stage === stage && scores.planned.includes(test.name));
  if (tests.some(({ result }) => result === 'failed')) return 'failed';
  if (isInterrupted && TESTS[scores.current ?? 'init'].stage === stage) return 'interrupted';
  if (tests.some(({ result }) => result === 'passed')) return 'passed';
  return tests.length === 0 || (stage === 'elects' && tests[0]?.obstacle === 'not-raft')
    ? 'skipped'
    : 'not reached';
}
