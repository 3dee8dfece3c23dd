/** Gives each Paxos node its part of one register, for the picture: the register with the highest ballot, which was used last. */
import { isLaterBallot } from '../../../contracts/trace/proposal.js';
import type { ClusterState } from './cluster-state.js';
import type { RegisterInspection } from './observation.js';

export function withNewestRegister(
  state: ClusterState,
  registers: readonly RegisterInspection[],
): ClusterState {
  let newest: { readonly register: RegisterInspection; readonly ballot: string } | null = null;
  for (const register of registers) {
    for (const { promised: ballot } of register.acceptors)
      if (ballot !== null && (newest === null || isLaterBallot(ballot, newest.ballot)))
        newest = { register, ballot };
  }
  if (newest === null) return state;
  const { acceptors, key } = newest.register;
  const nodes = state.nodes.map((node) => {
    const held = acceptors.find((each) => each.node === node.id && each.hasAnswered);
    return held === undefined ? node : { ...node, register: { ...held, key } };
  });
  return { ...state, nodes };
}
