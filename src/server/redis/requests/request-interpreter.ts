/** Interprets a request in the context of earlier ones on the same connection: MULTI, WATCH, READONLY. */

import {
  type BinaryString,
  DoubleReply,
  ErrorReply,
  isError,
  OK,
  type Reply,
} from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { Answer } from '../../replica/contract/engine.js';
import { Dispatcher, type Route } from '../../replica/services/dispatch.js';
import type { WatchedKey, WriteId } from '../../store/command.js';
import { checkArity, unknownCommand } from '../../store/commands/arity.js';
import { checkSizes } from '../../store/commands/command-checks.js';
import { EXACT_VERSION, VERSION_READ } from '../../store/commands/internal-reads.js';
import { NO_MESSAGES } from '../../store/commands/publish.js';
import { READ_ONLY_REPLICA } from '../../store/errors.js';
import { transactionCommands } from '../catalog/transaction-commands.js';
import { ConsumerRequests } from '../consumers/consumer-requests.js';
import type { NodeCommand } from '../context/node-command.js';
import { type AnsweredRequest, answered, type Request, type TransactionWrite } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { refusesFlush } from '../endpoint/identity.js';
import { NO_AUTHENTICATION } from '../node-commands/auth.js';
import { isPublishing } from '../pubsub/publishing.js';
import { checkSubscriberMode } from '../pubsub/subscriber-mode.js';
import { ShardRequests } from '../shards/shard-requests.js';
import { BlockingRequests } from './blocking-requests.js';
import { inquiryAbout, inquiryAboutExec, mayHaveId, NO_RECEIPT } from './identified-requests.js';
import { RefusedTransaction } from './refused-transaction.js';
import { askingForCalls, isKnown, type KnownRecord, type RequestRecord } from './request-record.js';
import { changesSubscriptions, SubscribingTransaction } from './subscribing-transaction.js';
import { Transaction } from './transaction.js';

/** Limited, because all watched keys are written to the log with the transaction. */
const WATCHED_KEYS_MAX = 1024;
const WATCHED_BYTES_MAX = 1024 * 1024;
const TOO_MANY_WATCHED = new ErrorReply(
  `ERR a connection may watch at most ${WATCHED_KEYS_MAX} keys, with ${WATCHED_BYTES_MAX} bytes in total`,
);

/** Under Paxos each register is decided separately, so several cannot change together. */
function noTransactions(name: string): ErrorReply {
  return new ErrorReply(
    `NOTSUPPORTED ${name} needs transactions: Paxos decides each key separately and cannot change several as one`,
  );
}

function discarded(refusal: ErrorReply): ErrorReply {
  const reason = isError(refusal, 'ERR') ? refusal.detail : refusal.message;
  return new ErrorReply(`EXECABORT Transaction discarded because of: ${reason}`);
}

export class RequestInterpreter {
  readonly blocking: BlockingRequests;
  readonly consumers: ConsumerRequests;
  private readonly dispatcher: Dispatcher;
  private readonly hasTransactions: boolean;
  /** Null in a cluster without shards. */
  private readonly sharded: ShardRequests | null;
  transaction: Transaction | null = null;
  private refused: RefusedTransaction | null = null;
  watched: WatchedKey[] = [];
  private watchedBytes = 0;

  constructor(private readonly client: Client) {
    this.consumers = new ConsumerRequests(client);
    this.blocking = new BlockingRequests(client, this.consumers);
    const { engine } = client.server;
    this.dispatcher = new Dispatcher(engine);
    this.hasTransactions = engine.hasTransactions;
    const { shards } = engine;
    this.sharded = shards === null ? null : new ShardRequests(client, shards);
  }

  /** The approximate size of queued commands and watched keys, in bytes. */
  get heldBytes(): number {
    return (this.transaction?.bytes ?? 0) + this.watchedBytes;
  }

  get queuedCommands(): number {
    return this.transaction?.size ?? -1;
  }

  get queuedBytes(): number {
    return this.transaction?.bytes ?? 0;
  }

  get hasLongTransaction(): boolean {
    return this.transaction?.isLong === true;
  }

  /** Whether a command must wait for the end of a pause. `raw` is as the client sent it. */
  isPaused(raw: readonly BinaryString[]): boolean {
    const { pause } = this.client.server;
    if (!pause.isActive) return false;
    const name = upperCase(raw[0] ?? '');
    return pause.holds(name, name === 'EXEC' && this.transaction?.writes === true, raw, this.client.isProbe);
  }

  /** Leaves MULTI and forgets the watched keys. */
  discardTransaction(): void {
    this.transaction = null;
    this.refused = null;
    this.watched = [];
    this.watchedBytes = 0;
  }

  /** `unfit`: the error if the decoder did not keep all of the request. */
  interpret(record: RequestRecord, unfit: ErrorReply | null): Request {
    const valid = this.check(record, unfit);
    return valid instanceof ErrorReply ? this.refuse(record, valid) : this.accept(valid);
  }

  /** Returns the valid command, which goes to `accept`, or the error that goes to `refuse`. */
  check(record: RequestRecord, unfit: ErrorReply | null): KnownRecord | ErrorReply {
    this.sharded?.migrating.next(this.transaction !== null);
    if (!isKnown(record)) return this.client.authenticated ? unknownCommand(record.words) : NO_AUTHENTICATION;
    const refusal =
      this.refusalOf(record) ??
      unfit ??
      (this.client.authenticated ? this.refused?.refusalOf(record.specification.name) : null) ??
      this.sharded?.refusalOf(record.route, record.arguments, this.transaction !== null) ??
      null;
    if (refusal !== null) return refusal;
    this.blocking.note(record.specification, record.arguments);
    return record;
  }

  accept(valid: KnownRecord): Request {
    const { transaction } = this;
    const { arguments: commandArguments, command, identity, route } = valid;
    const { name } = valid.specification;
    if (identity?.isInquiry) return this.inquiry(valid, identity.id);
    if (transaction?.queues(name)) {
      const reply = transaction.enqueue(valid);
      valid.stage = reply instanceof ErrorReply ? 'rejected' : 'queued';
      return answered(reply);
    }
    valid.stage = 'accepted';
    if (name === 'EXEC') return this.execute(valid);
    if (command !== null) return this.nodeRequest(command, commandArguments);
    if (route === null) return this.transactionRequest(name, commandArguments);
    return this.machineRequest(route, commandArguments, identity?.id);
  }

  /**
   * If a command is rejected while MULTI queues, EXEC will fail. If EXEC or DISCARD is rejected, the transaction ends at once,
   * because no client sends them twice.
   */
  refuse(record: RequestRecord, refusal: ErrorReply): AnsweredRequest {
    record.stage = 'rejected';
    const name = record.specification?.name;
    if (this.transaction !== null) this.transaction.isAborted = true;
    else if (name === 'MULTI' && !this.refused?.isDeferred)
      this.refused = RefusedTransaction.begin(this.client, record, refusal) ?? this.refused;
    const substitute = this.refused?.substituteFor(name);
    const isOpen = this.transaction !== null || this.refused !== null;
    if (name === 'EXEC' || (name === 'DISCARD' && record.words.length === 1 && isOpen))
      this.discardTransaction();
    const reply = name === 'EXEC' && this.hasTransactions ? discarded(refusal) : refusal;
    return { type: 'answered', reply, substitute };
  }

  private refusalOf({ command, route, specification, words }: KnownRecord): ErrorReply | null {
    const { authenticated, server } = this.client;
    const { name } = specification;
    const refusal = checkArity(specification, words);
    if (refusal !== null) return refusal;
    if (!authenticated && command?.beforeAuthentication !== true) return NO_AUTHENTICATION;
    if (name === 'DISCARD' && this.refused !== null) return null;
    if (!this.hasTransactions && isAboutTransactions(name)) return noTransactions(name);
    if (specification.description.group === 'pubsub' && server.engine.messages === null) return NO_MESSAGES;
    if (route?.isWrite && route.coversDatabases && refusesFlush(this.client)) return READ_ONLY_REPLICA;
    return checkSubscriberMode(this.client, specification, words) ?? checkSizes(specification, words);
  }

  private nodeRequest(command: NodeCommand, commandArguments: readonly BinaryString[]): Request {
    const { isIndependent = false } = command;
    const isFree = typeof isIndependent === 'boolean' ? isIndependent : isIndependent(commandArguments);
    return {
      type: isFree ? 'free' : 'alone',
      run: (answer) => command.run(this.client, commandArguments, answer),
    };
  }

  private machineRequest(route: Route, commandArguments: readonly BinaryString[], id?: WriteId): Request {
    const { cache, database, interceptor, stale } = this.client;
    const plain = this.dispatcher.commandOf(
      database,
      commandArguments,
      route.isWrite ? this.client : undefined,
    );
    const command = interceptor?.failures.forEngine(plain) ?? plain;
    const scoped = this.sharded?.scopedRequest(route, command) ?? null;
    if (scoped !== null) return scoped;
    // The change that a stale read misses may have been reported already, so the client would cache the old value for good.
    const consistency = stale && cache.options === null ? 'stale' : 'linearizable';
    const request = this.dispatcher.requestFor(route, command, consistency);
    if (request.type === 'blocking') return this.blocking.request(request.wait);
    if (request.type === 'write') {
      const write =
        id && mayHaveId(this.client, command) ? { ...request, command: { ...command, id } } : request;
      return command.isQuiet ? this.consumers.poll(write) : write;
    }
    return this.blocking.afterWaiters(
      this.client.isProbe ? { ...request, command: { ...request.command, isProbe: true } } : request,
    );
  }

  /** Only what `machineRequest` and `execute` give an id has a receipt. A blocking command has none, because it may write many times. */
  private inquiry(record: KnownRecord, id: WriteId): Request {
    const { client, dispatcher } = this;
    const { route, specification } = record;
    if (specification.name === 'EXEC') return inquiryAboutExec(client, this.execute(record), id);
    if (route === null || record.command !== null) return answered(NO_RECEIPT);
    const command = dispatcher.commandOf(client.database, record.arguments);
    const isBlocking = dispatcher.requestFor(route, command, 'linearizable').type === 'blocking';
    return isBlocking ? answered(NO_RECEIPT) : inquiryAbout(client, command, id);
  }

  private transactionRequest(name: string, commandArguments: readonly BinaryString[]): Request {
    switch (name) {
      case 'MULTI':
        return answered(this.begin());
      case 'DISCARD':
        return answered(this.discard());
      default:
        return this.watch(commandArguments.slice(1));
    }
  }

  private begin(): Reply {
    if (this.transaction !== null) return new ErrorReply('ERR MULTI calls can not be nested');
    this.refused = null;
    this.transaction = new Transaction(this.client.server.configuration.limits.requestBytesMax);
    return OK;
  }

  private discard(): Reply {
    if (this.transaction === null && this.refused === null)
      return new ErrorReply('ERR DISCARD without MULTI');
    this.discardTransaction();
    return OK;
  }

  private execute(record: RequestRecord): Request {
    const { client, transaction, watched } = this;
    if (transaction === null) return answered(new ErrorReply('ERR EXEC without MULTI'));
    this.discardTransaction();
    if (transaction.isAborted) {
      return answered(new ErrorReply('EXECABORT Transaction discarded because of previous errors.'));
    }
    if (transaction.isLong) client.server.expectLongWork();
    const plain = { requester: client, ...transaction.toCommand(this.dispatcher, client, watched) };
    const id = record.identity?.id;
    const command = id && mayHaveId(client, plain) ? { ...plain, id } : plain;
    const refusal = this.sharded?.refusalOfTransaction(command, transaction.writes) ?? null;
    if (refusal !== null) return answered(refusal);
    const run = (
      write: TransactionWrite,
      answer: Answer,
      subscribing: SubscribingTransaction | null,
    ): void => {
      const startedMs = client.server.scheduler.nowMs();
      const withSightings = this.consumers.followAll(command.commands);
      const merge = (stored: readonly Reply[]): void =>
        withSightings(stored, (replies) =>
          transaction.merge(
            client,
            record,
            replies,
            answer,
            subscribing,
            client.server.scheduler.nowMs() - startedMs,
          ),
        );
      if (command.commands.length === 0 && watched.length === 0) merge([]);
      else {
        write(command, (reply) => {
          if (!Array.isArray(reply))
            answer(reply instanceof ErrorReply && reply.code === 'OOM' ? discarded(reply) : reply);
          else if (subscribing !== null && transaction.has(isPublishing))
            subscribing.awaitOwnMessages(() => merge(reply));
          else merge(reply);
        });
      }
    };
    const runWith = (write: TransactionWrite, answer: Answer): void => {
      if (!transaction.has(changesSubscriptions)) run(write, answer, null);
      else
        new SubscribingTransaction(client).run((done, subscribing) => run(write, done, subscribing), answer);
    };
    const writer = this.sharded ?? client.server.engine;
    return {
      type: 'alone',
      subject: command,
      isLikeWrite: transaction.isPlain && watched.length === 0 && client.interceptor === null,
      run: (answer) =>
        runWith((written, done) => {
          if (!record.isFollowed) writer.write(written, done);
          else writer.write({ ...written, commands: written.commands.map(askingForCalls) }, done);
        }, answer),
      runWith,
    };
  }

  /** Records the current version of each key. EXEC does nothing if one of them has changed by then. */
  private watch(keys: readonly BinaryString[]): Request {
    if (this.transaction !== null) return answered(new ErrorReply('ERR WATCH inside MULTI is not allowed'));
    const { watched } = this;
    const bytes = keys.reduce((total, key) => total + key.length, this.watchedBytes);
    const isTooMuch = watched.length + keys.length > WATCHED_KEYS_MAX || bytes > WATCHED_BYTES_MAX;
    if (isTooMuch) return answered(TOO_MANY_WATCHED);
    this.watchedBytes = bytes;
    const { database, server } = this.client;
    const run = (answer: Answer): void => {
      let left = keys.length;
      let failure: Reply | null = null;
      for (const key of keys) {
        const command = { kind: 'single', database, arguments: [VERSION_READ, key, EXACT_VERSION] } as const;
        server.engine.read(command, 'linearizable', (reply) => {
          const version = reply instanceof DoubleReply ? reply.value : reply;
          if (typeof version === 'number') watched.push({ database, key, version });
          else failure = version;
          left -= 1;
          if (left === 0) answer(failure ?? OK);
        });
      }
    };
    return { type: 'alone', run };
  }
}

function isAboutTransactions(name: string): boolean {
  return transactionCommands.has(name) || name === 'UNWATCH';
}
