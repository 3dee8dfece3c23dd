/** MULTI … EXEC on one connection: the queued commands, and the single command that they become. */

import { REPLY_BYTES_MAX, TRANSACTION_COMMANDS_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, QUEUED, type Reply } from '../../../base/resp/reply.js';
import { replyBytesMax } from '../../../base/resp/reply-size.js';
import type { Answer } from '../../replica/contract/engine.js';
import { parseLockRequest } from '../../replica/contract/lock-request.js';
import type { Dispatcher } from '../../replica/services/dispatch.js';
import type { TransactionCommand, WatchedKey } from '../../store/command.js';
import { REPLY_TOO_LONG } from '../../store/errors.js';
import { CONTROL_COMMANDS } from '../catalog/transaction-commands.js';
import type { NodeCommand } from '../context/node-command.js';
import type { Client } from '../context/server-context.js';
import { type SentCommand, sentCommand } from '../faults/command-match.js';
import { hasShortReply } from '../limits/reply-forecast.js';
import { isPublishing, withReceivers } from '../pubsub/publishing.js';
import { type KnownRecord, type RequestRecord, withoutCalls } from './request-record.js';
import type { SubscribingTransaction } from './subscribing-transaction.js';

const NOT_IN_TRANSACTION = new ErrorReply('ERR Command not allowed inside a transaction');
const TOO_MANY_COMMANDS = new ErrorReply(
  `ERR a transaction may have at most ${TRANSACTION_COMMANDS_MAX} commands; split it up`,
);
/** From this size on, encoding a transaction takes a noticeable part of an election timeout. */
const LONG_BYTES_MIN = 4 * 1024 * 1024;
/** A pipeline may have many such transactions under way. */
const PLAIN_BYTES_MAX = 16 * 1024;
/** How long the node's own commands in a transaction run before other work gets a turn. */
const SLICE_MS = 10;
/** The approximate memory of a queued command besides the bytes of its arguments. */
const COMMAND_BYTES = 128;
const ARGUMENT_BYTES = 16;

function isPlainWrite({ arguments: [name = ''], command, route }: KnownRecord): boolean {
  if (command !== null || route === null) return false;
  return hasShortReply(route) && !route.concernsConsumers && !isPublishing(name);
}

export class Transaction {
  private readonly queued: KnownRecord[] = [];
  /** The replies of the machine begin with one for each FENCE. */
  private fenceCount = 0;
  /** The approximate size of the queue, in bytes. */
  bytes = 0;
  /** A command was rejected while it was queued, so EXEC will do nothing. */
  isAborted = false;

  /** `bytesMax` limits the whole transaction, which becomes one log entry. */
  constructor(private readonly bytesMax: number) {}

  get size(): number {
    return this.queued.length;
  }

  get isLong(): boolean {
    return this.bytes >= LONG_BYTES_MIN;
  }

  /** Whether any of the queued commands changes a key. */
  get writes(): boolean {
    return this.queued.some(({ route }) => route?.isWrite === true);
  }

  /** Whether it is short, has short replies, and depends on nothing of its connection that a later request could change. */
  get isPlain(): boolean {
    return this.bytes <= PLAIN_BYTES_MAX && this.queued.every(isPlainWrite);
  }

  get commands(): readonly SentCommand[] {
    return this.queued.map((each) => sentCommand(each.specification, each.arguments));
  }

  /** `matches` gets names in upper case. */
  has(matches: (name: BinaryString) => boolean): boolean {
    return this.queued.some(({ arguments: [name = ''] }) => matches(name));
  }

  queues(name: string): boolean {
    return !CONTROL_COMMANDS.has(name);
  }

  /** Queues a command. If the command is rejected, the whole transaction is. */
  enqueue(queued: KnownRecord): Reply {
    const refusal = this.refusalOf(queued.command, queued.arguments);
    if (refusal !== null) {
      this.isAborted = true;
      return refusal;
    }
    if (this.isAborted) return QUEUED;
    this.queued.push(queued);
    if (queued.arguments[0] === 'FENCE') this.fenceCount += 1;
    return QUEUED;
  }

  /** Makes EXEC answer a queued command with the error, and still run the others. */
  failAtExec({ specification, words }: SentCommand, error: ErrorReply): void {
    const at = this.queued.findLastIndex((each) => each.arguments === words);
    const queued = this.queued[at];
    if (queued === undefined) return;
    const run: NodeCommand['run'] = (_client, _words, answer) => answer(error);
    this.queued[at] = { ...queued, command: { specification, inTransaction: true, run } };
  }

  /** What the replicated machine runs. */
  toCommand(
    dispatcher: Dispatcher,
    { database, interceptor }: Client,
    watched: readonly WatchedKey[],
  ): TransactionCommand {
    const queued = this.queued
      .filter(
        ({ command, specification: { name } }) => command === null || name === 'FENCE' || name === 'SELECT',
      )
      .map((each) => each.arguments);
    const plain = dispatcher.transactionOf(database, queued, watched);
    if (interceptor === null) return plain;
    return { ...plain, commands: plain.commands.map((each) => interceptor.failures.forEngine(each)) };
  }

  /**
   * Merges the replies of the replicated machine with those of the node's own commands, which run now, one
   * after the other. The machine has run its commands together, so none of them has a time of its own within `tookMs`.
   */
  merge(
    client: Client,
    exec: RequestRecord,
    machineReplies: readonly Reply[],
    answer: Answer,
    subscribing: SubscribingTransaction | null,
    tookMs: number,
  ): void {
    const left = machineReplies.slice(this.fenceCount).values();
    const { scheduler } = client.server;
    const replies: Reply[] = [];
    let bytesLeft = REPLY_BYTES_MAX;
    client.isExecuting = true;
    const add = (record: KnownRecord, given: Reply): void => {
      const reply = exec.isFollowed ? withoutCalls(record, given) : given;
      record.database = client.database;
      if (exec.isFollowed) {
        exec.executed ??= [];
        exec.executed.push(record);
      }
      client.server.observers.executed(record, reply, tookMs / this.queued.length);
      replies.push(reply);
      subscribing?.add(record.arguments, reply);
    };
    const run = (): void => {
      const untilMs = scheduler.nowMs() + SLICE_MS;
      // Commands that answer at once run in this loop. With recursion, a long transaction would overflow the
      // stack.
      for (let next = this.queued[replies.length]; next !== undefined; next = this.queued[replies.length]) {
        if (next.command === null || bytesLeft < 0) {
          const reply = next.command === null ? (left.next().value ?? null) : REPLY_TOO_LONG;
          add(next, withReceivers(client.server.subscriptions, next.arguments, reply));
          continue;
        }
        let isAtOnce = true;
        const place = replies.length;
        const running = next;
        next.command.run(client, next.arguments, (reply) => {
          bytesLeft -= replyBytesMax(reply);
          add(running, reply);
          if (!isAtOnce) run();
        });
        isAtOnce = false;
        if (replies.length === place) return;
        if (scheduler.nowMs() >= untilMs) {
          scheduler.defer(() => (client.isClosed ? answer(replies) : run()));
          return;
        }
      }
      client.isExecuting = false;
      answer(replies);
    };
    run();
  }

  private refusalOf(
    command: NodeCommand | null,
    commandArguments: readonly BinaryString[],
  ): ErrorReply | null {
    if (command !== null && command.inTransaction !== true) return NOT_IN_TRANSACTION;
    const fence = commandArguments[0] === 'FENCE' ? parseLockRequest(commandArguments) : null;
    if (fence instanceof ErrorReply) return fence;
    if (this.queued.length === TRANSACTION_COMMANDS_MAX) return TOO_MANY_COMMANDS;
    this.bytes += COMMAND_BYTES;
    for (const argument of commandArguments) this.bytes += ARGUMENT_BYTES + argument.length;
    if (this.bytes <= this.bytesMax) return null;
    return new ErrorReply(`ERR a transaction may have at most ${this.bytesMax} bytes`);
  }
}
