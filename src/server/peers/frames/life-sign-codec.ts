/**
 * Signs of life as bytes: see `life-signs.ts`. They travel against the direction of the frames, where nothing else is sent. So they
 * never wait behind a long frame, and can leave while one is being encoded. Each byte stands alone.
 */
import type { GroupRole } from '../../replica/contract/node-replica.js';

/** Every sign begins with this byte, which is the id of no group. */
const WORKING = 0;
/** Added to the id of a group, which is always smaller. */
const LEADS = 0x80;

export function encodeLifeSign(roles: readonly GroupRole[]): Buffer {
  return Buffer.of(WORKING, ...roles.map(({ groupId, leads }) => groupId + (leads ? LEADS : 0)));
}

/** The roles in any number of signs, or in a part of one. */
export function decodeLifeSigns(bytes: Uint8Array): readonly GroupRole[] {
  return [...new Set(bytes)]
    .filter((byte) => byte !== WORKING)
    .map((byte) => ({ groupId: byte % LEADS, leads: byte >= LEADS }));
}
