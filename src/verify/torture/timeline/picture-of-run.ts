/**
 * Reduces a run to what its page draws. The size of the result is limited, however long the run was: the operations that
 * explain most are drawn by themselves, and the others are counted.
 */

import { roundToThousandth } from '../../../base/text/figures.js';
import { formatReply } from '../../../base/text/reply-text.js';
import { clipped, formatCommand } from '../../check/operation-text.js';
import { formatFault } from '../fault-text.js';
import type { LeaderPeriod, RunOperation, TortureRun } from '../run.js';
import { byInterest } from './by-interest.js';
import { embeddedJson } from './embedded.js';
import type { Incident } from './incidents.js';
import { Lanes } from './lanes.js';
import { type DrawnOperation, OUTCOMES, type Period, type Picture, type Remainder } from './picture.js';
import { TimeSlices } from './slices.js';

/** The size of the operations that are drawn by themselves. */
const OPERATIONS_BYTES_MAX = 2_000_000;
/** The number of faults, and of leaders. The page says so if there are more. */
export const PERIODS_MAX = 5000;
const WIDTH_MAX = 150;

export function pictureOf(run: TortureRun, incidents: readonly Incident[]): Picture {
  const lanes = new Lanes(run.operations, incidents);
  // Some nodes may have joined during the run.
  const nodes = [...new Set([...run.nodes, ...run.operations.map(({ node }) => node)])];
  const drawn = drawnOperations({ ...run, nodes }, incidents, lanes);
  const places = new Map([...drawn.keys()].map((operation, place) => [operation, place]));
  const placesOf = (operations: ReadonlySet<RunOperation>): readonly number[] =>
    [...operations].flatMap((operation) => places.get(operation) ?? []);
  const slices = new TimeSlices(run.endedMs);
  return {
    startedAt: run.startedAt,
    // An empty time axis could not be drawn.
    endedMs: Math.max(1, run.endedMs),
    nodes,
    lanes: lanes.names,
    operations: [...drawn.values()],
    remainders: remaindersOf(run, drawn, lanes, slices),
    sliceMs: slices.lengthMs,
    slices: slices.summarize(run.operations),
    faults: run.faults.slice(0, PERIODS_MAX).map((fault) => period(formatFault(fault, run), fault)),
    leaders: run.leaders.slice(0, PERIODS_MAX).map((leader) => leaderPeriod(leader, run)),
    incidents: incidents.map(({ atMs, fromMs, untilMs, contradicting, missed, related }) => ({
      atMs,
      fromMs,
      untilMs,
      contradicting: placesOf(contradicting),
      related: placesOf(related),
      missed: missed === null ? null : (places.get(missed) ?? null),
    })),
  };
}

/** Sorted by invocation. */
function drawnOperations(
  run: TortureRun,
  incidents: readonly Incident[],
  lanes: Lanes,
): ReadonlyMap<RunOperation, DrawnOperation> {
  const drawn: [RunOperation, DrawnOperation][] = [];
  let bytes = 0;
  for (const operation of byInterest(run.operations, incidents)) {
    if (!lanes.isNamed(operation)) continue;
    const row = rowOf(operation, lanes, run.nodes);
    bytes += Buffer.byteLength(embeddedJson(row)) + 1;
    if (bytes > OPERATIONS_BYTES_MAX) break;
    drawn.push([operation, row]);
  }
  return new Map(drawn.sort(([one], [other]) => one.invokedMs - other.invokedMs));
}

function rowOf(operation: RunOperation, lanes: Lanes, nodes: readonly string[]): DrawnOperation {
  const { client, command, endedMs, invokedMs, node, outcome, response } = operation;
  const isUnanswered = response === null && outcome !== 'acknowledged';
  const lane = lanes.of(operation);
  const name = lanes.nameOf(client);
  const drawn = [
    ...([
      lane,
      nodes.indexOf(node),
      roundToThousandth(invokedMs),
      roundToThousandth(endedMs - invokedMs),
    ] as const),
    OUTCOMES.indexOf(outcome),
    formatCommand(command, WIDTH_MAX),
    isUnanswered ? 'no response' : clipped(formatReply(response), WIDTH_MAX),
  ] as const;
  return name === lanes.names[lane] ? drawn : [...drawn, name];
}

function remaindersOf(
  { operations }: TortureRun,
  drawn: ReadonlyMap<RunOperation, DrawnOperation>,
  lanes: Lanes,
  slices: TimeSlices,
): readonly Remainder[] {
  const cells = new Map<number, number[]>();
  for (const operation of operations) {
    if (drawn.has(operation)) continue;
    const cell = lanes.of(operation) * slices.count + slices.at(operation.endedMs);
    const counts = cells.get(cell) ?? OUTCOMES.map(() => 0);
    const outcome = OUTCOMES.indexOf(operation.outcome);
    counts[outcome] = (counts[outcome] ?? 0) + 1;
    cells.set(cell, counts);
  }
  const sorted = [...cells].sort(([one], [other]) => one - other);
  return sorted.map(([cell, counts]) => [
    ...([Math.floor(cell / slices.count), cell % slices.count] as const),
    ...counts,
  ]);
}

/** With shards, the first row is that of the metadata group, and each shard has one below. */
function leaderPeriod({ leader, shard, term, ...times }: LeaderPeriod, { sharding }: TortureRun): Period {
  if (sharding === undefined) return period(`${leader}, term\u00a0${term}`, times);
  const group = shard === undefined ? 'all\u00a0nodes' : `shard\u00a0${shard}`;
  return { ...period(`${leader}, ${group}, term\u00a0${term}`, times), row: (shard ?? -1) + 1 };
}

function period(text: string, { fromMs, untilMs }: Omit<Period, 'text'>): Period {
  return {
    text: clipped(text, WIDTH_MAX),
    fromMs: roundToThousandth(fromMs),
    untilMs: roundToThousandth(untilMs),
  };
}
