/** The members that an operator wants, and the changes that lead there. */

import { isJoint, type MemberChange, NO_CHANGE } from '../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import type { Configuration, MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import type { HistoryCommand } from '../../check/history.js';

/**
 * What becomes of voters that are not among the wanted ones. Removed ones may keep running for a while, with their old
 * data; kept ones stay voters.
 */
export type Leaving = 'demoted' | 'removed' | 'removed and stopped' | 'kept';

export interface MembershipGoal {
  /** Those that were removed earlier are ignored, because their names cannot come back. */
  readonly voters: readonly NodeId[];
  readonly leaving: Leaving;
}

/** First, the proxy and new nodes join as learners; then all voters change in one step. Null if there is nothing to do now. */
export function nextChange(
  configuration: Configuration,
  { voters, leaving }: MembershipGoal,
  proxy?: NodeId,
): MemberChange | null {
  if (isJoint(configuration)) return null;
  if (proxy !== undefined && !configuration.learners.includes(proxy))
    return { ...NO_CHANGE, add: [addressOf(proxy)] };
  const wanted = voters.filter((id) => !configuration.removed.includes(id));
  if (wanted.length === 0) return null;
  const members = membersOf(configuration).filter((id) => id !== proxy);
  const joining = wanted.filter((id) => !members.includes(id));
  if (joining.length > 0) return { ...NO_CHANGE, add: joining.map((id) => addressOf(id)) };
  const promote = wanted.filter((id) => !configuration.voters.includes(id));
  const others = members.filter((id) => !wanted.includes(id));
  // With shards, a voter is demoted first, which moves its replicas away.
  const mustDemote =
    configuration.placement !== undefined && others.some((id) => configuration.voters.includes(id));
  const step = mustDemote && leaving !== 'kept' ? 'demoted' : leaving;
  const isTooEarly = configuration.placement !== undefined && promote.length > 0 && !mustDemote;
  const change = { ...NO_CHANGE, promote, ...changeOfOthers(configuration, isTooEarly ? [] : others, step) };
  return change.promote.length + change.demote.length + change.remove.length > 0 ? change : null;
}

function changeOfOthers(
  { voters }: Configuration,
  others: readonly NodeId[],
  leaving: Leaving,
): Partial<MemberChange> {
  if (leaving === 'kept') return {};
  return leaving === 'demoted' ? { demote: others.filter((id) => voters.includes(id)) } : { remove: others };
}

/** Simulated messages need no address, but every member has one. */
export function addressOf(id: NodeId, zone?: string): MemberAddress {
  return { id, host: id, clientPort: 1, peerPort: 1, ...(zone !== undefined && { zone }) };
}

/** For transcripts. */
export function commandOf({ add, promote, demote, remove, placement }: MemberChange): HistoryCommand {
  const weightOf = (id: NodeId): readonly string[] =>
    placement === undefined ? [] : ['WEIGHT', String(placement.weights?.[id] ?? 1)];
  const parts = {
    ADD: add.flatMap(({ id }) => [id, ...weightOf(id)]),
    PROMOTE: promote,
    DEMOTE: demote,
    REMOVE: remove,
  };
  const words = Object.entries(parts).flatMap(([verb, ids]) => (ids.length === 0 ? [] : [verb, ...ids]));
  return { kind: 'single', words };
}
