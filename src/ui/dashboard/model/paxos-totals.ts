/**
 * The totals of a Paxos node across restarts. Its own counters start at 0 with every run of its process, and
 * falling totals would look like lost data.
 */
import { figuresOf, type PaxosFigures } from '../../../contracts/report/paxos-report.js';
import type { PaxosReport } from './observation.js';

/** The counters that start at 0 with every run. */
export type PaxosCounters = Pick<PaxosFigures, (typeof COUNTERS)[number]>;

const COUNTERS = [
  'chosen',
  'unanswered',
  'rounds',
  'roundsWithoutPrepare',
  'conflicts',
  'promises',
  'acceptances',
  'rejections',
  'collected',
] as const satisfies readonly (keyof PaxosFigures)[];

/** The counters of a new run. */
export const NOTHING_COUNTED: PaxosCounters = {
  chosen: 0,
  unanswered: 0,
  rounds: 0,
  roundsWithoutPrepare: 0,
  conflicts: 0,
  promises: 0,
  acceptances: 0,
  rejections: 0,
  collected: 0,
};

/** Adds the run that has ended to the earlier runs. `earlier`: null if there was no earlier run. */
export function withEarlierRun(earlier: PaxosCounters | null, ended: PaxosReport): PaxosCounters {
  return added(earlier ?? NOTHING_COUNTED, ended);
}

/** The totals of all observed runs. */
export function totalFigures(earlier: PaxosCounters | null, report: PaxosReport): PaxosFigures {
  const figures = figuresOf(report);
  return earlier === null ? figures : { ...figures, ...added(earlier, figures) };
}

function added(left: PaxosCounters, right: PaxosCounters): PaxosCounters {
  const totals = COUNTERS.map((name) => [name, left[name] + right[name]] as const);
  return { ...NOTHING_COUNTED, ...Object.fromEntries(totals) };
}
