/** The steps of the guided tour of a Paxos cluster. Events complete a step, never a timer. */
import {
  type ClusterState,
  figuresOfNode,
  isDown,
  isPresent,
  type NodeState,
} from '../../dashboard/model/cluster-state.js';

export const PAXOS_STEPS = [
  'write',
  'duel',
  'kill',
  'write without it',
  'start',
  'write again',
  'done',
] as const;
type PaxosStep = (typeof PAXOS_STEPS)[number];

export interface PaxosProgress {
  readonly step: PaxosStep;
  /** The last proposer, which is to be killed, then the killed node. Null before the first write. */
  readonly proposer: string | null;
  /** Operations chosen before the step began, by proposer. */
  readonly chosen: Readonly<Record<string, number>>;
}

export const PAXOS_TOUR_START: PaxosProgress = { step: 'write', proposer: null, chosen: {} };

/** The step after `state`. Steps are skipped if things happen early, but never a duel that is due. */
export function paxosProgressAfter(
  progress: PaxosProgress,
  state: ClusterState,
  isDuelDue = false,
): PaxosProgress {
  const step = stepAfter(progress, state, isDuelDue);
  if (step === progress.step) return progress;
  const next = { step, proposer: proposerAfter(progress, state), chosen: chosenOf(state) };
  return paxosProgressAfter(next, state, isDuelDue);
}

function stepAfter(progress: PaxosProgress, state: ClusterState, isDuelDue: boolean): PaxosStep {
  const downNode = state.nodes.find(isDown);
  const known = state.nodes.find(({ id }) => id === progress.proposer);
  switch (progress.step) {
    case 'write':
      return downNode === undefined && newProposer(progress, state) === null ? 'write' : 'duel';
    case 'duel':
      return isDuelDue ? 'duel' : 'kill';
    case 'kill':
      return downNode === undefined ? 'kill' : 'write without it';
    case 'write without it':
      if (downNode === undefined) return 'write again';
      return newProposer(progress, state) === null ? 'write without it' : 'start';
    case 'start':
      return known !== undefined && isPresent(known) ? 'write again' : 'start';
    case 'write again':
      return newProposer(progress, state) === null ? 'write again' : 'done';
    case 'done':
      return 'done';
  }
}

/** Once a node is down, the tour stays with it, even if other nodes propose. */
function proposerAfter(progress: PaxosProgress, state: ClusterState): string | null {
  if (progress.step === 'start') return progress.proposer;
  return state.nodes.find(isDown)?.id ?? newProposer(progress, state) ?? progress.proposer;
}

/** A node whose proposal was chosen since the step began; null if there is no such node. */
function newProposer({ chosen }: PaxosProgress, { nodes }: ClusterState): string | null {
  return nodes.find((node) => chosenBy(node) > (chosen[node.id] ?? 0))?.id ?? null;
}

function chosenOf({ nodes }: ClusterState): Readonly<Record<string, number>> {
  return Object.fromEntries(nodes.map((node) => [node.id, chosenBy(node)]));
}

/** Counted from the start of the node, since a write can be faster than the first report. */
function chosenBy(node: NodeState): number {
  return figuresOfNode(node)?.chosen ?? 0;
}
