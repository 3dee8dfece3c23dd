/**
 * The messages that this node sends to its peers, for those who watch the cluster. While no one follows it costs one
 * look at a set. Under load it is thinned out: elections are always complete, of anything else a few a second are.
 */

import type { ShardId } from '../../../../contracts/shards/slots.js';
import { isHeartbeat, type PeerMessage, type SentMessage } from '../../../../contracts/trace/peer-message.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { partsOf, peerMessage } from '../../contract/peer-message.js';
import type { ReplicaMessage } from '../../contract/replica-message.js';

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
  /** Each follows one group. */
  private readonly listeners = new Map<MessageListener, ShardId | null>();
  /** By group, peer and kind: up to when earlier messages have used up their share. */
  private readonly usedUpToMs = new Map<string, number>();

  constructor(
    private readonly node: NodeId,
    private readonly wallMs: () => number,
  ) {}

  get isFollowed(): boolean {
    return this.listeners.size > 0;
  }

  /** `shard`: null for the metadata group. Returns the function that ends the subscription. */
  subscribe(listener: MessageListener, shard: ShardId | null = null): () => void {
    this.listeners.set(listener, shard);
    return () => this.listeners.delete(listener);
  }

  /** `travelMs`: how long the link delays it on purpose; null: the link loses it, or there is no connection. */
  sent(to: NodeId, message: ReplicaMessage, travelMs: () => number | null): void {
    if (!this.isFollowed) return;
    const followed = new Set(this.listeners.values());
    for (const [shard, part] of partsOf(message)) {
      if (followed.has(shard)) this.show(shard, to, part, travelMs);
    }
  }

  private show(
    shard: ShardId | null,
    to: NodeId,
    message: ReplicaMessage,
    travelMs: () => number | null,
  ): void {
    const shown = peerMessage(message);
    const timeMs = this.wallMs();
    if (shown === null || !this.hasShare(`${shard} ${to}`, shown, timeMs)) return;
    const delayMs = travelMs();
    const arrivesMs = delayMs === null ? null : timeMs + delayMs;
    for (const [listener, followed] of this.listeners) {
      if (followed === shard) listener({ from: this.node, to, timeMs, arrivesMs, message: shown });
    }
  }

  private hasShare(link: string, message: PeerMessage, timeMs: number): boolean {
    if (ALWAYS_SHOWN.has(message.type)) return true;
    const kind = `${link} ${isHeartbeat(message) ? 'heartbeat' : message.type}`;
    const usedUpToMs = Math.max(this.usedUpToMs.get(kind) ?? 0, timeMs) + PAUSE_MS;
    if (usedUpToMs > timeMs + BURST_MAX * PAUSE_MS) return false;
    this.usedUpToMs.set(kind, usedUpToMs);
    return true;
  }
}
