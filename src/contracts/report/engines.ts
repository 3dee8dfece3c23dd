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
}

export const ENGINES = {
  raft: { hasLeader: true, hasSharedLog: true, hasTransactions: true, hasOwnData: true },
  paxos: { hasLeader: false, hasSharedLog: false, hasTransactions: false, hasOwnData: true },
  etcd: { hasLeader: true, hasSharedLog: true, hasTransactions: true, hasOwnData: false },
} as const satisfies Readonly<Record<string, EngineTraits>>;

/** Chosen when a cluster is created. */
export type EngineName = keyof typeof ENGINES;

type WithOwnData<Name extends EngineName> = Name extends EngineName
  ? (typeof ENGINES)[Name]['hasOwnData'] extends true
    ? Name
    : never
  : never;

/** The engines whose protocol is part of conclave. The simulator runs only these. */
export type OwnEngineName = WithOwnData<EngineName>;

export const OWN_ENGINE_NAMES = (Object.keys(ENGINES) as readonly EngineName[]).filter(
  (name): name is OwnEngineName => ENGINES[name].hasOwnData,
);

export const ENGINE_NAMES = Object.keys(ENGINES) as readonly EngineName[];

/** How a read is answered: with the newest acknowledged value, or from the state of a single node. */
export const CONSISTENCIES = ['linearizable', 'stale'] as const;
export type Consistency = (typeof CONSISTENCIES)[number];
