/**
 * The messages that this node sends to its peers, for those who watch the cluster. While no one follows it costs one
 * look at a set. Under load it is thinned out: elections are always complete, of anything else a few a second are.
 */

import { isHeartbeat, type PeerMessage, type SentMessage } from '../../contracts/trace/peer-message.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import { peerMessage } from '../replica/peer-message.js';
import type { ReplicaMessage } from '../replica/replica-message.js';

export type MessageListener = (message: SentMessage) => void;

/** Of one kind of message to one peer, so many may follow each other closely. */
const BURST_MAX = 8;
/** After a burst, one of a kind in so many milliseconds. */
const PAUSE_MS = 250;

const ALWAYS_SHOWN: ReadonlySet<PeerMessage['type']> = new Set<PeerMessage['type']>([
  'requestVote',
  'requestVoteResponse',
  'timeoutNow',
]);

export class MessageFeed {
  private readonly listeners = new Set<MessageListener>();
  /** By peer and kind: up to when earlier messages have used up their share. */
  private readonly usedUpToMs = new Map<string, number>();

  constructor(
    private readonly node: NodeId,
    private readonly wallMs: () => number,
  ) {}

  get isFollowed(): boolean {
    return this.listeners.size > 0;
  }

  /** Returns the function that ends the subscription. */
  subscribe(listener: MessageListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** `travelMs`: how long the link delays it on purpose; null: the link loses it, or there is no connection. */
  sent(to: NodeId, message: ReplicaMessage, travelMs: () => number | null): void {
    if (!this.isFollowed) return;
    const shown = peerMessage(message);
    const timeMs = this.wallMs();
    if (shown === null || !this.hasShare(to, shown, timeMs)) return;
    const delayMs = travelMs();
    const arrivesMs = delayMs === null ? null : timeMs + delayMs;
    for (const listener of this.listeners) {
      listener({ from: this.node, to, timeMs, arrivesMs, message: shown });
    }
  }

  private hasShare(to: NodeId, message: PeerMessage, timeMs: number): boolean {
    if (ALWAYS_SHOWN.has(message.type)) return true;
    const kind = `${to} ${isHeartbeat(message) ? 'heartbeat' : message.type}`;
    const usedUpToMs = Math.max(this.usedUpToMs.get(kind) ?? 0, timeMs) + PAUSE_MS;
    if (usedUpToMs > timeMs + BURST_MAX * PAUSE_MS) return false;
    this.usedUpToMs.set(kind, usedUpToMs);
    return true;
  }
}
