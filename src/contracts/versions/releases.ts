/**
 * Which processes may run beside those of this release. Nodes, gateways and endpoints work with the one release before theirs, so
 * that an upgrade can roll. Anything older is stopped first, and then started. None of this limits which stored data opens.
 *
 * An addition that the previous release cannot read needs a _gate_ in this file: the version that must be in force before it is used.
 * After a release, the floor moves up to it, and its gates are deleted with the code that asks for them.
 */

/** What the previous release offers. Every process that this one works with has at least that, so no code asks for it. */
export const FLOOR = { release: '0.14.0', clusterVersion: 13, peerProtocol: 9 } as const;

export function isEarlierRelease(release: string, other: string): boolean {
  return release.localeCompare(other, 'en', { numeric: true }) < 0;
}

export function isBelowFloor(release: string): boolean {
  return isEarlierRelease(release, FLOOR.release);
}
