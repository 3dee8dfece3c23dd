/**
 * The one place where injected faults and the recorder meet a connection. A session has an interceptor only while it needs one,
 * and then passes each request, reply and message through it. The other files of this folder implement the effects.
 */
import { calledIn } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { isForApplications, isToolCommand, isToolRequest } from '../../../contracts/faults/tool-commands.js';
import type { Limit } from '../../../contracts/recording/recording.js';
import { checkArity } from '../../store/commands/arity.js';
import { READ_ONLY_REPLICA } from '../../store/errors.js';
import { knownCommand } from '../catalog/command-catalog.js';
import { CONTROL_COMMANDS } from '../catalog/transaction-commands.js';
import type { Verdict } from '../context/connection-state.js';
import { type AnsweredRequest, isBlocking, type Request } from '../context/request.js';
import type { Client, ClientInterceptor } from '../context/server-context.js';
import { isStandalone } from '../endpoint/identity.js';
import { type SentCommand, sentCommand } from '../faults/command-match.js';
import type { PushOrder } from '../replies/client-output.js';
import type { ReplySlot } from '../replies/reply-queue.js';
import type { RequestInterpreter } from '../requests/request-interpreter.js';
import type { KnownRecord, RequestRecord } from '../requests/request-record.js';
import { nameIn } from '../requests/request-runner.js';
import { RedisFailures } from './redis-failures.js';
import {
  CUT_OFF,
  causesFailover,
  type FollowedRequest,
  strikeQueued,
  strikeReply,
  strikeRequest,
} from './strikes.js';
import type { TrafficRecorder } from './traffic-recorder.js';
import { WatchedWrite } from './watched-write.js';

export class Interceptor implements ClientInterceptor {
  readonly failures: RedisFailures;
  awaitsReply = false;
  /** Whether the faults that cause a failover have counted the open transaction at its MULTI. */
  private isForeseen = false;
  /** SUBSCRIBE answers with messages, so they wait for the decision about its reply. */
  private undecidedPushes: (readonly [PushOrder, Reply])[] | null = null;
  /** These replies wait until the faults change. */
  private readonly withheld: ReplySlot[] = [];

  constructor(
    private readonly client: Client,
    private readonly interpreter: RequestInterpreter,
    private readonly recorder: TrafficRecorder,
  ) {
    this.failures = new RedisFailures(client);
  }

  static isNeeded({ server }: Client, recorder: TrafficRecorder): boolean {
    const { clientFaults, commandFaults, redisFaults } = server;
    return clientFaults.isActive || commandFaults.isActive || redisFaults.isActive || recorder.isActive;
  }

  /** Whether the session can drop it before the next request. The effect of a failover outlasts its fault. */
  get isFinished(): boolean {
    return !this.failures.isActive && !Interceptor.isNeeded(this.client, this.recorder);
  }

  /** The faults of clients spare probes, because the endpoint and the tools would otherwise take the node for slow or dead. */
  private get hasClientFaults(): boolean {
    return this.client.server.clientFaults.isActive && !this.client.isProbe;
  }

  get isCut(): boolean {
    return this.hasClientFaults && this.client.server.clientFaults.isCut;
  }

  private get resets(): boolean {
    return this.hasClientFaults && this.client.server.clientFaults.resets;
  }

  /** Whether replies must wait for the rest of their batch, because a fault may still lose all of them together. */
  get holdsBatch(): boolean {
    return this.client.server.commandFaults.mayLoseBatch && !this.client.isTool;
  }

  /** Whether replies wait for the end of a fault. */
  get withholds(): boolean {
    return this.withheld.length > 0;
  }

  /** Whether the session must keep reading although a request waits. */
  get needsInput(): boolean {
    return this.isCut || this.recorder.batcher.isHolding(this.client);
  }

  noteLimit(limit: Limit): void {
    this.recorder.noteLimit(limit);
  }

  faultsChanged(): void {
    const { client } = this;
    if (this.resets && !isToolCommand(nameIn(client.lastCommand))) client.reset();
    for (const slot of this.withheld.splice(0)) this.withhold(slot);
  }

  /** The gate of the faults and the recorder, which a request meets before it reaches the server. */
  check(name: BinaryString): Verdict {
    if (this.recorder.follows(this.client) && this.recorder.batcher.holds(this.client, name)) return 'hold';
    const { resets } = this;
    if (!(resets || this.isCut) || !isForApplications(name)) return 'pass';
    return resets ? 'reset' : 'hold';
  }

  /** Takes the same steps as `RequestInterpreter.interpret`, and lets the faults and the recorder act between them. */
  interpret(record: RequestRecord, unfit: ErrorReply | null): FollowedRequest {
    const { client, interpreter, recorder } = this;
    const { transaction } = interpreter;
    const { specification, words } = record;
    const name = upperCase(words[0] ?? '');
    const isRecorded = recorder.follows(client) && isForApplications(name);
    if (isRecorded) recorder.count(client, name);
    const isNoted = isRecorded && !transaction?.isAborted;
    if (client.server.commandFaults.hasCutOff(client) && name !== 'QUIT' && !isToolCommand(name)) {
      const isValid = interpreter.check(record, CUT_OFF) === CUT_OFF;
      const refused = interpreter.refuse(record, CUT_OFF);
      if (isNoted && isValid && specification !== null)
        recorder.note(client, sentCommand(specification, record.arguments), [])?.(CUT_OFF);
      return { ...refused, reply: CUT_OFF };
    }
    if (specification === null) return interpreter.interpret(record, unfit);
    const queued = name === 'EXEC' ? (transaction?.commands ?? []) : [];
    const valid = interpreter.check(
      record,
      unfit ?? this.failures.refusalOf(calledIn(specification, words), queued),
    );
    if (valid instanceof ErrorReply) {
      if (isNoted && valid === READ_ONLY_REPLICA)
        recorder.note(client, sentCommand(specification, record.arguments), queued)?.(valid);
      return interpreter.refuse(record, valid);
    }
    return this.accept(valid, queued, isNoted);
  }

  private accept(valid: KnownRecord, queued: readonly SentCommand[], isNoted: boolean): FollowedRequest {
    const { client, interpreter, recorder } = this;
    const { transaction } = interpreter;
    const { name } = valid.specification;
    const mayBeStruck =
      client.server.commandFaults.isActive && !client.isTool && !isToolRequest(valid.arguments);
    if (name === 'MULTI' && transaction === null) this.isForeseen = mayBeStruck && this.foreseeFailover();
    const command = withKeysOf(queued, sentCommand(valid.specification, valid.arguments));
    const refuse = (error: ErrorReply): AnsweredRequest => interpreter.refuse(valid, error);
    const target = { client, command, queued, transaction, refuse, proceed: () => interpreter.accept(valid) };
    if (transaction?.queues(name)) return mayBeStruck ? strikeQueued(target, transaction) : target.proceed();
    const observe = isNoted ? recorder.note(client, command, queued) : null;
    const isForeseen = name === 'EXEC' && this.isForeseen;
    const request = mayBeStruck ? strikeRequest(target, isForeseen) : target.proceed();
    if (request.type === 'answered') observe?.(request.reply);
    return observe === null ? request : { ...request, observe };
  }

  follows(request: FollowedRequest): boolean {
    this.awaitsReply = request.intercept !== undefined || isBlocking(request);
    if (this.awaitsReply && /subscribe$/i.test(this.client.lastCommand)) this.undecidedPushes = [];
    return this.awaitsReply || request.observe !== undefined;
  }

  replyTo(request: FollowedRequest, slot: ReplySlot, reply: Reply): Reply {
    const { client } = this;
    const blocked = this.blockingCommandOf(request);
    const observe =
      request.observe ?? (blocked && this.recorder.note(client, blocked, [], { wasWaiting: true }));
    observe?.(reply);
    if (request.intercept === undefined && !isBlocking(request)) return reply;
    const pushes = this.undecidedPushes ?? [];
    this.undecidedPushes = null;
    this.awaitsReply = false;
    if (client.isClosed) return reply;
    if (request.intercept === undefined && blocked !== null && client.server.commandFaults.isActive)
      return strikeReply(client, blocked, [], reply, slot, WatchedWrite.served(client, request, reply));
    const sent = request.intercept === undefined ? reply : request.intercept(reply, slot);
    if (!client.isClosing) for (const [order, message] of pushes) this.push(order, message);
    return sent;
  }

  push(order: PushOrder, reply: Reply): void {
    const { isClosed, output, protocol } = this.client;
    if (this.undecidedPushes !== null) this.undecidedPushes.push([order, reply]);
    else if (!isClosed) output.push(order, reply, protocol, this.hasClientFaults ? this.withhold : null);
  }

  readonly withhold = (slot: ReplySlot, command: BinaryString = ''): void => {
    const { openedAtMs, output, server } = this.client;
    if (!slot.isWithheld && !(this.hasClientFaults && isForApplications(nameIn(command)))) return;
    slot.isWithheld = true;
    if (this.isCut || server.clientFaults.isHalfOpen(openedAtMs)) this.withheld.push(slot);
    else
      server.clientFaults.delay(() => {
        slot.isWithheld = false;
        output.flushSoon();
      });
  };

  /** A blocking command may be older than the fault or the recording, and then only its reply passes through here. */
  private blockingCommandOf(request: Request): SentCommand | null {
    if (!isBlocking(request) || request.subject?.kind !== 'single' || this.client.isTool) return null;
    const words = request.subject.arguments;
    const specification = this.client.server.catalog.find(words[0] ?? '');
    return specification === undefined ? null : sentCommand(specification, words);
  }

  /**
   * Redis takes a transaction that has arrived as a whole in one go. So a failover comes before its MULTI, and each write gets
   * READONLY in place of QUEUED. Returns whether the faults have counted the transaction.
   */
  private foreseeFailover(): boolean {
    const { client } = this;
    const faults = client.server.commandFaults.inForce.filter(causesFailover);
    if (this.failures.isOnReplica || faults.length === 0) return false;
    const queued: SentCommand[] = [];
    for (const raw of client.input.upcoming()) {
      const specification = knownCommand(raw[0] ?? '', isStandalone(client))?.specification;
      if (specification === undefined || checkArity(specification, raw) !== null) break;
      const sent = sentCommand(specification, raw.with(0, specification.name));
      if (specification.name === 'EXEC') {
        if (faults.some((fault) => fault.strikes([...queued, withKeysOf(queued, sent)])))
          this.recorder.note(client, sent, queued)?.(READ_ONLY_REPLICA);
        return true;
      }
      if (CONTROL_COMMANDS.has(specification.name)) break;
      queued.push(sent);
    }
    return false;
  }
}

function withKeysOf(queued: readonly SentCommand[], command: SentCommand): SentCommand {
  return queued.length === 0 ? command : { ...command, keys: queued.flatMap(({ keys }) => keys) };
}
