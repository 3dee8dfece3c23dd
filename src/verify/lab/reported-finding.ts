/** A finding with all that is known about its circumstances, which outlasts the nodes. */
import type { FaultName, TestName } from './catalog.js';
import { type Diagnosis, diagnoseStall, isAnsweredAlone } from './diagnosis.js';
import type { LabRun } from './lab-run.js';
import type { MessageEvent } from './reader/events.js';
import type { Finding } from './rules/finding.js';
import { type Suspect, suspectOf } from './suspects.js';

/** A node may write about a message after it has sent it. */
export const LAST_WORDS_MS = 100;
const LOG_LINES_SHOWN = 8;
/** stderr and stdout are different pipes, so a line about a message may be read a moment after it. */
const LOG_LAG_MS = 20;

export type ReportedFinding = Finding & {
  readonly atMs: number;
  readonly fault: FaultName | null;
  readonly test?: TestName | null;
  /** The node at which the harm has shown. `node` is the one that has caused it, where the messages tell. */
  readonly witness: string | null;
  readonly suspect: Suspect | null;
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

const inOrder = (events: readonly MessageEvent[]): MessageEvent[] =>
  [...new Set(events)].sort((one, other) => one.order - other.order);

export function withCircumstances(
  { fault, judge, nodes, pace, processes, recent, restarts }: LabRun,
  finding: Finding & { readonly atMs: number },
  test: TestName | null,
): ReportedFinding {
  const { kind } = finding;
  const suspect = suspectOf({ ...finding, evidence: inOrder(finding.evidence) }, recent, nodes);
  const node = suspect?.node ?? finding.node;
  const evidence = inOrder([...finding.evidence, ...(suspect?.evidence ?? [])]);
  const [first, last] = [evidence[0], evidence.at(-1)];
  const isCrash = kind === 'crash';
  const writer = (isCrash ? finding.node : node) ?? pace.leader?.node ?? nodes[0] ?? '';
  // Any node's loss of its state can lead to these.
  const isOfCluster = kind === 'linearizable' || kind === 'keep-committed';
  const diagnosis = 'seen' in finding ? diagnoseStall(recent, nodes, finding) : null;
  const request = evidence.findLast(({ message }) => message.from === last?.message.to);
  const lastMs = isCrash || last === undefined ? Number.POSITIVE_INFINITY : last.atMs;
  return {
    ...finding,
    node,
    witness: finding.node,
    suspect,
    evidence: evidence.length === 0 && diagnosis !== null ? diagnosis.exchange : evidence,
    diagnosis,
    isAnsweredAlone: request !== undefined && last !== undefined && isAnsweredAlone(recent, request, last),
    missingFields: judge.missingFields,
    test,
    fault,
    restarts: restarts
      .filter(({ order }) => (first && last ? order > first.order && order < last.order : isCrash))
      .filter((restart) => isOfCluster || restart.node === node)
      .map((restart) => ({ ...restart, hasStored: processes.hasStored(restart.node) })),
    stderr: { node: writer, lines: processes.logUntil(writer, lastMs + LOG_LAG_MS).slice(-LOG_LINES_SHOWN) },
  };
}
