/** Commands about whole databases, which cover several shards. */

import { REPLY_BYTES_MAX } from '../../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, isError, OK, type Reply } from '../../../../../base/resp/reply.js';
import { replyBytesMax } from '../../../../../base/resp/reply-size.js';
import type { Consistency } from '../../../../../contracts/report/engines.js';
import type { ReadCommand, SingleCommand } from '../../../../store/command.js';
import { PAGE_BYTES_MAX, parseScan } from '../../../../store/commands/scan.js';
import { REPLY_TOO_LONG, upToZero } from '../../../../store/errors.js';
import { HASH_LIMIT } from '../../../../store/keyspace/key-hash.js';
import type { Answer, Shard } from '../../../contract/engine.js';
import { askAll, askEach } from '../../../shared/ask-all.js';

/** DBSIZE, KEYS, RANDOMKEY and SCAN over several shards. One error fails the read. */
export class DatabaseRead {
  constructor(
    private readonly command: ReadCommand,
    private readonly consistency: Consistency,
    /** Sorted by id. */
    private readonly covered: readonly Shard[],
    /** Gets the shards that are read. */
    private readonly asked: Set<Shard>,
    private readonly answer: Answer,
  ) {}

  /** `all`: the shards of the cluster, by id. */
  run(all: readonly Shard[], random: () => number): void {
    const [name] = this.command.arguments;
    if (name === 'SCAN') this.scan(all);
    else if (name === 'KEYS') this.list(0, [], 0);
    else if (name === 'RANDOMKEY') this.count((counts) => this.pick(counts, random));
    else if (name === 'DBSIZE') this.count((counts) => this.answer(sum(counts)));
    else this.answer(new ErrorReply(`NOTSUPPORTED ${name} cannot read several shards`));
  }

  /** Calls `next` unless the reply is an error, which ends the read. */
  private ask(shard: Shard, words: readonly BinaryString[], next: Answer): void {
    this.asked.add(shard);
    shard.read({ ...this.command, arguments: words }, this.consistency, (reply) =>
      reply instanceof ErrorReply ? this.answer(reply) : next(reply),
    );
  }

  private count(next: (counts: readonly number[]) => void): void {
    const command = { ...this.command, arguments: ['DBSIZE'] };
    const ask = (shard: Shard, answer: Answer): void => shard.read(command, this.consistency, answer);
    for (const shard of this.covered) this.asked.add(shard);
    askAll(this.covered, ask, this.answer, (counts) => next(counts.map(Number)));
  }

  /** Chooses a shard by its number of keys. If that has become empty meanwhile, it chooses among the others. */
  private pick(counts: readonly number[], random: () => number): void {
    let rank = Math.floor(random() * sum(counts));
    const at = counts.findIndex((count) => {
      rank -= count;
      return rank < 0;
    });
    const shard = this.covered[at];
    if (shard === undefined) this.answer(null);
    else {
      this.ask(shard, ['RANDOMKEY'], (key) =>
        key === null ? this.pick(counts.with(at, 0), random) : this.answer(key),
      );
    }
  }

  /** One shard at a time, so that the node never holds much more than the longest reply. */
  private list(at: number, found: readonly Reply[], bytes: number): void {
    const shard = this.covered[at];
    if (bytes > REPLY_BYTES_MAX) this.answer(REPLY_TOO_LONG);
    else if (shard === undefined) this.answer(found);
    else {
      this.ask(shard, this.command.arguments, (keys) =>
        this.list(at + 1, found.concat(keys), bytes + replyBytesMax(keys)),
      );
    }
  }

  /**
   * A cursor is a shard and a position in it, so it means the same on every node. A scan finishes the shard that it is in, even
   * if that is no longer covered because its leader has changed.
   */
  private scan(all: readonly Shard[]): void {
    const options = parseScan(this.command.arguments);
    if (options instanceof ErrorReply) {
      this.answer(options);
      return;
    }
    const cursor = Number(upToZero(this.command.arguments[1] ?? ''));
    const first = cursor === 0 ? this.covered[0] : all[Math.floor(cursor / HASH_LIMIT)];
    this.scanFrom(first, options.cursor, options.count, []);
  }

  /** Continues with the next shard while the page has room, so a small database needs only one call. */
  private scanFrom(shard: Shard | undefined, hash: number, count: number, found: readonly Reply[]): void {
    if (shard === undefined) {
      this.answer(['0', found]);
      return;
    }
    if (found.length >= count || replyBytesMax(found) >= PAGE_BYTES_MAX) {
      this.answer([cursorOf(shard, hash), found]);
      return;
    }
    const words = [...this.command.arguments.with(1, String(hash)), 'COUNT', String(count - found.length)];
    this.ask(shard, words, (page) => {
      const [nextHash, keys] = page as [BinaryString, BinaryString[]];
      const next = this.covered.find(({ id }) => id > shard.id);
      if (nextHash === '0') this.scanFrom(next, 0, count, found.concat(keys));
      else this.answer([cursorOf(shard, Number(nextHash)), found.concat(keys)]);
    });
  }
}

function cursorOf({ id }: Shard, hash: number): BinaryString {
  return String(id * HASH_LIMIT + hash);
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}

/** Repeating a flush completes it, but repeating a swap would undo the part that was done. */
const NO_SWAP = new ErrorReply('ERR SWAPDB is not allowed in cluster mode');

/** FLUSHALL, FLUSHDB and SWAPDB over several shards. Each shard commits on its own. */
export function writeDatabases(command: SingleCommand, covered: readonly Shard[], answer: Answer): void {
  const [name = ''] = command.arguments;
  if (name === 'SWAPDB' && covered.length > 1) {
    answer(NO_SWAP);
    return;
  }
  askEach(
    covered,
    (shard, done) => shard.write(command, done),
    (replies) => answer(outcomeOf(name, covered, replies)),
  );
}

/** Only `UNKNOWNOUTCOME` admits that something was done. */
function outcomeOf(name: string, covered: readonly Shard[], replies: readonly Reply[]): Reply {
  const errors = replies.filter((reply) => reply instanceof ErrorReply);
  const [first] = errors;
  if (first === undefined) return OK;
  if (errors.length === replies.length)
    return errors.find((error) => isError(error, 'UNKNOWNOUTCOME')) ?? first;
  const failed = covered.filter((_, at) => replies[at] instanceof ErrorReply).map(({ id }) => id);
  const shards = `${failed.length === 1 ? 'shard' : 'shards'} ${failed.join(', ')}`;
  return new ErrorReply(
    `UNKNOWNOUTCOME ${name} was done in all but ${shards}; repeat it later. The first error: ${first.message}`,
  );
}
