/** Finds the place of each finding in the run: when it happened, and which operations show it. */
import type { Operation } from '../../check/history.js';
import type { Violation } from '../../check/verdict.js';
import type { Finding, RunOperation, TortureRun } from '../run.js';
import { type Explanation, explain } from './explanation.js';

/** A finding with its place. All times are in milliseconds since the start of the run. */
export interface Incident {
  readonly finding: Finding;
  /** The moment from which on the responses contradict each other. */
  readonly atMs: number;
  /** The part of the run that shows it best. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** The operations that contradict the others. */
  readonly contradicting: ReadonlySet<RunOperation>;
  /** The last ones before them on the same keys. */
  readonly related: ReadonlySet<RunOperation>;
  /** The change that the contradicting response misses; null if the response is not an outdated one. */
  readonly missed: RunOperation | null;
  /** Null unless the history is not linearizable. */
  readonly explanation: Explanation | null;
  /** Finds the recorded operation of a checked one. */
  readonly recorded: (operation: Operation) => RunOperation | undefined;
}

/** How many earlier operations explain a wrong final value. */
const RELATED_MAX = 10;
/** How many of them the part of the run contains that is shown first. */
const SHOWN_BEFORE = 3;
const MARGIN_MS = 2;

/** Leaves out findings without a place in the run, such as replicas that differ at the end. */
export function incidentsOf(run: TortureRun, findings: readonly Finding[]): readonly Incident[] {
  return findings.flatMap((finding) => {
    if (finding.type === 'not linearizable') return [violationIn(run, finding, finding.violation)];
    if ('fault' in finding) return [failureIn(run, finding)];
    return finding.type === 'wrong final value' ? wrongValueIn(run, finding, finding.key) : [];
  });
}

function violationIn(run: TortureRun, finding: Finding, violation: Violation): Incident {
  const explanation = explain(violation);
  const { order } = explanation;
  const recorded = finderFor(violation.prefix, run);
  const find = (operations: readonly Operation[]): readonly RunOperation[] =>
    operations.map(recorded).filter((operation) => operation !== undefined);
  const contradicting = find(explanation.contradicting);
  const missed = explanation.missed === null ? null : (recorded(explanation.missed) ?? null);
  const before = missed === null ? [] : [missed];
  return {
    finding,
    atMs: violation.prefixEnd,
    explanation,
    recorded,
    contradicting: new Set(contradicting),
    missed,
    related: new Set([...before, ...find(order)]),
    ...rangeOf([...before, ...find(order.slice(-SHOWN_BEFORE)), ...contradicting], violation.prefixEnd),
  };
}

/** A checked operation has the client and the start of the one that was recorded. */
function finderFor(checked: readonly Operation[], { operations }: TortureRun): Incident['recorded'] {
  const identity = (client: string, startMs: number): string => `${startMs} ${client}`;
  const wanted = new Set(checked.map(({ client, invoked }) => identity(client, invoked)));
  const found = new Map<string, RunOperation>();
  for (const operation of operations) {
    const name = identity(operation.client, operation.invokedMs);
    if (wanted.has(name)) found.set(name, operation);
  }
  return ({ client, invoked }) => found.get(identity(client, invoked));
}

/** The last acknowledged operation on the key is the one that read the wrong value. */
function wrongValueIn(run: TortureRun, finding: Finding, key: string): readonly Incident[] {
  const onKey = run.operations.filter(({ command, outcome }) => {
    const commands = command.kind === 'single' ? [command.words] : command.commands;
    return outcome !== 'refused' && commands.some((words) => words.includes(key, 1));
  });
  const last = onKey.findLast(({ outcome }) => outcome === 'acknowledged');
  if (last === undefined) return [];
  const before = onKey.filter((operation) => operation !== last);
  return [
    {
      finding,
      atMs: last.endedMs,
      explanation: null,
      recorded: () => undefined,
      missed: null,
      contradicting: new Set([last]),
      related: new Set(before.slice(-RELATED_MAX)),
      ...rangeOf([...before.slice(-SHOWN_BEFORE), last], last.endedMs),
    },
  ];
}

/** The request may be that of a client outside the history, so this marks all that failed at its node then. */
function failureIn(run: TortureRun, finding: Extract<Finding, { readonly fault: string }>): Incident {
  const { fromMs, node, untilMs } = finding;
  const during = run.operations.filter(({ endedMs, invokedMs }) => invokedMs <= untilMs && endedMs >= fromMs);
  const failed = during.filter((one) => one.node === node && one.outcome !== 'acknowledged');
  return {
    ...{ finding, atMs: untilMs, explanation: null, recorded: () => undefined, missed: null },
    ...{ contradicting: new Set(failed), related: new Set(), ...rangeOf(during, untilMs) },
  };
}

/** The time of the operations, with a margin. */
function rangeOf(shown: readonly RunOperation[], atMs: number): Pick<Incident, 'fromMs' | 'untilMs'> {
  const fromMs = shown.reduce((least, { invokedMs }) => Math.min(least, invokedMs), atMs);
  const untilMs = shown.reduce((most, { endedMs }) => Math.max(most, endedMs), atMs);
  const marginMs = MARGIN_MS + (untilMs - fromMs) / 5;
  return { fromMs: fromMs - marginMs, untilMs: untilMs + marginMs };
}
