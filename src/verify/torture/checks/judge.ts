/** Judges a recorded run. Knows no protocol: only what clients sent and received, and what was seen of the nodes. */

import { runInTurns } from '../../../base/system/in-turns.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import { type CheckProgress, checkInSlices } from '../../check/check-history.js';
import type { CheckBounds, CheckResult, ExceededBound } from '../../check/verdict.js';
import { historyOf } from '../../workload/operation-log.js';
import { leaderPeriods } from '../cluster/leader-periods.js';
import { judgeLocks } from '../coordination/judge-locks.js';
import { judgeWatches } from '../coordination/judge-watches.js';
import { metNoRequest } from '../fault-text.js';
import type { Finding, RecordedRun, RunOperation, TortureRun } from '../run.js';
import { judgeFinalValues } from './final-values.js';

export type JudgeLimits = Pick<CheckBounds, 'memoryBytesMax' | 'timeMs'>;

const REASONS: Readonly<Record<ExceededBound, string>> = {
  time: 'The check of the history reached its time limit.',
  memory: 'The check of the history reached its memory limit.',
  steps: 'The check of the history reached its step limit.',
};

export async function judge(
  recorded: RecordedRun,
  limits: JudgeLimits,
  onProgress: (progress: CheckProgress) => void,
): Promise<TortureRun> {
  const { events, firstLeaders, incomplete, observed, ...run } = recorded;
  const { coordination, faults, operations } = run;
  const startedMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedMs;
  const check = checkInSlices(historyOf(operations), { ...limits, elapsedMs });
  const result = await runInTurns(check, onProgress);
  const findings = [
    ...orderFindings(result),
    ...valueFindings(recorded),
    ...judgeLocks(coordination, faults),
    ...judgeWatches(coordination),
    ...findSharedTerms(events),
    ...observed,
  ];
  const judged = { ...run, leaders: leaderPeriods(firstLeaders, events, faults, run), findings };
  const isUntested = faults.length > 0 && faults.every(metNoRequest);
  const reason =
    incomplete ??
    (result.verdict === 'Unknown' ? REASONS[result.exceeded] : null) ??
    (isUntested ? 'No fault met a request. Use longer faults, or a higher --rate.' : null);
  if (findings.length > 0) return { ...judged, verdict: 'Illegal', reason: null };
  return { ...judged, verdict: reason === null ? 'Ok' : 'Unknown', reason };
}

function orderFindings(result: CheckResult): readonly Finding[] {
  return result.verdict === 'Illegal' ? [{ type: 'not linearizable', violation: result.violation }] : [];
}

/** The last reads began after everything else had ended. */
function valueFindings({ healedMs, operations }: RecordedRun): readonly Finding[] {
  const isLast = ({ invokedMs }: RunOperation): boolean => invokedMs >= healedMs;
  return judgeFinalValues(
    operations.filter((operation) => !isLast(operation)),
    operations.filter(isLast),
  );
}

/** Raft, Figure 3: Election Safety. Clients may not notice a second leader of a term, but it only takes bad luck until they do. */
export function findSharedTerms(events: readonly ClusterEvent[]): readonly Finding[] {
  return [...new Set(events.map(({ shard }) => shard))].flatMap((shard) => findInGroup(events, shard));
}

/** Each shard has terms of its own. */
function findInGroup(events: readonly ClusterEvent[], shard: ShardId | undefined): readonly Finding[] {
  const leaders = new Map<number, Set<string>>();
  for (const event of events) {
    if (event.type !== 'roleChanged' || event.to !== 'leader' || event.shard !== shard) continue;
    leaders.set(event.term, (leaders.get(event.term) ?? new Set()).add(event.node));
  }
  return [...leaders].flatMap(([term, nodes]): Finding[] => {
    if (nodes.size < 2) return [];
    const place = shard === undefined ? '' : ` in shard ${shard}`;
    const message = `${[...nodes].sort().join(' and ')} both won the election of term ${term}${place}.`;
    return [{ type: 'two leaders', shard, term, message }];
  });
}
