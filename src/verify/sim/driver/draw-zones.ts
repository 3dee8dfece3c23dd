/** Gives a plan its zones: timeouts that fit the distance between them, and faults that strike a whole zone. */

import { Random } from '../../../base/random/random.js';
import { longestDelayMs, MESSAGES_PER_TIMEOUT } from '../../../contracts/zones/zone-delay.js';
import { inOrder } from '../faults/draw-faults.js';
import { CALM_AT_START_MS } from '../faults/draw-member-changes.js';
import { type Plan, type PlanChoices, type PlannedFault, slowdownOf, zonesOf } from '../plan.js';

const KINDS: readonly string[] = ['crash', 'pause', 'partition'];
/** The other runs keep the faults that were drawn for them, under which the cluster may promise more. */
const LOSING_RUNS = 0.6;
/** In election timeouts: too short for an election, about as long, and long enough for the others to go on. */
const LENGTHS: readonly number[] = [0.5, 2, 8];
const QUIET_MS_MAX = 6_000;
/** With one entry or a few bytes for each round trip, a distant node would never catch up. */
const WIDE_MESSAGES = { messageBytesMax: 100_000, snapshotChunkBytesMax: 100_000 } satisfies Partial<Plan>;

export function withZones(drawn: Plan, { faults: allowed, schedule, zoneDelay, zones }: PlanChoices): Plan {
  if (zones === undefined) return drawn;
  const plan = withFittingTimeouts({ ...drawn, zones, ...(zoneDelay !== undefined && { zoneDelay }) });
  if (plan.keepsMajority) return { ...plan, faults: fartherApart(plan) };
  const random = new Random(plan.seed, 'zones');
  const kinds = KINDS.filter((name) => allowed?.includes(name) ?? true);
  if (schedule || kinds.length === 0 || !random.chance(LOSING_RUNS)) return plan;
  return { ...plan, faults: inOrder([...plan.faults, ...drawLosses(random, plan, kinds)]) };
}

/** The timeouts grow as those of real nodes do. */
function withFittingTimeouts(plan: Plan): Plan {
  const { leaseMs, paxos, tickMs } = plan;
  const distanceMs = longestDelayMs(plan);
  const ticksOf = (messages: number): number => Math.ceil((messages * distanceMs) / tickMs);
  const electionTimeoutTicks = Math.max(plan.electionTimeoutTicks, ticksOf(MESSAGES_PER_TIMEOUT));
  const growth = electionTimeoutTicks / plan.electionTimeoutTicks;
  return {
    ...plan,
    electionTimeoutTicks,
    requestTimeoutMs: plan.requestTimeoutMs + (electionTimeoutTicks - plan.electionTimeoutTicks) * tickMs,
    ...(leaseMs !== undefined && { leaseMs: Math.round(growth * leaseMs) }),
    ...(slowdownOf(plan) > 1 && WIDE_MESSAGES),
    paxos: {
      ...paxos,
      resendTicks: paxos.resendTicks + ticksOf(2),
      backoffTicksMax: paxos.backoffTicksMax + ticksOf(4),
    },
  };
}

/** Failures are single ones only if the cluster has recovered between them. */
function fartherApart(plan: Plan): readonly PlannedFault[] {
  const { durationMs, faults } = plan;
  return faults.flatMap((fault) => {
    const laterMs = (slowdownOf(plan) - 1) * fault.atMs;
    const atMs = fault.atMs + laterMs;
    return atMs < durationMs
      ? { ...fault, atMs, untilMs: Math.min(durationMs, fault.untilMs + laterMs) }
      : [];
  });
}

/** A zone is also lost if the cluster cannot survive that, since safety must not depend on a majority. */
function drawLosses(random: Random, plan: Plan, kinds: readonly string[]): readonly PlannedFault[] {
  const { durationMs, electionTimeoutTicks, tickMs } = plan;
  const zones = [...zonesOf(plan, plan.nodes).values()];
  const losses: PlannedFault[] = [];
  for (let atMs = CALM_AT_START_MS + random.between(0, QUIET_MS_MAX); atMs < durationMs;) {
    const untilMs = Math.min(durationMs, atMs + random.pick(LENGTHS) * electionTimeoutTicks * tickMs);
    losses.push({ name: random.pick(kinds), atMs, untilMs, target: random.pick(zones), amount: 0 });
    atMs = untilMs + random.between(0, QUIET_MS_MAX);
  }
  return losses;
}
