/** Locks with shards. A lock lives in the shard that a key of its name would, whose leader measures its leases. */

import type { BinaryString, Reply } from '../../../../../base/resp/reply.js';
import { type ShardId, shardOfKey } from '../../../../../contracts/shards/slots.js';
import { invariant } from '../../../../../protocols/consensus/invariant.js';
import type { Requester } from '../../../../store/command.js';
import { GroupCommand } from '../../../../store/locks/handlers.js';
import { decodeLock } from '../../../../store/locks/lock.js';
import type { Answer } from '../../../contract/engine.js';
import type { Host } from '../../../contract/host.js';
import type { LockRequest, Locks } from '../../../contract/lock-request.js';
import { LOCKS_REQUEST, type LockItem } from '../../../contract/stream.js';
import { askAll } from '../../../shared/ask-all.js';
import { LingeringStream } from '../../../shared/lingering-stream.js';
import { firstLocks, ReplicatedLocks, recordsIn } from '../../../shared/locks/replicated-locks.js';
import type { ShardRoute } from '../routing/shard-route.js';

/** The locks of one shard, as any node serves them. */
class ShardLocks extends ReplicatedLocks {
  private readonly changes: LingeringStream;

  constructor(shard: ShardRoute, host: Host) {
    super(recordsIn(shard.unordered), host);
    const opened = (): void => this.waits.missed();
    const item = (changed: Reply): void => {
      if (changed === null) this.waits.missed();
      else this.waits.changed((changed as LockItem)[0], decodeLock((changed as LockItem)[1]), true);
    };
    this.changes = new LingeringStream(host, () =>
      shard.follow({ request: () => LOCKS_REQUEST, opened, item }),
    );
  }

  override run(request: LockRequest, answer: Answer, requester?: Requester): () => void {
    if (!('waitMs' in request) || (request.waitMs ?? 0) === 0) return super.run(request, answer, requester);
    // Before the lock is read or written, so that no change falls between the two.
    const release = this.changes.use();
    const done: Answer = (reply) => {
      release();
      answer(reply);
    };
    return super.run(request, done, requester);
  }
}

export class ShardedLocks implements Locks {
  /** By shard. */
  private readonly all: readonly ShardLocks[];

  constructor(shards: readonly ShardRoute[], host: Host) {
    this.all = shards.map((shard) => new ShardLocks(shard, host));
  }

  run(request: LockRequest, answer: Answer, requester?: Requester): () => void {
    if ('name' in request) return this.of(request.name).run(request, answer, requester);
    if (request.type === 'list') this.list(request.shard, answer);
    else {
      const highest = (tokens: readonly Reply[]): void => answer(Math.max(...tokens.map(Number)));
      askAll(this.all, (locks, done) => locks.run(request, done), answer, highest);
    }
    return () => undefined;
  }

  /** Each shard answers with the names and texts of its first locks, in one read. */
  private list(shard: ShardId | undefined, answer: Answer): void {
    const ask = ({ records }: ShardLocks, done: Answer): void => records.read([GroupCommand.List], done);
    askAll(shard === undefined ? this.all : this.all.slice(shard, shard + 1), ask, answer, (lists) =>
      answer(firstLocks(lists, (name, lock) => this.of(name).show(name, lock))),
    );
  }

  private of(name: BinaryString): ShardLocks {
    const locks = this.all[shardOfKey(name, this.all.length)];
    invariant(locks !== undefined, 'a lock has no shard');
    return locks;
  }
}
