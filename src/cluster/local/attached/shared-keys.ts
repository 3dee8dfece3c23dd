/**
 * Finds attachments that share keys although their prefixes differ. In etcd, a key has the prefix, the number of its database and a
 * slash before it, so database 10 of `app` is database 0 of `app1`. Other machines rely on these names, so they cannot change.
 */

import { join } from 'node:path';
import { ETCD_CLUSTER_FILE } from '../../../contracts/configuration/configuration.js';
import { type ClusterRecord, nodeDataFolder, readableRecords } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { GATEWAY } from './gateway.js';

const DATABASE = /^(\d|1[0-5])\//;

/** The other prefixes whose databases contain keys of this one. */
export function enclosingPrefixes(prefix: string): readonly string[] {
  return Array.from({ length: prefix.length }, (_, length) => prefix.slice(0, length)).filter(
    (shorter) => shorter !== '' && DATABASE.test(`${prefix.slice(shorter.length)}0/`),
  );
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
    return isSameEtcd
      ? `The prefix "${own.prefix}" overlaps the prefix "${prefix}" of "${name}" in the same etcd, so each can change and delete keys of the other.`
      : [];
  });
}

/** Null until the gateway has reached etcd for the first time. */
export function pinnedId(home: Home, record: ClusterRecord): string | null {
  const file = join(nodeDataFolder(home, record, GATEWAY), ETCD_CLUSTER_FILE);
  return home.machine.readText(file);
}
