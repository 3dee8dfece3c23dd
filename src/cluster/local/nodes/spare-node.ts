/** Decides which node a rolling restart takes next, and refuses a step that would leave a group without a majority. */

import { UserError } from '../../../base/errors/user-error.js';
import { canExchange } from '../../../contracts/report/links.js';
import { clusterOption } from '../../api/clusters.js';
import type { RollingListener } from '../../api/control.js';
import { electionMsMax } from '../../api/timeouts.js';
import { kindOf, SERVING_VOTERS_MIN } from '../registry/cluster-kind.js';
import { idsOf } from '../registry/cluster-record.js';
import { electoratesAmong, findLeader, hasQuorum, type ObservedNode } from '../state/status.js';
import {
  type Diagnosis,
  describeProblem,
  groupTroubles,
  stalledHint,
  type Trouble,
  troubleOf,
} from '../state/trouble.js';
import { type Group, nodeIn, Readiness } from './readiness.js';
import { leadersLast, type Turn } from './restart-in-turn.js';
import type { Restartable } from './restartable.js';

/** These may end by themselves, so they are worth waiting for. */
const PASSING: readonly (Trouble | null)[] = ['silent', 'recovering'];

/** `count`: the number of all selected nodes. Throws `RESTART_REFUSED`: at once if waiting cannot help, else once time is up. */
export function awaitSpareNode(
  cluster: Restartable,
  left: readonly string[],
  count: number,
  listener: RollingListener,
): Promise<Turn & { readonly nodes: readonly ObservedNode[] }> {
  const { home, patience, record } = cluster;
  const readiness = new Readiness();
  return home.machine.poll(
    { ...patience, timeoutMs: patience.timeoutMs + electionMsMax(record) },
    async (deadline) => {
      const nodes = await cluster.observe();
      const waiting = nodes.filter(({ member }) => left.includes(member.id));
      // They serve no one, so they cost nothing. One alone might find no majority to catch up with.
      const absent = waiting.filter(({ process }) => process !== 'running').map(({ member }) => member.id);
      if (absent.length > 0) return { ids: absent, step: `Bringing back ${absent.join(', ')}`, nodes };
      const groups = readiness.update(record, nodes, deadline);
      // The restart of a node that hangs may be what allows the others to go.
      const silent = waiting.find((node) => troubleOf(node, nodes) === 'silent')?.member.id;
      const turn =
        silent === undefined
          ? leadersLast(record, nodes, left, 'Restarting', count)
          : { ids: [silent], step: `Restarting ${silent}, which does not answer` };
      const [next = ''] = turn.ids;
      // It is better to refuse now than halfway.
      for (const id of silent === undefined ? [next, ...left] : [next])
        for (const group of groups) refuseIfHopeless(cluster, group, id, left);
      const gap = await findGap(cluster, readiness, nodes, groups, next);
      if (gap === null) return { ...turn, nodes };
      if (deadline.isOver)
        throw refusal(cluster, gap.group, next, { problem: gap.missing, hint: stalledHint(cluster, nodes) });
      listener.onWait?.(gap.missing);
      return undefined;
    },
  );
}

interface Gap {
  readonly group: Group;
  readonly missing: string;
}

/** A group of `id` whose majority, without that node, has not caught up. Null if there is none. */
async function findGap(
  cluster: Restartable,
  readiness: Readiness,
  nodes: readonly ObservedNode[],
  groups: readonly Group[],
  id: string,
): Promise<Gap | null> {
  const own = groups.filter((group) => nodeIn(group, id) !== undefined);
  const gapWith = (unread: ReadonlyMap<string, string | null>): Gap | null => {
    for (const group of own) {
      const others = othersIn(group, id);
      const lacks = others.map((node) => readiness.lackOf(group, node) ?? unread.get(node.member.id) ?? null);
      const ready = others.filter((_, place) => lacks[place] === null);
      if (!hasQuorum(group.nodes, ready))
        return {
          group,
          missing: lacks.find((lack) => lack !== null) ?? 'the others cannot reach each other',
        };
    }
    return null;
  };
  const reported = gapWith(new Map());
  if (reported !== null) return reported;
  const asked = nodes.filter(({ member, report }) => member.id !== id && report !== null);
  const reads = asked.map(async (node) => [node.member.id, await cluster.missingRead(node, nodes)] as const);
  return gapWith(new Map(await Promise.all(reads)));
}

/** The voters of the group, without `id`. */
function othersIn({ nodes }: Group, id: string): readonly ObservedNode[] {
  const voters = electoratesAmong(nodes).flat();
  // If no node answers, any of them may have a vote.
  return nodes.filter(
    ({ member }) => member.id !== id && (voters.length === 0 || voters.includes(member.id)),
  );
}

/** Throws if `id` cannot restart until the user has done something. */
function refuseIfHopeless(cluster: Restartable, group: Group, id: string, left: readonly string[]): void {
  const { home, record } = cluster;
  const { nodes } = group;
  const node = nodeIn(group, id);
  if (node === undefined) return;
  const few = electoratesAmong(nodes).find(
    (voters) => voters.includes(id) && voters.length < SERVING_VOTERS_MIN,
  );
  if (few !== undefined)
    throw refusal(cluster, group, id, describeFewVoters(cluster, group, few.length, left));
  const fault = describeFault(cluster, group, node);
  if (fault !== null) {
    const message = `${id} could not catch up after a restart: ${fault.problem}.`;
    throw new UserError('RESTART_REFUSED', message, fault.hint);
  }
  const others = othersIn(group, id);
  const sound = others.filter((other) => troubleOf(other, nodes) === null);
  if (hasQuorum(nodes, sound) || others.some((other) => PASSING.includes(troubleOf(other, nodes)))) return;
  const troubles = groupTroubles(nodes, others);
  throw refusal(
    cluster,
    group,
    id,
    troubles.length > 0
      ? describeProblem(home, record, troubles)
      : { problem: 'the others cannot reach each other', hint: healingHint(cluster) },
  );
}

/** Faults last across restarts. Null unless one keeps the node from its group, or keeps conclave from watching it. */
function describeFault(cluster: Restartable, { nodes }: Group, node: ObservedNode): Diagnosis | null {
  const trouble = troubleOf(node, nodes);
  if (trouble === 'isolated' || trouble === 'refusing')
    return describeProblem(cluster.home, cluster.record, groupTroubles(nodes, [node]));
  const leader = findLeader(nodes)?.report;
  if (node.report === null || !leader || canExchange(node.report, leader)) return null;
  return { problem: `its link to the leader ${leader.id} is cut`, hint: healingHint(cluster) };
}

function healingHint({ record }: Restartable): string {
  return `Run: conclave fault heal${clusterOption(record)}`;
}

function describeFewVoters(
  { record }: Restartable,
  { shard }: Group,
  count: number,
  left: readonly string[],
): Diagnosis {
  const option = clusterOption(record);
  const anyway = `To restart with a pause for clients: conclave node restart ${left.join()}${option}`;
  const problem = `it has only ${count} ${shard === null ? 'voter' : 'replica'}${count === 1 ? '' : 's'}`;
  const replicas = record.sharding?.replicas ?? SERVING_VOTERS_MIN;
  if (!kindOf(record).hasOwnData || replicas < SERVING_VOTERS_MIN) return { problem, hint: anyway };
  const missing = SERVING_VOTERS_MIN - count;
  const learners = idsOf(record, ({ role }) => role === 'learner');
  const growth =
    learners.length >= missing ? `promote ${learners.slice(0, missing).join()}` : `add ${missing}`;
  return {
    problem,
    hint: `To get ${SERVING_VOTERS_MIN} voters first: conclave node ${growth}${option}\n${anyway}`,
  };
}

function refusal(
  { record }: Restartable,
  { shard }: Group,
  id: string,
  { hint, problem }: Diagnosis,
): UserError {
  const group = shard === null ? `"${record.name}"` : `shard ${shard.id}`;
  return new UserError(
    'RESTART_REFUSED',
    `Without ${id}, ${group} would have no majority: ${problem}.`,
    hint,
  );
}
