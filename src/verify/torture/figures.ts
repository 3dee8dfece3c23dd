/** The figures of a run, for its summary. */
import { shardIds } from '../../contracts/shards/slots.js';
import { metNoRequest } from './fault-text.js';
import type { LeaderPeriod, Outcome, TortureRun } from './run.js';

/** With shards: the elections of all groups, and the gaps of the shard that had the worst. */
export interface Leadership {
  /** How often a node became leader. */
  readonly elections: number;
  readonly longestGapMs: number;
  /** The time without a leader. */
  readonly gapsMs: number;
}

export interface CoordinationFigures {
  readonly grants: number;
  /** Holders that were paused for longer than their lease. */
  readonly pausedHolders: number;
  /** Writes that were answered with FENCED. */
  readonly fencedWrites: number;
  /** Those that watchers received, all together. */
  readonly revisions: number;
  readonly compactedWatches: number;
}

export interface RunFigures {
  readonly operations: number;
  readonly outcomes: Readonly<Record<Outcome, number>>;
  readonly faults: number;
  readonly faultsWithoutRequests: number;
  /** Null for an engine without leaders. */
  readonly leadership: Leadership | null;
  /** Null for a run without locks and watchers. */
  readonly coordination: CoordinationFigures | null;
}

export function figuresOf(run: TortureRun): RunFigures {
  const { coordination, faults, leaders, operations } = run;
  const outcomes = { acknowledged: 0, refused: 0, unknown: 0 };
  for (const { outcome } of operations) outcomes[outcome] += 1;
  return {
    operations: operations.length,
    outcomes,
    faults: faults.length,
    faultsWithoutRequests: faults.filter(metNoRequest).length,
    leadership: leaders.length === 0 ? null : leadershipOf(run),
    coordination: coordination.length === 0 ? null : coordinationOf(coordination),
  };
}

function coordinationOf(records: TortureRun['coordination']): CoordinationFigures {
  const holds = records.filter((record) => record.type === 'hold');
  return {
    grants: holds.length,
    pausedHolders: holds.filter(({ isPaused }) => isPaused).length,
    fencedWrites: records.filter((one) => one.type === 'fenced write' && one.outcome === 'fenced').length,
    revisions: records.filter(({ type }) => type === 'revision').length,
    compactedWatches: records.filter(({ type }) => type === 'compacted').length,
  };
}

function leadershipOf({ endedMs, leaders, sharding }: TortureRun): Leadership {
  const groups = sharding === undefined ? [undefined] : shardIds(sharding.shards);
  const gaps = groups.map((group) =>
    gapsBetween(
      leaders.filter(({ shard }) => shard === group),
      endedMs,
    ),
  );
  return {
    elections: leaders.filter(({ fromMs }) => fromMs > 0).length,
    longestGapMs: Math.max(...gaps.flat()),
    gapsMs: Math.max(...gaps.map((ofGroup) => ofGroup.reduce((total, gap) => total + gap, 0))),
  };
}

function gapsBetween(leaders: readonly LeaderPeriod[], endedMs: number): readonly number[] {
  const begins = [...leaders.map(({ fromMs }) => fromMs), endedMs];
  const ends = [0, ...leaders.map(({ untilMs }) => untilMs)];
  return begins.map((beginMs, place) => Math.max(0, beginMs - (ends[place] ?? 0)));
}
