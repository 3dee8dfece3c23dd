/** Why a change of the members is refused before anything is done. */
import {
  enterChange,
  isJoint,
  type MemberChange,
  memberRole,
  reasonAgainst,
} from '../../consensus/member-change.js';
import { membersOf, votersOf } from '../../consensus/quorum.js';
import type { Configuration } from '../../consensus/types.js';
import type { ChangeOutcome } from '../effects.js';
import { VOTERS_MAX } from '../voters.js';

/** Registers on disk have one byte for the name of a proposer, and names are never used again. */
const NAMES_MAX = 255;
const NO_DEMOTION =
  'under Paxos, a member without a vote stores nothing, so there is no reason to keep it; remove it instead';

/** Null if the change is possible in `configuration`, which is in force. */
export function refusalOf(configuration: Configuration, change: MemberChange): ChangeOutcome | null {
  if (isJoint(configuration)) return underWay(configuration);
  if (change.demote.length > 0) return { type: 'notSupported', reason: NO_DEMOTION };
  const reason = reasonAgainst(configuration, change) ?? reasonOfLimits(enterChange(configuration, change));
  return reason === null ? null : { type: 'impossible', reason };
}

/** Another change is under way, and `next` is the configuration that it enters. */
export function underWay(next: Configuration): ChangeOutcome {
  return { type: 'refused', reason: `another change of the members is under way: ${textOf(next)}` };
}

function reasonOfLimits(next: Configuration): string | null {
  if (votersOf(next).length > VOTERS_MAX)
    return `at most ${VOTERS_MAX} nodes can vote, those that leave included`;
  if (membersOf(next).length + next.removed.length <= NAMES_MAX) return null;
  return `a cluster can have ${NAMES_MAX} members in its life, former ones included`;
}

/** For example, `n4 joins, n3 leaves`. */
function textOf(configuration: Configuration): string {
  const changes = membersOf(configuration).flatMap((id) => {
    const role = memberRole(configuration, id);
    if (role === 'joining') return [`${id} joins`];
    return role === 'leaving' ? [`${id} leaves`] : [];
  });
  return changes.length > 0 ? changes.join(', ') : 'a change of the members without a vote';
}
