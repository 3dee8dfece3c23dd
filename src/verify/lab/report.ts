/** The result of a run, as data. */

import { type FaultName, isOfSort, STAGES, type Stage, type TestName } from './catalog.js';
import { type Diagnosis, diagnoseStall, isAnsweredAlone } from './diagnosis.js';
import { type Doubt, doubtOf } from './doubt.js';
import type { LabRun } from './lab-run.js';
import type { LabPlan } from './plan.js';
import type { LabEvent } from './reader/events.js';
import type { Finding, Rule } from './rules/finding.js';
import type { FaultTally, Scores, TestResult } from './scores.js';

/** `elects` is skipped for a program that serves clients, but whose leader cannot be seen. So are the stages that `--only` leaves out. */
export type StageResult = 'passed' | 'failed' | 'skipped' | 'interrupted' | 'not reached';

const LOG_LINES_SHOWN = 8;
/** stderr and stdout are different pipes, so a line about a message may be read a moment after it. */
const LOG_LAG_MS = 20;
const UNREAD_TYPES_MAX = 10;

export type ReportedFinding = Finding & {
  readonly atMs: number;
  readonly fault: FaultName | null;
  readonly test?: TestName | null;
  /** Only for a finding on progress. */
  readonly diagnosis: Diagnosis | null;
  /** The evidence ends with an answer to a client that no follower had confirmed. */
  readonly isAnsweredAlone: boolean;
  readonly missingFields: readonly string[];
  /** The restarts between the first message of the evidence and the finding. */
  readonly restarts: readonly {
    readonly node: string;
    readonly atMs: number;
    readonly order: number;
    readonly hasStored: boolean;
  }[];
  /** The last lines of the node, or of the last leader if no node is to blame. */
  readonly stderr: { readonly node: string; readonly lines: readonly string[] };
};

export interface LabReport {
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown';
  /** Why the verdict is `Unknown`. */
  readonly doubt: Doubt | null;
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
  readonly folder: string;
  readonly isRecordingCut: boolean;
}

interface Outcome {
  readonly run: LabRun;
  readonly plan: LabPlan;
  readonly results: ReadonlyMap<Stage, StageResult>;
  readonly scores: Scores;
  readonly restarts: readonly LabEvent[];
}

export function reportOf(outcome: Outcome): LabReport {
  const { plan, results, run, scores } = outcome;
  const { checks, history, looksLikeRaft, missingFields, unread } = run.judge;
  const hasFinding = run.finding !== null;
  const isFinished = !hasFinding && (results.get('survives') ?? 'interrupted') !== 'interrupted';
  const tests = scores.results(hasFinding, isFinished ? 'time' : 'ended');
  const doubt = isFinished
    ? doubtOf({
        tests,
        only: plan.only,
        looksLikeRaft,
        unchecked: [...checks.keys()].filter((rule) => checks.get(rule) === 0),
        hasUnread: unread.size + missingFields.length > 0,
        isHistoryUndecided: history.isUndecided,
      })
    : 'interrupted';
  return {
    verdict: hasFinding ? 'Illegal' : doubt === null ? 'Ok' : 'Unknown',
    doubt: hasFinding ? null : doubt,
    plan,
    stages: STAGES.map((name) => ({ name, result: results.get(name) ?? 'not reached' })),
    tests,
    finding: withCircumstances(outcome),
    rules: [...checks].map(([name, count]) => ({ name, checks: count })),
    history: { answered: history.answered, isUndecided: history.isUndecided },
    faults: scores.faults,
    unread: [...unread.keys()].slice(0, UNREAD_TYPES_MAX),
    missingFields,
    electionMs: run.pace.electionMs,
    heartbeatMs: run.pace.heartbeatMs,
    folder: run.folder,
    isRecordingCut: run.recording.isCut,
  };
}

function withCircumstances({
  scores: { current },
  restarts,
  run: { finding, judge, nodes, pace, processes, recent },
}: Outcome): ReportedFinding | null {
  if (finding === null) return null;
  const { kind, node } = finding;
  const evidence = [...new Set(finding.evidence)].sort((one, other) => one.order - other.order);
  const [first, last] = [evidence[0], evidence.at(-1)];
  const witness = node ?? pace.leader?.node ?? nodes[0] ?? '';
  // Any node's loss of its state can lead to these.
  const isOfCluster = kind === 'linearizable' || kind === 'keep-committed';
  const diagnosis = 'seen' in finding ? diagnoseStall(recent, nodes, finding) : null;
  const request = evidence.findLast(({ message }) => message.from === last?.message.to);
  return {
    ...finding,
    evidence: evidence.length === 0 && diagnosis !== null ? diagnosis.exchange : evidence,
    diagnosis,
    isAnsweredAlone: request !== undefined && last !== undefined && isAnsweredAlone(recent, request, last),
    missingFields: judge.missingFields,
    test: current,
    fault: current === null || isOfSort(current, 'step') ? null : current,
    restarts: restarts.flatMap((event) => {
      if (
        event.type !== 'started' ||
        !first ||
        !last ||
        event.order < first.order ||
        event.order > last.order
      )
        return [];
      const { atMs, order } = event;
      return isOfCluster || event.node === node
        ? { node: event.node, atMs, order, hasStored: processes.hasStored(event.node) }
        : [];
    }),
    stderr: {
      node: witness,
      lines: processes
        .logUntil(witness, (last?.atMs ?? Number.POSITIVE_INFINITY) + LOG_LAG_MS)
        .slice(-LOG_LINES_SHOWN),
    },
  };
}
