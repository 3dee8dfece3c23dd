/**
 * The engines that can replicate the data of a cluster, and the traits of each. Flags, settings, file checks
 * and help are generated from this table. Code checks for a trait, not for a name.
 *
 * Under `etcd`, a node is a gateway to a member of an etcd cluster, and keeps no data of its own.
 */

export interface EngineTraits {
  /** One node leads the others for a term. Node selectors, transfers and elections need this. */
  readonly hasLeader: boolean;
  /**
   * All nodes hold the same log, up to a commit index. So they can be compared, and a majority can restore
   * what a node has lost.
   */
  readonly hasSharedLog: boolean;
  /** `MULTI`, and commands that change several keys at once. */
  readonly hasTransactions: boolean;
  /** Its nodes hold the data themselves. Otherwise each is a gateway to another system that does. */
  readonly hasOwnData: boolean;
  /** Its keys can be split into shards, each with a log of its own. */
  readonly canShard: boolean;
  /** Its nodes can acknowledge a write before they sync it, and still agree after a power failure. */
  readonly canSyncInBackground: boolean;
  /** Its leader can answer reads under a lease. */
  readonly canLeaseReads: boolean;
  /** Its leader can send fewer heartbeats while it is idle, and is replaced as soon as its process ends. */
  readonly canAdaptHeartbeat: boolean;
  /** Without shards, the files of a node give the keys at an earlier revision. */
  readonly canReplay: boolean;
}

export const ENGINES = {
  raft: {
    hasLeader: true,
    hasSharedLog: true,
    hasTransactions: true,
    hasOwnData: true,
    canShard: true,
    canSyncInBackground: true,
    canLeaseReads: true,
    canAdaptHeartbeat: true,
    canReplay: true,
  },
  paxos: {
    hasLeader: false,
    hasSharedLog: false,
    hasTransactions: false,
    hasOwnData: true,
    canShard: false,
    canSyncInBackground: false,
    canLeaseReads: false,
    canAdaptHeartbeat: false,
    canReplay: false,
  },
  etcd: {
    hasLeader: true,
    hasSharedLog: true,
    hasTransactions: true,
    hasOwnData: false,
    canShard: false,
    canSyncInBackground: false,
    canLeaseReads: false,
    canAdaptHeartbeat: false,
    canReplay: false,
  },
} as const satisfies Readonly<Record<string, EngineTraits>>;

/** Chosen when a cluster is created. */
export type EngineName = keyof typeof ENGINES;

export const ENGINE_NAMES = Object.keys(ENGINES) as readonly EngineName[];

export type EngineWith<Trait extends keyof EngineTraits> = {
  [Name in EngineName]: (typeof ENGINES)[Name][Trait] extends true ? Name : never;
}[EngineName];

/** The engines whose protocol is part of conclave. The simulator runs only these. */
export type OwnEngineName = EngineWith<'hasOwnData'>;

export const OWN_ENGINE_NAMES = ENGINE_NAMES.filter(
  (name): name is OwnEngineName => ENGINES[name].hasOwnData,
);

export function canShard(engine: EngineName): engine is EngineWith<'canShard'> {
  return ENGINES[engine].canShard;
}

/** Whether the nodes keep and apply the shared log themselves, so that conclave can look into it. */
export function hasOwnLog({ hasOwnData, hasSharedLog }: EngineTraits): boolean {
  return hasOwnData && hasSharedLog;
}

/** Whether a cluster has a history of its keys. `sharding` describes or counts its shards, and is null without any. */
export function hasPast(cluster: {
  readonly traits: EngineTraits;
  readonly sharding: object | number | null;
}): boolean {
  return cluster.traits.canReplay && cluster.sharding === null;
}

/** Whether a report comes from an engine with a leader, and so has a role, a term and a commit index. */
export function isLedReport(
  report: { readonly engine: EngineName } | null,
): report is { readonly engine: EngineWith<'hasLeader'> } {
  return report !== null && ENGINES[report.engine].hasLeader;
}

/** How a read is answered: with the newest acknowledged value, or from the state of a single node. */
export const CONSISTENCIES = ['linearizable', 'stale'] as const;
export type Consistency = (typeof CONSISTENCIES)[number];
