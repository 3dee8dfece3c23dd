/** Finds attachments that would share keys by accident, and explains that. */

import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { ETCD_CLUSTER_FILE } from '../../../contracts/configuration/configuration.js';
import { enclosingPrefixes, type OtherOwner, OWNER_NAME } from '../../../contracts/etcd/prefixes.js';
import {
  type ClusterRecord,
  nodeDataFolder,
  readableRecords,
  requireClusterRecord,
} from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { GATEWAY } from './gateway.js';

const CHOOSE_ANOTHER = 'Nothing was attached. Choose another prefix, such as conclave/clusters/NAME/.';

/** The error for a gateway that has found another owner in etcd. `name` is the cluster that it refuses. */
export function ownedByOther(name: string, prefix: string, other: OtherOwner): UserError {
  if (other.prefix !== undefined)
    return new UserError('PREFIX_OVERLAP', overlapText(prefix, other.prefix, other.name), CHOOSE_ANOTHER);
  return new UserError(
    'PREFIX_OVERLAP',
    `The prefix "${prefix}" in this etcd belongs to the cluster "${other.name}".`,
    [
      'Nothing was attached.',
      `To give "${name}" keys of its own, add: --prefix ${prefix}clusters/${name}/`,
      `To share the keys of "${other.name}", use that name, or add: --prefix ${prefix}`,
      'A reset of either cluster then deletes the keys of both.',
      `To take the keys over, detach "${other.name}" everywhere, and run:`,
      `  etcdctl del ${shellWord(prefix + OWNER_NAME)}`,
    ].join('\n'),
  );
}

/** Throws if an attachment in this home shares keys with `name` although their prefixes differ. */
export function refuseOverlap(home: Home, name: string): void {
  const [overlap] = describeOverlaps(home, requireClusterRecord(home, name));
  if (overlap === undefined) return;
  throw new UserError(
    'PREFIX_OVERLAP',
    overlap,
    `${CHOOSE_ANOTHER} To reach keys that are stored under this one already, detach the other cluster first; its keys stay in etcd.`,
  );
}

function overlapText(prefix: string, otherPrefix: string, otherName: string): string {
  return `The prefix "${prefix}" overlaps the prefix "${otherPrefix}" of "${otherName}" in the same etcd, so each can change and delete keys of the other.`;
}

/** A sentence for each attachment in this home that shares keys with `record` by accident. */
export function describeOverlaps(home: Home, record: ClusterRecord): readonly string[] {
  const own = record.attached?.access;
  if (own === undefined) return [];
  return readableRecords(home).flatMap((other) => {
    const { attached, name } = other;
    if (attached === undefined) return [];
    const { endpoints, prefix } = attached.access;
    if (!enclosingPrefixes(prefix).includes(own.prefix) && !enclosingPrefixes(own.prefix).includes(prefix))
      return [];
    const [ownId, otherId] = [pinnedId(home, record), pinnedId(home, other)];
    const isSameEtcd =
      ownId && otherId ? ownId === otherId : endpoints.some((url) => own.endpoints.includes(url));
    return isSameEtcd ? overlapText(own.prefix, prefix, name) : [];
  });
}

/** Null until the gateway has reached etcd for the first time. */
export function pinnedId(home: Home, record: ClusterRecord): string | null {
  const file = join(nodeDataFolder(home, record, GATEWAY), ETCD_CLUSTER_FILE);
  return home.machine.readText(file);
}
