/** Where a message is at a given moment. */
import { type ClusterState, isPresent } from './cluster-state.js';
import { linkBetween } from './links.js';
import type { ObservedMessage } from './traffic.js';

export interface Flight {
  readonly sent: ObservedMessage;
  /** 0: it has just left its sender; 1: it is there. */
  readonly progress: number;
  readonly isLost: boolean;
}

/** A message that no one received stays visible where it ended for so much of its time. */
const LOST_SHARE = 0.5;
/** A message that the link loses gets so far. */
const LOST_PROGRESS = 0.6;

/**
 * Null if it is not on its way at `timeMs`. Real messages take a fraction of a millisecond: each is shown for at least
 * `visibleMs`, as if it were slower.
 */
export function flightAt(
  sent: ObservedMessage,
  state: ClusterState,
  timeMs: number,
  visibleMs: number,
): Flight | null {
  const travelMs = Math.max(visibleMs, (sent.arrivesMs ?? sent.timeMs) - sent.timeMs);
  const progress = (timeMs - sent.timeMs) / travelMs;
  if (progress < 0) return null;
  const end = sent.arrivesMs === null ? LOST_PROGRESS : 1;
  if (progress <= end) return { sent, progress, isLost: false };
  const isLost = sent.arrivesMs === null || !isReceived(sent, state);
  return isLost && progress <= end + LOST_SHARE ? { sent, progress: end, isLost } : null;
}

/** The sender does not know of a link that only the receiver has cut. */
function isReceived(sent: ObservedMessage, { nodes }: ClusterState): boolean {
  const [from, to] = [sent.from, sent.to].map((id) => nodes.find((node) => node.id === id));
  return from !== undefined && to !== undefined && isPresent(to) && linkBetween(from, to).state !== 'cut';
}
