/** Chooses names and ports for new nodes of an existing cluster. */
import type { MemberReport } from '../../../contracts/report/member-report.js';
import { checkNewName } from '../../api/clusters.js';
import { portsOfOthers } from '../new-cluster.js';
import type { ClusterRecord, MemberAddress } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { chooseFreePorts, LOOPBACK, portsOf } from '../registry/ports.js';

/**
 * `known`: the members that the cluster has or had. A name is never used twice: messages of a former member must not pass
 * for those of a new one. Throws `BAD_NODE_NAME`.
 */
export function chooseNames(
  record: ClusterRecord,
  known: readonly MemberReport[],
  count: number,
  name: string | null,
): readonly string[] {
  const taken = new Set([...record.members, ...known].map(({ id }) => id));
  if (name !== null) {
    checkNewName(name, [...taken]);
    return [name];
  }
  const numbers = [...taken].map((id) => Number(/^n(\d{1,9})$/.exec(id)?.[1] ?? 0));
  const first = Math.max(...numbers) + 1;
  return Array.from({ length: count }, (_, place) => `n${first + place}`);
}

/** The next free ports above those of the other members, except those of `avoid`. */
export async function addressesFor(
  home: Home,
  record: ClusterRecord,
  names: readonly string[],
  avoid: ReadonlySet<number> = new Set(),
): Promise<readonly MemberAddress[]> {
  const reserved = portsOfOthers(home, record.name);
  for (const port of [...avoid, ...record.members.flatMap(portsOf)]) reserved.add(port);
  const first = Math.min(...record.members.map(({ clientPort }) => clientPort));
  const needs = { forEtcd: record.etcdProgram !== undefined };
  const ports = await chooseFreePorts(names.length, first, reserved, needs);
  return ports.map((pair, place) => ({ id: names[place] ?? '', host: LOOPBACK, ...pair }));
}
