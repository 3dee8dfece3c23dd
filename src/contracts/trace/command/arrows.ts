/**
 * Matches sent messages with received ones. A connection delivers in order and at most once, so among
 * identical messages between two nodes, the first received is the first that was sent and not lost.
 */
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { PlacedStep, TracedMessage } from '../steps.js';

export interface Arrow {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: TracedMessage;
  /** Null: the sender did not report it. */
  readonly sentMs: number | null;
  /** Null: the receiver did not report it. */
  receivedMs: number | null;
  /** False: the sender dropped it. */
  readonly left: boolean;
}

/** `steps` are sorted by time, and so are the arrows, by their start. */
export function pairMessages(steps: readonly PlacedStep[]): readonly Arrow[] {
  const arrows: Arrow[] = [];
  const inTransit = new Map<string, Arrow[]>();
  for (const step of steps) {
    if (step.type === 'messageSent') {
      const { left, message, node: from, timeMs, to } = step;
      const arrow: Arrow = { from, to, message, sentMs: timeMs, receivedMs: null, left };
      arrows.push(arrow);
      if (!left) continue;
      const name = nameOf(arrow);
      const others = inTransit.get(name);
      if (others === undefined) inTransit.set(name, [arrow]);
      else others.push(arrow);
    } else if (step.type === 'messageReceived') {
      const { from, message, node: to, timeMs } = step;
      const sent = inTransit.get(nameOf({ from, to, message }))?.shift();
      if (sent !== undefined) sent.receivedMs = timeMs;
      else arrows.push({ from, to, message, sentMs: null, receivedMs: timeMs, left: true });
    }
  }
  return arrows;
}

function nameOf({ from, message, to }: Pick<Arrow, 'from' | 'message' | 'to'>): string {
  return `${from} ${to} ${JSON.stringify(message)}`;
}

/** Sorts by time and keeps the order of each node's steps. */
export function inOrder(steps: readonly PlacedStep[]): readonly PlacedStep[] {
  return [...steps].sort((left, right) => left.timeMs - right.timeMs || left.sequence - right.sequence);
}
