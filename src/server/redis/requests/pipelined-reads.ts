/**
 * The reads of one connection run side by side, and with shards a later one may be answered first. It could then miss a write although the read
 * before it shows a later write of the same pipeline. So its reply waits for the earlier ones, and is passed on only if no such write has come.
 * Otherwise the remaining reads run again at one moment: see `replica/shared/write-order.ts`.
 */
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { replyBytesMax } from '../../../base/resp/reply-size.js';
import { isFailure } from '../../../contracts/faults/single-fault.js';
import type { Answer, Engine, Shards } from '../../replica/contract/engine.js';
import { Queue } from '../../replica/shared/queue.js';
import type { ReadCommand } from '../../store/command.js';
import type { ReplyForecast } from '../limits/reply-forecast.js';

/** The replies that wait may take this much more than was forecast. A further one is dropped, and its read runs again. */
const UNEXPECTED_BYTES_MAX = 256 * 1024;

interface Read {
  readonly command: ReadCommand;
  readonly answer: Answer;
  /** The number of the node's newest write when the read started. It sees that one and all before it. */
  readonly behind: number;
  isRunning: boolean;
  /** Undefined while the read runs, and if its reply was dropped. */
  reply: Reply | undefined;
  keptBytes: number;
}

export class PipelinedReads {
  /** In the order of the requests. */
  private readonly reads = new Queue<Read>();
  private runningCount = 0;
  private keptBytes = 0;
  /** The number of the newest write that a reply may have shown. */
  private shown = 0;
  /** While this is true, the connection must start no request. */
  isRepeating = false;

  constructor(
    private readonly engine: Pick<Engine, 'read' | 'readAtOnce'>,
    private readonly shards: Pick<Shards, 'newestWriteFor' | 'order'>,
    private readonly forecast: Pick<ReplyForecast, 'bytes'>,
  ) {}

  /** Starts a linearizable read. */
  start(command: ReadCommand, answer: Answer): void {
    const behind = this.shards.order.newest;
    const read: Read = { command, answer, behind, isRunning: true, reply: undefined, keptBytes: 0 };
    this.reads.push(read);
    this.runningCount += 1;
    this.ask(command, (reply) => this.answered(read, reply));
  }

  private ask(command: ReadCommand, answer: Answer): void {
    if (!this.engine.readAtOnce?.(command, answer)) this.engine.read(command, 'linearizable', answer);
  }

  private answered(read: Read, reply: Reply): void {
    this.runningCount -= 1;
    read.isRunning = false;
    const bytes = read === this.reads.first || reply instanceof ErrorReply ? 0 : replyBytesMax(reply);
    if (this.keptBytes + bytes <= this.forecast.bytes + UNEXPECTED_BYTES_MAX || bytes === 0) {
      read.reply = reply;
      read.keptBytes = bytes;
      this.keptBytes += bytes;
    }
    if (!this.isRepeating) this.passOn();
    // Writes are held only once every shard has answered, so one that is down does not hold them up.
    if (this.isRepeating && this.runningCount === 0 && this.reads.size > 0) this.repeat();
  }

  private passOn(): void {
    const { reads, shards } = this;
    for (let read = reads.first; read !== undefined && !read.isRunning; read = reads.first) {
      const { behind, reply } = read;
      const newest = shards.order.newest === behind ? 0 : shards.newestWriteFor(read.command);
      this.isRepeating = reply === undefined || (newest > behind && this.shown > behind);
      if (reply === undefined || this.isRepeating) return;
      this.shown = Math.max(this.shown, newest);
      this.keptBytes -= read.keptBytes;
      reads.shift();
      read.answer(reply);
    }
  }

  private repeat(): void {
    const reads = this.reads.takeAll();
    this.keptBytes = 0;
    this.shards.order.hold((release) => {
      let left = reads.length;
      for (const { answer, command, reply: former } of reads) {
        const finish: Answer = (reply) => {
          left -= 1;
          this.isRepeating = left > 0;
          answer(reply);
          if (left === 0) release();
        };
        if (former !== undefined && isFailure(former)) finish(former);
        else this.ask(command, finish);
      }
    });
  }
}
