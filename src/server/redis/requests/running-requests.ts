/** Which requests of one connection may run at the same time. */

import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Term } from '../../../protocols/consensus/types.js';
import type { Engine } from '../../replica/contract/engine.js';
import type { ReadRequest } from '../../replica/services/dispatch.js';
import { slotOfCommand } from '../../replica/shared/command-shard.js';
import type { SingleCommand } from '../../store/command.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import type { ClientCache } from '../context/client-cache.js';
import type { Request } from '../context/request.js';
import { isPublishing } from '../pubsub/publishing.js';

/**
 * With this many running, a read waits for the writes after all. In a longer batch, each read would wait for
 * the whole batch, which on a busy machine can exceed the request timeout.
 */
const FOLLOWED_MAX = 1000;

type RunningType =
  Request['type'] | 'message' | 'script' | `write${'' | ' with messages'} to shard ${number | 'any'}`;

function runsScript({ arguments: [name = ''] }: SingleCommand): boolean {
  return scriptTraits(name) !== undefined;
}

/**
 * Tracks the running requests of a connection, and decides what may start next to them. Reads run in parallel with
 * reads, and writes with writes. Switching from one to the other waits, so that a client sees its own writes, and a
 * read never sees a later write.
 *
 * On a Raft leader and on a gateway to etcd, most reads need not wait for earlier writes: they follow them in order.
 */
export class RunningRequests {
  private count = 0;
  /**
   * The type of the running requests: reads, writes (including reads that follow them), messages that no log
   * orders with writes, scripts that are ordered only among themselves, writes to one shard, or one that runs alone.
   */
  private type: RunningType = 'read';
  /** The term in which the log keeps the order of all running writes; null if there is no such term. */
  private orderedTerm: Term | null = null;

  private readonly hasOneLog: boolean;

  constructor(
    private readonly engine: Engine,
    private readonly cache: Pick<ClientCache, 'options'>,
    private readonly monitors: { readonly size: number },
    private readonly notifications: { readonly needsOrder: boolean },
  ) {
    this.hasOneLog = engine.hasOwnLog && engine.shards === null;
  }

  /** Nothing may start until the running request is answered. */
  get isAlone(): boolean {
    return this.count > 0 && this.type === 'alone';
  }

  mayStart(request: Request): boolean {
    const type = this.typeOf(request);
    if (this.count === 0) return true;
    // An invalidation follows all replies that are known, and that of a client's own write must precede the next reply.
    if (type === 'answered' || type === 'free')
      return this.cache.options === null || !this.type.startsWith('write');
    return type === this.type || (request.type === 'read' && this.mayFollowWrites(request));
  }

  /**
   * Counts a request that may start. Returns true for a read that follows writes and must go through the log.
   */
  start(request: Request): boolean {
    invariant(!this.isAlone, 'a request has started next to one that runs alone');
    if (request.type === 'free' || request.type === 'answered') return false;
    const type = this.typeOf(request);
    if (request.type === 'write' || type === 'write') this.noteOrder();
    const followsWrites = request.type === 'read' && this.count > 0 && this.type === 'write';
    if (!followsWrites) this.type = type;
    this.count += 1;
    return followsWrites;
  }

  /** Call this once the request is answered. */
  end(type: Request['type']): void {
    if (type !== 'free') this.count -= 1;
    invariant(this.count >= 0, 'more requests were answered than had started');
  }

  /** An engine without a log of its own orders writes by their keys, so it cannot place one whose keys are not known beforehand. */
  private typeOf(request: Request): RunningType {
    // A message that announces a write must not arrive before it. With shards, messages have their own log, and in etcd their own key.
    if (!this.hasOneLog && request.type === 'write' && isPublishing(request.command.arguments[0] ?? ''))
      return 'message';
    if (request.type === 'alone' && request.isLikeWrite && this.hasOneLog && !this.isWatched) return 'write';
    // Without a revision, nothing would show that it has overtaken another read.
    if (request.type === 'read' && this.engine.readWithRevision && isAboutDatabases(request.command))
      return 'alone';
    if (request.type !== 'write') return request.type;
    if (!request.choosesKeys) return this.typeOfWrite(request.command);
    if (request.isScript && this.isWatched) return 'alone';
    if (this.engine.hasOwnLog) return this.typeOfWrite(request.command);
    return this.engine.pipeline !== undefined && runsScript(request.command) ? 'script' : 'alone';
  }

  /**
   * The reply to a script or a transaction then waits for its invalidations, so those to later writes must wait, too. MONITOR likewise
   * shows their commands before the next one.
   */
  private get isWatched(): boolean {
    return this.cache.options !== null || this.monitors.size > 0;
  }

  /** Each shard reports its own events and messages, so those of a pipeline keep their order only if it waits whenever it turns to another shard. */
  private typeOfWrite(command: SingleCommand): RunningType {
    const { shards } = this.engine;
    if (shards === null) return 'write';
    const mayPublish = shards.mayPublish(command);
    const slot = mayPublish || this.notifications.needsOrder ? slotOfCommand(command) : null;
    const shard = typeof slot === 'number' ? shardOfSlot(slot, shards.all.length) : 'any';
    if (mayPublish) return `write with messages to shard ${shard}`;
    return shard === 'any' ? 'write' : `write to shard ${shard}`;
  }

  private mayFollowWrites(request: ReadRequest): boolean {
    if (this.type !== 'write' || !request.mayBeLogged || this.count >= FOLLOWED_MAX) return false;
    return this.orderedTerm !== null && this.orderedTerm === this.engine.orderedTerm;
  }

  /**
   * Writes that were forwarded, or proposed in another term, may be ordered after what is proposed here now.
   */
  private noteOrder(): void {
    if (this.count === 0) this.orderedTerm = this.engine.orderedTerm;
    else if (this.orderedTerm !== this.engine.orderedTerm) this.orderedTerm = null;
  }
}
