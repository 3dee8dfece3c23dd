/** Nodes that failed to start, each with its reason. */

import { UserError } from '../../../base/errors/user-error.js';
import { type NodeFailure, NodesFailedError } from '../../api/control.js';
import { type ClusterRecord, isMajority, settledMembersOf } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { LOST_DATA_CODES, lossHint, withoutRemovedVoters } from '../registry/intact-data.js';

export interface FailedNode {
  readonly id: string;
  readonly error: UserError;
}

/** Rethrows anything but a `UserError`, since it is a bug. */
export function failedNode(id: string, error: unknown): FailedNode {
  if (error instanceof UserError) return { id, error };
  throw error;
}

export function describeFailures(failed: readonly FailedNode[]): readonly NodeFailure[] {
  return failed.map(({ id, error: { code, message, hint } }) => ({ id, code, message, hint }));
}

/** Throws `NodesFailedError` if nodes failed and the rest are not a quorum. `able`: the nodes that can run. */
export function requireQuorum(
  home: Home,
  record: ClusterRecord,
  failed: readonly FailedNode[],
  able: readonly string[],
): void {
  if (failed.length > 0 && !isMajority(withoutRemovedVoters(home, record), able))
    throw nodesFailedError(home, record, failed, able);
}

/** `failed` must not be empty; `able`: the nodes that can run. */
export function nodesFailedError(
  home: Home,
  record: ClusterRecord,
  failed: readonly FailedNode[],
  able: readonly string[],
): NodesFailedError {
  const inOrder = record.members.flatMap(({ id }) => failed.filter((node) => node.id === id));
  const described = describeFailures(inOrder).map((failure) => withPossibleHint(home, record, failure));
  const [first, ...others] = described;
  if (first === undefined) throw new Error('no node failed');
  if (others.length === 0) return new NodesFailedError(first.code, first.message, first.hint, described);
  const general = isMajority(record, able) ? 'NODES_DID_NOT_START' : 'NO_QUORUM';
  const reasons = described.map(({ id, message }) => `\n${id}: ${message}`).join('');
  return new NodesFailedError(
    described.every(({ code }) => code.endsWith('_TOO_NEW')) ? first.code : general,
    `${countAble(record, able)}.${reasons}`,
    (described.find(({ code }) => LOST_DATA_CODES.has(code)) ?? first).hint,
    described,
  );
}

function countAble(record: ClusterRecord, able: readonly string[]): string {
  const { name } = record;
  const members = settledMembersOf(record);
  if (able.length === members.length) return `All nodes of "${name}" are still running`;
  if (able.length === 0) return `None of the ${members.length} nodes of "${name}" can run`;
  const quorum = isMajority(record, able) ? '' : ', which is not a quorum';
  return `Only ${able.length} of the ${members.length} nodes of "${name}" can run${quorum}`;
}

/** The others cannot restore a node if too many of them have lost their data, too. */
function withPossibleHint(home: Home, record: ClusterRecord, failure: NodeFailure): NodeFailure {
  const hint = LOST_DATA_CODES.has(failure.code) ? lossHint(home, record) : null;
  return hint === null ? failure : { ...failure, hint };
}
