/**
 * Which processes may run beside those of this release. Nodes, gateways and endpoints work with the one release before theirs, so
 * that an upgrade can roll. Anything older is stopped first, and then started. None of this limits which stored data opens.
 *
 * After a release, the floor moves up to it, and its gates are deleted with the code that asks for them.
 */

/** What the previous release offers. Every process that this one works with has at least that, so no code asks for it. */
export const FLOOR = { release: '0.13.0', clusterVersion: 12, peerProtocol: 8 } as const;

/** What this release has added above the floor. Until the version is in force, the addition is not used. */
export const GATES = {
  /** An entry that takes back only one database. */
  databaseRewind: { clusterVersion: 13 },
  /** The lease of a Raft proxy, which every new leader has to wait for. */
  proxyLease: { clusterVersion: 13 },
  /** The message that tells the next leader of a shard that a user has chosen it. */
  chosenLeader: { clusterVersion: 13 },
  /** The frame with which a Paxos acceptor tells the proxy of a change. */
  acceptorNotices: { peerProtocol: 9 },
} as const;

export function isEarlierRelease(release: string, other: string): boolean {
  return release.localeCompare(other, 'en', { numeric: true }) < 0;
}

export function isBelowFloor(release: string): boolean {
  return isEarlierRelease(release, FLOOR.release);
}
