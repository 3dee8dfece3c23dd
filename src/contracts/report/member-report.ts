/** A member of a cluster, as `RAFT MEMBERS` and `PAXOS MEMBERS` report it. */

import type { Reply } from '../../base/resp/reply.js';
import { MEMBER_ROLES } from '../../protocols/consensus/member-change.js';
import { type Described, listOf, mapOf, numberOrNull, oneOf, optional, text, textOrNull } from './fields.js';
import { fraction } from './shard-report.js';

export const MEMBER_FIELDS = {
  id: text,
  role: oneOf(MEMBER_ROLES),
  /** Null for former members, and in clusters without addresses. */
  host: textOrNull,
  port: numberOrNull,
  peerPort: numberOrNull,
  /** Only if it was given one, in a cluster with shards. */
  weight: optional(fraction),
  zone: optional(text),
};

export type MemberReport = Described<typeof MEMBER_FIELDS>;

/** Null if `reply` is not a list of members. */
export function parseMembers(reply: Reply): readonly MemberReport[] | null {
  return listOf(mapOf(MEMBER_FIELDS)).read(reply) ?? null;
}
