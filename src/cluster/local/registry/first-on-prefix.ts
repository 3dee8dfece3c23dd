/** etcd may not know who uses a prefix: it may be full, or deny the record. */

import { type ClusterRecord, readableRecords } from './cluster-record.js';
import type { Home } from './home.js';

/** See `NodeConfiguration.firstOnPrefix`. It compares addresses, because etcd clusters with default settings all have the same id. */
export function firstOnPrefix(home: Home, { attached, createdMs }: ClusterRecord): string | undefined {
  if (attached === undefined) return undefined;
  const addresses = attached.access.endpoints.map(addressOf);
  const isEarlier = (other: ClusterRecord): boolean => {
    if (other.attached === undefined) return false;
    const { endpoints, prefix } = other.attached.access;
    const isSameEtcd = endpoints.some((url) => addresses.includes(addressOf(url)));
    return isSameEtcd && prefix === attached.access.prefix && other.createdMs < createdMs;
  };
  return readableRecords(home)
    .filter(isEarlier)
    .sort((one, other) => one.createdMs - other.createdMs)[0]?.name;
}

function addressOf(endpoint: string): string {
  const url = URL.parse(endpoint);
  return url === null ? endpoint : `${url.hostname === 'localhost' ? '127.0.0.1' : url.hostname}:${url.port}`;
}
