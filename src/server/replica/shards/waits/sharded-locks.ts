/** Locks with shards. A lock lives in the shard that a key of its name would, whose leader measures its leases. */
import { LOCKS_LISTED_MAX } from '../../../../base/resp/lock-limits.js';
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import type { SingleCommand } from '../../../store/command.js';
import { GroupCommand } from '../../../store/locks/handlers.js';
import { decodeLock } from '../../../store/locks/lock.js';
import type { Answer, Shard } from '../../engine.js';
import type { Host } from '../../host.js';
import type { LockRequest } from '../../locks/lock-request.js';
import type { Locks } from '../../locks/locks.js';
import { askAll, ReplicatedLocks } from '../../locks/replicated-locks.js';
import { LingeringStream } from '../streams/lingering-stream.js';
import { LOCKS_REQUEST, type LockItem } from '../streams/sources.js';
import type { Stream, StreamReader } from '../streams/stream.js';

/** The locks of one shard, as any node serves them. */
export class ShardLocks extends ReplicatedLocks {
  private readonly changes: LingeringStream;

  constructor(
    private readonly shard: Shard,
    follow: (reader: StreamReader) => Stream,
    host: Host,
  ) {
    super(
      {
        write: (words, answer) => shard.write(commandOf(words), answer),
        read: (words, answer) => shard.read(commandOf(words), 'linearizable', answer),
      },
      host,
    );
    const opened = (): void => this.waits.missed();
    const item = (changed: Reply): void => {
      if (changed === null) this.waits.missed();
      else this.waits.changed((changed as LockItem)[0], decodeLock((changed as LockItem)[1]), true);
    };
    this.changes = new LingeringStream(host, () => follow({ request: () => LOCKS_REQUEST, opened, item }));
  }

  override run(request: LockRequest, answer: Answer): () => void {
    if (!('waitMs' in request) || (request.waitMs ?? 0) === 0) return super.run(request, answer);
    // Before the lock is read or written, so that no change falls between the two.
    const release = this.changes.use();
    return super.run(request, (reply) => {
      release();
      answer(reply);
    });
  }

  /** Answers with the names and texts of the first locks, in one read. */
  texts(answer: Answer): void {
    this.shard.read(commandOf([GroupCommand.List]), 'linearizable', answer);
  }
}

export class ShardedLocks implements Locks {
  /** By shard. */
  constructor(private readonly all: readonly ShardLocks[]) {}

  run(request: LockRequest, answer: Answer): () => void {
    if ('name' in request) return this.of(request.name).run(request, answer);
    if (request.type === 'list') this.list(answer);
    else {
      const highest = (tokens: readonly Reply[]): Reply => Math.max(...tokens.map(Number));
      askAll(this.all, (locks, done) => locks.run(request, done), answer, highest);
    }
    return () => undefined;
  }

  private list(answer: Answer): void {
    const first = (shards: readonly Reply[]): Reply =>
      (shards as LockItem[][])
        .flat()
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .slice(0, LOCKS_LISTED_MAX)
        .map(([name, text]) => this.of(name).show(name, decodeLock(text)));
    askAll(this.all, (locks, done) => locks.texts(done), answer, first);
  }

  private of(name: BinaryString): ShardLocks {
    const locks = this.all[shardOfKey(name, this.all.length)];
    invariant(locks !== undefined, 'a lock has no shard');
    return locks;
  }
}

function commandOf(words: readonly BinaryString[]): SingleCommand {
  return { kind: 'single', database: 0, arguments: words };
}
