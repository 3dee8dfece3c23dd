/**
 * The role of a node, as text names it. In the Raft paper, a candidate has raised its term and voted for itself. A node that only asks for
 * pre-votes has done neither, so text calls it a pre-candidate. For programs, its role is `candidate`.
 */
import type { RaftEvent, Role } from '../../protocols/consensus/events.js';

export type RoleName = Role | 'pre-candidate';

interface ReportedRole {
  readonly role: Role;
  readonly isPreCandidate?: boolean | null | undefined;
}

export function roleName({ isPreCandidate, role }: ReportedRole): RoleName {
  return role === 'candidate' && isPreCandidate ? 'pre-candidate' : role;
}

/** Every campaign begins with a pre-vote, unless the leader has asked for it. The election that may follow has an event of its own. */
export function newRoleName({ reason, to }: Extract<RaftEvent, { type: 'roleChanged' }>): RoleName {
  return roleName({ role: to, isPreCandidate: reason !== 'leadership transfer' });
}

/** Text says this of a node that still acts as leader although a later term has begun. It can commit nothing. */
export const OLD_LEADER = 'old leader';
