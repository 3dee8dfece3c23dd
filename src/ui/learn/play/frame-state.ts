/** Turns a frame of a scenario into the state that the dashboard's views draw. */
import type { OwnEngineName } from '../../../contracts/report/engines.js';
import type { Frame } from '../../../verify/sim/scenario/frame.js';
import {
  type ClusterState,
  emptyState,
  type NodeState,
  unknownNode,
} from '../../dashboard/model/cluster-state.js';
import type { ObservedMessage } from '../../dashboard/model/traffic.js';

/** Time stands still at 0, and each message is at a fixed place on a way of this length. */
export const STILL_MOMENT = { timeMs: 0, visibleMs: 1000, isStill: true } as const;
/** Of the way, for the oldest message on a link. Each later one is further behind. */
const FIRST_SHARE = 0.6;

export function stateOf(frame: Frame, engine: OwnEngineName, selectedMessage: number): ClusterState {
  const nodes = frame.nodes.map(
    ({ id, isUp, membership, raft, report }): NodeState => ({
      ...unknownNode(id, null),
      process: isUp ? 'running' : 'crashed',
      isReachable: isUp,
      showsRole: true,
      isProposing: frame.requests.some(({ node, reply }) => node === id && reply === 'waiting'),
      standing: membership === 'voter' || raft?.role === 'leader' ? undefined : membership,
      report,
    }),
  );
  const empty = emptyState({ cluster: '', engine, nodes: [] });
  const traffic = { ...empty.traffic, messages: trafficOf(frame, selectedMessage) };
  return { ...empty, nodes, traffic, ballots: frame.ballots };
}

/** The selected message comes first, so that its label gets the room. */
function trafficOf({ messages }: Frame, selected: number): readonly ObservedMessage[] {
  const placed = messages.map(({ from, shown, to }, at) => {
    const ahead = messages.slice(0, at).filter((each) => each.from === from && each.to === to).length;
    const timeMs = (-STILL_MOMENT.visibleMs * FIRST_SHARE) / (ahead + 1);
    return (
      shown && {
        from,
        to,
        timeMs,
        arrivesMs: timeMs + STILL_MOMENT.visibleMs,
        message: shown,
        isRepetition: false,
        isSelected: at === selected,
      }
    );
  });
  return [...placed.splice(selected, 1), ...placed].filter((each) => each !== null);
}
