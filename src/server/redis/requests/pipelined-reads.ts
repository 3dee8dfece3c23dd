/**
 * The reads of one connection run side by side, and with shards or on etcd a later one may be answered first. It could then show an older state
 * than the read before it. So its reply waits for the earlier ones, and is passed on only if its `ReadOrder` allows that. Otherwise the remaining
 * reads run again.
 */
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { replyBytesMax } from '../../../base/resp/reply-size.js';
import { isFailure } from '../../../contracts/faults/single-fault.js';
import type { Answer } from '../../replica/contract/engine.js';
import { Queue } from '../../replica/shared/queue.js';
import type { ReadCommand } from '../../store/command.js';
import type { ReplyForecast } from '../limits/reply-forecast.js';
import type { ReadOrder } from './read-orders.js';

/** The replies that wait may take this much more than was forecast. A further one is dropped, and its read runs again. */
const UNEXPECTED_BYTES_MAX = 256 * 1024;

interface Read {
  readonly command: ReadCommand;
  readonly answer: Answer;
  /** See `ReadOrder.ask`. */
  mark: number | null;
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
  /** While this is true, the connection must start no request. */
  isRepeating = false;

  constructor(
    private readonly order: ReadOrder,
    private readonly forecast: Pick<ReplyForecast, 'bytes'>,
  ) {}

  /** Starts a linearizable read. */
  start(command: ReadCommand, answer: Answer): void {
    const read: Read = { command, answer, mark: null, isRunning: true, reply: undefined, keptBytes: 0 };
    this.reads.push(read);
    this.runningCount += 1;
    this.order.ask(command, (reply, mark) => {
      read.mark = mark;
      this.answered(read, reply);
    });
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
    const { order, reads } = this;
    for (let read = reads.first; read !== undefined && !read.isRunning; read = reads.first) {
      const { command, mark, reply } = read;
      this.isRepeating = reply === undefined || !order.admit(command, mark);
      if (reply === undefined || this.isRepeating) return;
      this.keptBytes -= read.keptBytes;
      reads.shift();
      read.answer(reply);
    }
  }

  private repeat(): void {
    const reads = this.reads.takeAll();
    this.keptBytes = 0;
    if (this.order.atOneMoment === null) this.startAgain(reads);
    else
      this.order.atOneMoment((release) => {
        let left = reads.length;
        for (const { answer, command, reply: former } of reads) {
          const finish: Answer = (reply) => {
            left -= 1;
            this.isRepeating = left > 0;
            answer(reply);
            if (left === 0) release();
          };
          if (former !== undefined && isFailure(former)) finish(former);
          else this.order.ask(command, finish);
        }
      });
  }

  /** The first one now begins after all that was shown, so it passes. */
  private startAgain(reads: readonly Read[]): void {
    this.isRepeating = false;
    for (const { answer, command, reply } of reads) {
      if (reply !== undefined && isFailure(reply)) answer(reply);
      else this.start(command, answer);
    }
  }
}
