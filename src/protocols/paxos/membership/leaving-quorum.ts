/**
 * The old voters need not confirm that they leave. Once they know, they may be switched off, and the new voters have to be able
 * to learn it without them: see `member-changes.ts`.
 */
import { isJoint } from '../../consensus/member-change.js';
import type { Round } from '../operation.js';
import type { PaxosState } from '../state.js';
import { membershipIn } from './membership.js';

/** Whether a round of the register of the configurations has enough answers to end a joint configuration. */
export function isLeavingQuorum(
  { membership, voters }: PaxosState,
  { answered, newest, value }: Round,
): boolean {
  const proposed = (value ?? newest?.value)?.state ?? null;
  if (proposed === null || !isJoint(membership.configuration)) return false;
  return voters.isIncomingMajority(answered) && membershipIn(proposed).version > membership.version;
}
