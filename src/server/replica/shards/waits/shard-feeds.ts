/** All that brings news of shards to the clients of a node: streams, locks, messages, and changes for notifications. */
import type { ShardId } from '../../../../contracts/shards/slots.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Host } from '../../host.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import type { StreamMessage } from '../../replica-message.js';
import type { ShardRoute } from '../routing/shard-route.js';
import { ShardStreams } from '../streams/shard-streams.js';
import { Sources } from '../streams/sources.js';
import { CONFIRM_MS, type Stream, type StreamReader } from '../streams/stream.js';
import { MessageRelay } from './message-relay.js';
import { OwnChanges } from './own-changes.js';
import { ShardedLocks, ShardLocks } from './sharded-locks.js';

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_STREAM_MAX = 2 ** 52;

export interface FeedParts {
  readonly self: NodeId;
  readonly host: Host;
  readonly electionMs: number;
  readonly requestMs: number;
  /** The group of all nodes. */
  readonly cluster: RaftReplica;
  readonly held: ReadonlyMap<ShardId, RaftReplica>;
  readonly routes: readonly ShardRoute[];
  send(shard: ShardId, to: NodeId, message: StreamMessage): boolean;
}

export class ShardFeeds {
  readonly locks: ShardedLocks;
  readonly changes: OwnChanges;
  readonly relay: MessageRelay;
  /** By shard. */
  private readonly streams: readonly ShardStreams[];
  private lastStream: number | null = null;

  constructor({ cluster, electionMs, held, host, requestMs, routes, self, send }: FeedParts) {
    const sources = new Sources(host);
    // Numbers start at a random value, so that a message from before a restart belongs to no stream.
    const newId = (): number => {
      this.lastStream = (this.lastStream ?? Math.floor(host.random() * FIRST_STREAM_MAX)) + 1;
      return this.lastStream;
    };
    this.streams = routes.map(
      (route) =>
        new ShardStreams({
          self,
          host,
          route,
          silenceMs: 2 * CONFIRM_MS + 2 * electionMs,
          newId,
          serve: (engine, request, sink) => sources.serve(engine, request, sink),
          send: (to, message) => send(route.id, to, message),
        }),
    );
    this.locks = new ShardedLocks(
      routes.map((route) => new ShardLocks(route, (reader) => this.follow(route.id, reader), host)),
    );
    this.changes = new OwnChanges(held);
    this.relay = new MessageRelay(cluster.engine, host, requestMs);
  }

  /** Call it for each replica of a shard, before that starts. */
  add(replica: RaftReplica): RaftReplica {
    const { engine } = replica;
    this.changes.add(engine);
    // Every replica applies the entry, also after a restart, but only one process has appended it.
    engine.messages.listen({
      deliver: (publication) => {
        if (engine.isApplyingOwnEntry) this.relay.add(publication);
      },
      missed: () => undefined,
    });
    return replica;
  }

  follow(shard: ShardId, reader: StreamReader): Stream {
    const streams = this.streams[shard];
    invariant(streams !== undefined, () => `there is no shard ${shard}`);
    return streams.follow(reader);
  }

  receive(shard: ShardId, from: NodeId, message: StreamMessage): void {
    this.streams[shard]?.receive(from, message);
  }

  peerLost(peer: NodeId): void {
    for (const streams of this.streams) streams.peerLost(peer);
  }

  tick(): void {
    for (const streams of this.streams) streams.tick();
  }
}
