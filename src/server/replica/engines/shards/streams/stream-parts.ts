/** What the streams of one shard need of their node. */

import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { Shard } from '../../../contract/engine.js';
import type { Host } from '../../../contract/host.js';
import type { StreamMessage } from '../../../contract/replica-message.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import type { Sources } from './sources.js';

export interface StreamParts {
  readonly self: NodeId;
  readonly host: Pick<Host, 'defer' | 'nowMs'>;
  readonly route: Pick<Shard, 'leader' | 'replicas'> & { readonly local: RaftEngine | null };
  /** After this long without a message, either end gives up. */
  readonly silenceMs: number;
  readonly sources: Sources;
  /** See `Host.send`. */
  send(to: NodeId, message: StreamMessage): boolean;
  /** Keeps the node from sleeping over its next tick. */
  awaitTick(): void;
}

export function streamMessage(
  step: StreamMessage['step'],
  streamId: number,
  content: Partial<Pick<StreamMessage, 'bytes' | 'items' | 'sequence'>> = {},
): StreamMessage {
  return { type: 'stream', step, streamId, sequence: 0, bytes: 0, items: [], ...content };
}
