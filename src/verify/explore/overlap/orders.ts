/** The three kinds of order in which a pair can run, as the runtime takes them. */
import { randomUUID } from 'node:crypto';
import type { PairOrder } from '../adapters/overlap/protocol.js';
import type { Call, CallPair, Overlap } from './pairs.js';

/** A call may take this much longer than when it was measured, before it counts as waiting for the other one, or as hung. */
const SLACK = { factor: 3, holdMs: 500, limitMs: 2500 };

export function overlapOrder({ held, other, pair, point }: Overlap): PairOrder {
  return orderOf(pair, held, other, point);
}

export function ownOrder(pair: CallPair): PairOrder {
  return orderOf(pair, pair.calls[0], pair.calls[1], null);
}

export function reversedOrder(pair: CallPair): PairOrder {
  return orderOf(pair, pair.calls[1], pair.calls[0], null);
}

function orderOf(
  { body: { file, line }, restMs }: CallPair,
  held: Call,
  other: Call,
  at: PairOrder['at'],
): PairOrder {
  const holdMsMax = SLACK.factor * (other.endMs - other.startMs) + SLACK.holdMs;
  const limitMs = holdMsMax + SLACK.factor * restMs + SLACK.limitMs;
  return { id: randomUUID(), body: { file, line }, held: held.at, other: other.at, at, holdMsMax, limitMs };
}
