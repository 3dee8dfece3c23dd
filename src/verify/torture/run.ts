/** What a torture run did and saw: all that its verdict and its report are made from. */

import { formatCount } from '../../base/text/count.js';
import { describeMode, type Mode } from '../../cluster/api/status.js';
import type { FaultPeriod } from '../../cluster/schedule/schedule.js';
import type { EngineName } from '../../contracts/report/engines.js';
import type { ShardId, Sharding } from '../../contracts/shards/slots.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';
import type { ZoneSettings } from '../../contracts/zones/zone-delay.js';
import type { Violation } from '../check/verdict.js';
import type { Outcome, RunOperation } from '../workload/operation-log.js';
import type { CoordinationRecord } from './coordination/records.js';

export type { Outcome, RunOperation };

/** A time during which one node led. Gaps between them are times without a leader. */
export interface LeaderPeriod {
  /** Left out for the metadata group, which is the only one in a cluster without shards. */
  readonly shard?: ShardId | undefined;
  readonly leader: string;
  readonly term: number;
  readonly fromMs: number;
  readonly untilMs: number;
}

export type Leader = Pick<LeaderPeriod, 'leader' | 'shard' | 'term'>;

export interface RunFault extends FaultPeriod {
  /** How many operations it met, and attempts to connect that failed. A saved run may lack it. */
  readonly requests?: number | undefined;
}

/** Something that a correct cluster never does. */
export type Finding =
  /** The violation has the clients and times of `TortureRun.operations`, so that they can be found there. */
  | { readonly type: 'not linearizable'; readonly violation: Violation }
  /** An acknowledged write is missing from the final state, or the final state has one that was never sent. */
  | { readonly type: 'wrong final value'; readonly key: string; readonly message: string }
  /** A subscriber got a message twice, out of order, or although it was not committed. */
  | { readonly type: 'wrong message'; readonly message: string }
  /** The writes of one connection took effect in another order than they were sent. */
  | { readonly type: 'wrong order'; readonly message: string }
  /** These three are about one lock. A write is not fenced if one of a former holder took effect. */
  | {
      readonly type: 'token not growing' | 'two holders' | 'write not fenced';
      readonly lock: string;
      readonly message: string;
    }
  /** A watcher missed a change, or got it twice, in part or out of order. */
  | { readonly type: 'wrong change'; readonly message: string }
  | { readonly type: 'replicas differ'; readonly message: string }
  /** The cluster did not serve again after all faults had ended. */
  | { readonly type: 'no recovery'; readonly message: string }
  /** In one term. */
  | {
      readonly type: 'two leaders';
      readonly shard?: ShardId | undefined;
      readonly term: number;
      readonly message: string;
    }
  /** During a single fault, a node failed a request although it had a majority, or drained without answering a write that it had done. */
  | {
      readonly type: 'request failed' | 'reply lost';
      readonly node: string;
      readonly fault: string;
      readonly fromMs: number;
      readonly untilMs: number;
      readonly message: string;
    }
  | { readonly type: 'node lost'; readonly node: string; readonly message: string };

export interface TortureRun extends Mode, ZoneSettings {
  readonly engine: EngineName;
  readonly nodes: readonly string[];
  /** Left out without shards. */
  readonly sharding?: Pick<Sharding, 'replicas' | 'shards'> | undefined;
  readonly seed: number;
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
  /** When the last fault was healed, and when everything was over. */
  readonly healedMs: number;
  readonly endedMs: number;
  readonly operations: readonly RunOperation[];
  /** What the clients of locks and watchers did and saw. */
  readonly coordination: readonly CoordinationRecord[];
  readonly faults: readonly RunFault[];
  /** In the order of their start. Empty for an engine without leaders. */
  readonly leaders: readonly LeaderPeriod[];
  /** `Unknown`: a check reached its limits, no fault met a request, or the run was interrupted before the final reads. */
  readonly verdict: 'Ok' | 'Illegal' | 'Unknown';
  /** Why the verdict is `Unknown`; otherwise null. */
  readonly reason: string | null;
  readonly findings: readonly Finding[];
}

/** A run that has not been judged. */
export interface RecordedRun extends Omit<TortureRun, 'leaders' | 'verdict' | 'reason' | 'findings'> {
  /** The leader of each group when the run began. */
  readonly firstLeaders: readonly Leader[];
  /** All events since then, without samples. */
  readonly events: readonly ClusterEvent[];
  /** What was found by looking at the nodes, and by clients whose findings the history cannot show. */
  readonly observed: readonly Finding[];
  /** Why the run has no complete history; null if it has one. */
  readonly incomplete: string | null;
}

/** Copies the mode out of a run or its file. */
export function modeIn({
  adaptiveHeartbeat,
  backgroundSync,
  keepConnections,
  leaseReads,
}: Partial<Record<keyof Mode, true | undefined>>): Mode {
  return {
    ...(backgroundSync && { backgroundSync }),
    ...(leaseReads && { leaseReads }),
    ...(adaptiveHeartbeat && { adaptiveHeartbeat }),
    ...(keepConnections && { keepConnections }),
  };
}

/** Copies the zones out of a run or its file. */
export function zonesIn({ zoneDelay, zones }: ZoneSettings): ZoneSettings {
  return { ...(zones && { zones }), ...(zoneDelay && { zoneDelay }) };
}

/** To follow the number of nodes: `, 16 shards of 3 replicas`, `, no lease reads`, or nothing. */
export function settingsText(run: TortureRun): string {
  const { sharding, zoneDelay, zones } = run;
  const located = `${zones ? `, zones ${zones}` : ''}${zoneDelay ? `, zone delay ${zoneDelay}` : ''}`;
  if (sharding === undefined) return describeMode(run, run.engine).replace(/^./, ', $&') + located;
  return `, ${formatCount(sharding.shards, 'shard')} of ${formatCount(sharding.replicas, 'replica')}${located}`;
}
