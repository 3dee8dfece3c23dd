/** What the streams of one shard need of their node. */
import type { Reply } from '../../../../base/resp/reply.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Host } from '../../host.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import type { StreamMessage } from '../../replica-message.js';
import type { ShardRoute } from '../routing/shard-route.js';
import type { Sink } from './stream.js';

export interface StreamParts {
  readonly self: NodeId;
  readonly host: Pick<Host, 'defer' | 'nowMs'>;
  readonly route: Pick<ShardRoute, 'leader' | 'local' | 'replicas'>;
  /** After this long without a message, either end gives up. */
  readonly silenceMs: number;
  /** A number that this node has not used before. */
  newId(): number;
  /** Starts a source. The returned function ends it. */
  serve(engine: RaftEngine, request: readonly Reply[], sink: Sink): () => void;
  /** See `Host.send`. */
  send(to: NodeId, message: StreamMessage): boolean;
}

export function streamMessage(
  step: StreamMessage['step'],
  streamId: number,
  content: Partial<Pick<StreamMessage, 'bytes' | 'items' | 'sequence'>> = {},
): StreamMessage {
  return { type: 'stream', step, streamId, sequence: 0, bytes: 0, items: [], ...content };
}
