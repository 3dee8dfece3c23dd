/** The text before and after the transcript of a run. */

import { seconds } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { ENGINES, type OwnEngineName } from '../../../contracts/report/engines.js';
import type { RunOutcome } from '../../../verify/sim/campaigns/worker-protocol.js';
import { lastingText } from '../../../verify/sim/checkers/final/lasting-faults.js';
import { clientCountOf, type Plan, type PlannedFault, zonesOf } from '../../../verify/sim/plan.js';
import { countText, nodesText } from './figures.js';

const WIDTH = 80;

/** Describes the cluster, its timing and the planned faults. Ends with a blank line. */
export function formatPlan(plan: Plan, bug: string | null, paint: Paint): string {
  const { faults, lasting } = plan;
  const lines = [
    paint('bold', planTitle(plan)),
    timingText(plan),
    ...settingsLines(plan),
    ...zonesLines(plan),
    ...(bug === null ? [] : [`Planted bug: ${paint('yellow', bug)}`]),
    ...wrapWords(faultsText(faults), WIDTH),
    ...(lasting === undefined
      ? []
      : wrapWords(`At the end, ${lastingText(lasting)}, and the leaders restart.`, WIDTH)),
  ];
  return `${lines.join('\n')}\n\n`;
}

/** For example `Seed 42: 5 nodes, 3 clients, 20.000 s`. */
export function planTitle(plan: Plan): string {
  const { seed, durationMs } = plan;
  return `Seed ${seed}: ${nodesText(plan)}, ${countText(clientCountOf(plan), 'client')}, ${seconds(durationMs, 3)}`;
}

function timingText({
  engine,
  tickMs,
  heartbeatTicks,
  electionTimeoutTicks,
  paxos,
  requestTimeoutMs,
}: Plan): string {
  if (engine === 'paxos') {
    const resendMs = paxos.resendTicks * tickMs;
    return `Paxos: resends after ${resendMs} ms without an answer, times out after ${requestTimeoutMs} ms.`;
  }
  const electionMs = electionTimeoutTicks * tickMs;
  return `Heartbeat every ${heartbeatTicks * tickMs} ms, election timeout ${electionMs} to ${2 * electionMs} ms.`;
}

/** The settings are drawn from the seed, so the command line does not show them. The classic ones need no line. */
function settingsLines({ idleHeartbeatMs, leaseMs, syncsInBackground }: Plan): readonly string[] {
  const settings = [
    ...(leaseMs === undefined ? [] : ['read leases']),
    ...(idleHeartbeatMs === undefined ? [] : ['adaptive heartbeat']),
    ...(syncsInBackground ? ['no syncs'] : []),
  ];
  return settings.length === 0 ? [] : [`Settings: ${settings.join(', ')}.`];
}

function zonesLines(plan: Plan): readonly string[] {
  const zones = [...zonesOf(plan, plan.nodes)].map(([name, nodes]) => `${name} (${nodes.join(' ')})`);
  const delay = plan.zoneDelay === undefined ? '' : `, with a delay of ${plan.zoneDelay}`;
  return zones.length === 0 ? [] : wrapWords(`Zones: ${zones.join(', ')}${delay}.`, WIDTH);
}

/** For example `Planned faults: 3 crash, 1 partition.` */
function faultsText(faults: readonly PlannedFault[]): string {
  if (faults.length === 0) return 'No faults.';
  const counts = new Map<string, number>();
  for (const { name } of faults) counts.set(name, (counts.get(name) ?? 0) + 1);
  return `Planned faults: ${[...counts].map(([name, count]) => `${count} ${name}`).join(', ')}.`;
}

/** Describes the result of the run. Ends with a line break. */
export function formatOutcome(outcome: RunOutcome, engine: OwnEngineName, paint: Paint): string {
  const { violation, simulatedMs, steps, committed, operations, digest, linearizability } = outcome;
  const unchecked =
    linearizability === 'Unknown' ? ' (the history was too hard to check for linearizability)' : '';
  const verdict =
    violation === null
      ? `${paint('green', 'No violation')}${unchecked}`
      : `${paint('red', `Violated: ${violation.invariant}`)}: ${violation.message}`;
  const counts = [
    `${seconds(simulatedMs, 3)} of virtual time`,
    countText(steps, 'step'),
    ENGINES[engine].hasSharedLog
      ? `${countText(committed, 'entry', 'entries')} committed`
      : `${countText(committed, 'value')} chosen`,
    countText(operations, 'operation'),
  ];
  return `\n${verdict}\n${paint('dim', `${counts.join(', ')}; digest ${digest}`)}\n`;
}

/** The last line of `--json`. */
export function outcomeToJson(outcome: RunOutcome): Record<string, unknown> {
  const { idleFaults: _, simulatedMs, ...rest } = outcome;
  return { timeMs: simulatedMs, type: 'ended', ...rest };
}
