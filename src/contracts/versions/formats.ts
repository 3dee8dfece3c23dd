/**
 * The versions of the formats that conclave stores or sends to its peers. Each version listed here is the one that is written;
 * every earlier one is still read. Raise it if the previous release would misread the new data, and keep data of the old
 * version in `test/compatibility`. An optional field that the previous release can safely ignore needs no new version.
 */

interface Format {
  readonly version: number;
  /** The name in messages and in docs/internals/formats.md. */
  readonly title: string;
  /** The error code for data of a newer version. */
  readonly code: string;
  /** The first bytes of a binary format. Its version follows as one digit. */
  readonly magic?: string;
}

export const FORMATS = {
  /** Version 1 has a record with a checksum for each entry, and version 2 has runs. The same holds for `sharedLog`. */
  log: { version: 2, title: 'log segment', code: 'DATA_TOO_NEW', magic: 'CONCLOG' },
  /** Version 3 is only in a log that is synced in the background, until it is closed. */
  durableMark: { version: 3, title: 'durable mark', code: 'DATA_TOO_NEW', magic: 'DRB' },
  snapshot: { version: 1, title: 'snapshot file', code: 'DATA_TOO_NEW', magic: 'CONCSNP' },
  /** Version 1 has only strings. Version 3 adds hash fields that expire, and version 4 receipts. */
  store: { version: 4, title: 'Raft store', code: 'DATA_TOO_NEW', magic: 'conclave machine ' },
  /** Only in a cluster with shards. */
  sharedLog: { version: 2, title: 'log of shards', code: 'DATA_TOO_NEW', magic: 'CONCGRP' },
  /** The algorithm that places the shards. A newer one needs a newer `clusterVersion`, `cluster` and `node`. */
  placement: { version: 2, title: 'placement of shards', code: 'DATA_TOO_NEW' },
  registers: { version: 1, title: 'Paxos registers', code: 'DATA_TOO_NEW', magic: 'CONCPAX' },
  /**
   * Saved before a node starts. Only a cluster
   * with shards has version 3, and version 2 of `node`. Only an attachment with a standalone gateway has version 4, and only a cluster
   * whose first placement is even has version 5, and version 4 of `node`. Only a cluster that keeps connections has version 6 under
   * Raft, and version 7 under another engine. Only a local etcd, whose members have sockets, has version 8, and version 5 of `node`.
   * Only a cluster with zones or TLS has version 9, and version 6 of `node`. Only one whose revisions have an offset has version 10,
   * and version 7 of `node`.
   */
  cluster: { version: 10, title: 'cluster record', code: 'HOME_TOO_NEW' },
  /** The version is in the name of the file. */
  moveJournal: { version: 1, title: 'move journal', code: 'HOME_TOO_NEW' },
  /** The version is in the name of the folder. A release ignores a pin that it does not know. */
  pin: { version: 1, title: 'pinned history', code: 'DATA_TOO_NEW' },
  /** Only gateways to an attached etcd have version 3. */
  node: { version: 7, title: 'node configuration', code: 'HOME_TOO_NEW' },
  /** Version 2 adds `standalone`, and version 3 `bind`. */
  endpoint: { version: 3, title: 'endpoint', code: 'HOME_TOO_NEW' },
  /** Each version up to 5 adds effects on commands. Only a migration of slots and a faulty certificate have version 6. */
  fault: { version: 6, title: 'fault', code: 'HOME_TOO_NEW' },
  /** Version 1 is one file. Version 2 adds further segments, which have the version in their names. A newer one needs a newer `fault`. */
  faultJournal: { version: 2, title: 'fault journal', code: 'HOME_TOO_NEW' },
  settings: { version: 1, title: 'settings', code: 'HOME_TOO_NEW' },
  /** Version 2 has the inode of the clone, and is only read. Version 1 is written, because worktrees that pin different releases share the file. */
  trust: { version: 2, title: 'trust', code: 'HOME_TOO_NEW' },
  reservation: { version: 1, title: 'reserved address', code: 'HOME_TOO_NEW' },
  /** Version 1 has only strings, and version 2 no fields that expire. */
  backup: { version: 3, title: 'backup', code: 'BACKUP_TOO_NEW' },
  // Version 2 adds names outside the databases, for scripts, messages, locks and watchers. Version 3 adds parts.
  // Version 4 adds `gateways/` and `turns/`, version 5 `~receipts/`, version 6 `~owner`, and version 7 `~times/`.
  etcdKeys: { version: 7, title: 'key names in etcd', code: 'DATA_TOO_NEW' },
  // Version 1 has only strings: see `server/etcd/keys/stored-value.ts`.
  // Version 3 adds the heads of large collections, and version 4 hash fields that expire.
  etcdValues: { version: 4, title: 'values in etcd', code: 'DATA_TOO_NEW' },
  // A lease of a later format counts as that of another program: see `server/etcd/keys/lease-ids.ts`.
  // Version 3 adds pledges, which have no keys, and wide ids.
  etcdLease: { version: 3, title: 'lease id in etcd', code: 'DATA_TOO_NEW' },
  /** Version 3 adds `sentFrom` and `undecided`. Version 4 adds the harm `half done`. */
  accepted: { version: 4, title: 'accepted findings', code: 'ACCEPTED_TOO_NEW' },
  ring: { version: 1, title: 'ring', code: 'RING_TOO_NEW' },
  /** Each version adds choices that a plan can make. `ui/cli/sim/migrations` converts the older ones. */
  plan: { version: 15, title: 'simulation plan', code: 'PLAN_TOO_NEW' },
  run: { version: 1, title: 'torture run', code: 'RUN_TOO_NEW' },
  // Raise it for every new kind of entry or register state: see `server/peers/cluster-version.ts`.
  clusterVersion: { version: 13, title: 'cluster version', code: 'DATA_TOO_NEW' },
  /** Each connection uses the newest version that both ends know, down to the floor in `releases.ts`. */
  peerProtocol: { version: 9, title: 'peer protocol', code: 'PEER_TOO_NEW' },
} as const satisfies Record<string, Format>;

export type FormatName = keyof typeof FORMATS;
export type BinaryFormat = 'log' | 'durableMark' | 'snapshot' | 'store' | 'sharedLog' | 'registers';

interface Versioned {
  readonly attached?: { readonly isStandalone?: true | undefined } | undefined;
  readonly engine?: unknown;
  readonly etcdProgram?: unknown;
  readonly firstPlacementAlgorithm?: unknown;
  readonly keepsConnections?: unknown;
  readonly proxy?: unknown;
  readonly revisionOffset?: unknown;
  readonly sharding?: unknown;
  readonly tls?: unknown;
  readonly zones?: unknown;
}

/** The oldest version that keeps out the releases that would misread the revisions, shards, zones or TLS of a cluster, its proxy, its parts or sockets on etcd, or its standalone gateway. */
export function versionFor(
  format: 'cluster' | 'node',
  {
    attached,
    engine = 'raft',
    etcdProgram,
    firstPlacementAlgorithm,
    keepsConnections,
    proxy,
    revisionOffset,
    sharding,
    tls,
    zones,
  }: Versioned,
): number {
  if (revisionOffset !== undefined) return format === 'cluster' ? 10 : 7;
  if (tls || zones !== undefined) return format === 'cluster' ? 9 : 6;
  if (etcdProgram) return format === 'cluster' ? 8 : 5;
  if (format === 'cluster' && (keepsConnections || proxy !== undefined)) return engine === 'raft' ? 6 : 7;
  if (firstPlacementAlgorithm !== undefined) return format === 'cluster' ? 5 : 4;
  if (format === 'cluster' && attached?.isStandalone) return 4;
  if (format === 'cluster') return sharding === undefined ? 2 : 3;
  if (engine === 'etcd') return 3;
  return sharding === undefined ? 1 : 2;
}

/** The magic with the current version. */
export function magicOf(format: BinaryFormat): string {
  return `${FORMATS[format].magic}${FORMATS[format].version}`;
}
