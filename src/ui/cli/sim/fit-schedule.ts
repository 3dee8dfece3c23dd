/** Reads a schedule for the simulator, and finds a cluster that fits it. */

import { closest, findChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { splitList } from '../../../base/text/list.js';
import { normalSelector, resolveSelector } from '../../../cluster/api/selectors.js';
import { type CheckedStep, readSchedule, requireFault } from '../../../cluster/schedule/schedule.js';
import { isForApplicationsOnly, type StepPlan } from '../../../contracts/faults/plan-fault.js';
import { PROXY_WORD } from '../../../contracts/members/proxy-name.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { reasonAgainstName, SELECTOR_WORDS } from '../../../contracts/report/node-names.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import { shardIds } from '../../../contracts/shards/slots.js';
import { zoneNames } from '../../../contracts/zones/zones.js';
import {
  numberedNodes,
  type PlanChoices,
  type PlannedSchedule,
  PROXY_NAME,
  zonesOf,
} from '../../../verify/sim/plan.js';

const NODES_MIN = 3;

/** Without a chosen size, the cluster is the smallest one on which every step is valid. Throws usage errors. */
export async function fitSchedule(
  text: string,
  { durationMs, engine = 'raft', keepsConnections, nodeCount, sharding, zones }: PlanChoices,
): Promise<PlannedSchedule> {
  const { hasLeader } = ENGINES[engine];
  const proxy = keepsConnections ? PROXY_NAME : undefined;
  const own = (await ownNames(text)).filter(
    (name) => !proxy || ![proxy, PROXY_WORD].includes(name.toLowerCase()),
  );
  const read = (voters: readonly string[]): Promise<readonly CheckedStep[]> => {
    const members = proxy ? [...voters, proxy] : voters;
    const shards = shardIds(sharding?.shards ?? 0).map(() => ({ leader: null, replicas: voters }));
    const cluster = {
      cluster: '',
      shards,
      engine,
      members,
      voters,
      proxy,
      eligible: voters,
      leader: null,
    };
    const located = zonesOf({ nodes: voters, zones }, voters);
    const resolve = async (selector: string): Promise<readonly string[]> =>
      resolveSelector(normalSelector(selector, members, proxy, located), { ...cluster, random: () => 0 });
    return readSchedule(text, { members, proxy, resolve }, hasLeader);
  };
  for (let count = nodeCount ?? Math.max(NODES_MIN, zoneNames(zones).length); ; count += 1) {
    const founders = [...numberedNodes(count - own.length), ...own].slice(0, count);
    try {
      const steps = await read(founders);
      requireFault(steps, durationMs);
      return { founders, steps };
    } catch (error) {
      if (count === (nodeCount ?? NODES_MAX)) throw error;
    }
  }
}

/** The names in the schedule that only an added node can have, such as `east` or `n12`, without misspelt selectors. */
async function ownNames(text: string): Promise<readonly string[]> {
  const members = numberedNodes(NODES_MAX);
  const own: string[] = [];
  const resolve = async (selector: string): Promise<readonly string[]> => {
    const names = splitList(selector);
    for (const name of names) {
      const isValid = reasonAgainstName(name, []) === null && closest(name, SELECTOR_WORDS) === null;
      if (isValid && own.length < NODES_MAX && findChoice(name, [...members, ...own]) === undefined)
        own.push(name);
    }
    return names;
  };
  await readSchedule(text, { members, resolve }, true, requireSimulated);
  return own;
}

/** Simulated clients do not speak the protocol of Redis, and no manager waits for simulated nodes to catch up. */
function requireSimulated(plan: StepPlan): void {
  const hasRealOption = 'action' in plan && (plan.isRolling === true || plan.shard !== undefined);
  if (!hasRealOption && !isForApplicationsOnly(plan)) return;
  throw usageError(
    'UNKNOWN_FAULT',
    `Only real nodes can have the fault "${hasRealOption ? plan.text : plan.kind.name}".`,
    'Use: conclave run --schedule FILE -- COMMAND',
  );
}
