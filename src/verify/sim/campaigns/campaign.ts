/**
 * Simulates many seeds in parallel, up to the first violation. The result depends on the seeds alone: runs
 * beyond the first violation, which only started because of the parallelism, do not count.
 */

import { addShardCounts, type ShardCounts } from '../checkers/shard-counts.js';
import { TraceDigest } from '../driver/digest.js';
import type { Plan } from '../plan.js';
import type { Violation } from '../violation.js';
import type { RunOutcome } from './worker-protocol.js';

export interface CampaignRequest {
  /** The first seed; the others count up from it. */
  readonly seed: number;
  readonly runs: number;
  readonly planOf: (seed: number) => Plan;
}

export interface CampaignResult {
  readonly seed: number;
  /** The number of runs that count: all, or those up to the first violation. */
  readonly runs: number;
  readonly simulatedMs: number;
  /** Digest of all runs that count, in the order of their seeds. */
  readonly digest: string;
  readonly steps: number;
  readonly operations: number;
  /** The number of runs whose history was too hard to check for linearizability. */
  readonly unchecked: number;
  /** Only with shards. */
  readonly shardCounts?: ShardCounts;
  readonly found: FoundViolation | null;
}

export interface FoundViolation {
  readonly plan: Plan;
  readonly violation: Violation;
}

export interface CampaignProgress {
  readonly runs: number;
  readonly simulatedMs: number;
  readonly hasViolation: boolean;
}

export type RunPlan = (plan: Plan) => Promise<RunOutcome>;

/** Each of `runners` simulates one plan at a time. Rejects if a runner rejects. */
export async function runCampaign(
  request: CampaignRequest,
  runners: readonly RunPlan[],
  onProgress: (progress: CampaignProgress) => void,
): Promise<CampaignResult> {
  const outcomes: RunOutcome[] = [];
  let next = 0;
  let end = request.runs;
  let runs = 0;
  let simulatedMs = 0;
  let hasViolation = false;
  const work = async (run: RunPlan): Promise<void> => {
    while (next < end) {
      const place = next;
      next += 1;
      const outcome = await run(request.planOf(request.seed + place));
      outcomes[place] = outcome;
      if (outcome.violation !== null) {
        hasViolation = true;
        end = Math.min(end, place + 1);
      }
      runs += 1;
      simulatedMs += outcome.simulatedMs;
      onProgress({ runs, simulatedMs, hasViolation });
    }
  };
  await Promise.all(runners.map(work));
  return combine(request, outcomes.slice(0, end));
}

function combine({ seed, planOf }: CampaignRequest, outcomes: readonly RunOutcome[]): CampaignResult {
  const digest = new TraceDigest();
  for (const outcome of outcomes) digest.addText(outcome.digest);
  const total = (of: (outcome: RunOutcome) => number): number =>
    outcomes.reduce((subtotal, outcome) => subtotal + of(outcome), 0);
  const violation = outcomes.at(-1)?.violation ?? null;
  const counts = outcomes.flatMap(({ shardCounts }) => shardCounts ?? []);
  return {
    seed,
    runs: outcomes.length,
    simulatedMs: total((outcome) => outcome.simulatedMs),
    digest: outcomes.length === 1 ? (outcomes[0]?.digest ?? '') : digest.toString(),
    steps: total((outcome) => outcome.steps),
    operations: total((outcome) => outcome.operations),
    unchecked: total((outcome) => (outcome.linearizability === 'Unknown' ? 1 : 0)),
    ...(counts.length > 0 && { shardCounts: counts.reduce(addShardCounts) }),
    found: violation === null ? null : { plan: planOf(seed + outcomes.length - 1), violation },
  };
}
