/** Chooses the names and addresses of new nodes, and starts them. */

import type { MemberReport } from '../../../contracts/report/member-report.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import { smallestZone, zoneMembers } from '../../../contracts/zones/zones.js';
import { checkNewName } from '../../api/clusters.js';
import { type NodeActionResult, NodesFailedError } from '../../api/control.js';
import type { MemberChange } from '../../api/operation.js';
import { start } from '../nodes/start-actions.js';
import { PORT_ATTEMPTS_MAX, Ports } from '../ports/ports.js';
import { processesBeforeStart, ROLLBACK_GRACE_MS, stopNodes } from '../processes/stop-nodes.js';
import { kindOf } from '../registry/cluster-kind.js';
import type { ClusterRecord, MemberAddress } from '../registry/cluster-record.js';
import { firstPortOf, portsOf } from '../registry/node-ports.js';
import type { RequestContext } from './request-change.js';
import { forgetMembers, registerMembers } from './save-members.js';

export interface NewNodes {
  readonly record: ClusterRecord;
  readonly addresses: readonly MemberAddress[];
  readonly started: readonly NodeActionResult[];
}

/**
 * Chooses other ports if a program takes one before the node opens it. All nodes run, or none is left: then it throws why.
 */
export async function startNewNodes(
  requests: RequestContext,
  change: MemberChange,
  zone?: string,
): Promise<NewNodes> {
  const { home, record: known } = requests;
  const names = change.joining;
  const avoid = new Set([...known.members.flatMap(portsOf), requests.endpointPort]);
  // Users count on the ports right behind those of the nodes, for the endpoint and for further nodes.
  const first = firstPortOf(known.members) + (change.isOfProxy ? NODES_MAX : 0);
  for (let attempt = 1; ; attempt += 1) {
    const ports = new Ports(home, known.name, avoid);
    const free = await ports.forNodes(names, first, kindOf(known).runsEtcd);
    const addresses = change.isOfProxy ? free : withZones(known, free, zone);
    const record = registerMembers(home, known, addresses, change);
    try {
      return { record, addresses, started: await startJoining({ ...requests, record }, names) };
    } catch (error) {
      await stopNodes(home, known.name, names, ROLLBACK_GRACE_MS);
      forgetMembers(home, record, names);
      if (!isPortTaken(error) || attempt === PORT_ATTEMPTS_MAX) throw error;
      for (const port of addresses.flatMap(portsOf)) avoid.add(port);
    }
  }
}

/** Without a chosen zone, each node goes to the one that has the fewest voters by then. */
function withZones(
  record: ClusterRecord,
  added: readonly MemberAddress[],
  chosen?: string,
): readonly MemberAddress[] {
  if (record.zones === undefined) return added;
  const voters = record.members.filter(({ role }) => role === 'voter');
  const located: MemberAddress[] = [];
  for (const address of added)
    located.push({
      ...address,
      zone: chosen ?? smallestZone(zoneMembers(record.zones, [...voters, ...located])),
    });
  return located;
}

/** Starts those of the registered nodes that are down. Throws unless all of them run. */
export async function startJoining(
  { deadline, home, record, signal }: RequestContext,
  names: readonly string[],
): Promise<readonly NodeActionResult[]> {
  const processes = await processesBeforeStart(home, record, names);
  const started = await start(
    { home, record, processes, wait: { timeoutMs: deadline.timeoutMs, signal } },
    names,
  );
  const failed = started.flatMap(({ failure }) => failure ?? []);
  const [first] = failed;
  if (first === undefined) return started;
  throw new NodesFailedError(first.code, first.message, first.hint, failed);
}

function isPortTaken(error: unknown): boolean {
  return error instanceof NodesFailedError && error.failed.some(({ code }) => code === 'PORT_TAKEN');
}

/**
 * `known`: the members that the cluster has or had. A name is never used twice: messages of a former member must not pass
 * for those of a new one. Throws `BAD_NODE_NAME`.
 */
export function chooseNames(
  record: ClusterRecord,
  known: readonly MemberReport[],
  count: number,
  name: string | null,
  letter: string,
): readonly string[] {
  const taken = new Set([...record.members, ...known].map(({ id }) => id));
  if (name !== null) {
    checkNewName(name, [...taken]);
    return [name];
  }
  const numbers = [...taken].map((id) => Number(new RegExp(`^${letter}(\\d{1,9})$`).exec(id)?.[1] ?? 0));
  const first = Math.max(...numbers) + 1;
  return Array.from({ length: count }, (_, place) => `${letter}${first + place}`);
}
