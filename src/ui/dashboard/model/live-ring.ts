/** The consistent-hash ring of the running nodes, compared with the ring of all nodes. */
import { balanceOf, Ring } from '../../../protocols/ring/index.js';
import { type ClusterState, isPresent } from './cluster-state.js';

export interface RingMember {
  readonly id: string;
  readonly isOnRing: boolean;
  /** The fraction of the ring that it owns; 0 for a node that is off the ring. */
  readonly share: number;
  /** How much of its share it took over from nodes that are down. */
  readonly gained: number;
}

export interface LiveRing {
  readonly whole: Ring;
  /** The ring of the running nodes; null if no node is running. */
  readonly live: Ring | null;
  readonly members: readonly RingMember[];
}

/** The position and the owner of a key. */
export interface KeyPlace {
  readonly key: string;
  /** 0 to 2^32 - 1. */
  readonly hash: number;
  readonly owner: string;
  /** The owner first, then the nodes that take over in turn. */
  readonly preferenceList: readonly string[];
  /** The owner if all nodes were running. */
  readonly formerOwner: string;
}

/** The names of the nodes on the ring, in the order of the cluster. */
export function onRing(state: ClusterState): readonly string[] {
  return state.nodes.filter(isPresent).map(({ id }) => id);
}

export function liveRing(members: readonly string[], running: readonly string[]): LiveRing {
  const whole = Ring.of(members);
  const live = running.length === 0 ? null : whole.remove(...members.filter((id) => !running.includes(id)));
  const shareIn = (ring: Ring | null, id: string): number =>
    (ring === null ? [] : balanceOf(ring).nodes).find(({ name }) => name === id)?.share ?? 0;
  return {
    whole,
    live,
    members: members.map((id) => {
      const share = shareIn(live, id);
      const isOnRing = running.includes(id);
      return { id, isOnRing, share, gained: isOnRing ? share - shareIn(whole, id) : 0 };
    }),
  };
}

/** Null while the ring is empty. */
export function placeOfKey({ whole, live }: LiveRing, key: string): KeyPlace | null {
  if (live === null) return null;
  const { hash, owner } = live.locate(key);
  const preferenceList = live.preferenceList(key, live.nodes.length);
  return { key, hash, owner, preferenceList, formerOwner: whole.lookup(key) };
}
