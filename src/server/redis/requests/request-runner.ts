/** Runs the requests of one client, and puts their replies into its output in the order of the requests. */

import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Answer, EnginePipeline } from '../../replica/contract/engine.js';
import type { ReadRequest } from '../../replica/services/dispatch.js';
import type { SingleCommand } from '../../store/command.js';
import type { ConsumerRequests } from '../consumers/consumer-requests.js';
import { isBlocking, isQuick, NO_REPLY, type Request } from '../context/request.js';
import type { Client } from '../context/server-context.js';
import { ReadWeight } from '../limits/read-weight.js';
import { ReplyForecast } from '../limits/reply-forecast.js';
import { WindowShare } from '../limits/write-window.js';
import { wordsToLog } from '../monitoring/slow-log.js';
import { isPublishing, withReceivers } from '../pubsub/publishing.js';
import type { ClientOutput, PushOrder } from '../replies/client-output.js';
import type { ReplySlot } from '../replies/reply-queue.js';
import { PipelinedReads } from './pipelined-reads.js';
import { PutOffReads } from './put-off-reads.js';
import { readOrderOf } from './read-orders.js';
import { askingForCalls, type RequestRecord, withoutCalls } from './request-record.js';
import { RunningRequests } from './running-requests.js';

/** Requests that are not answered at once. */
type RunningRequest = Exclude<Request, { readonly type: 'answered' }>;

/** The work of a command grows with its arguments. A pipeline with more would wait longer than the request timeout. */
const RUNNING_ARGUMENTS_MAX = 32_768;
/** A script or a transaction runs many commands, so it counts as at least this many arguments. */
const SCRIPT_ARGUMENTS_MIN = 256;

export class RequestRunner {
  /** The size of all requests that are not answered yet, in bytes. */
  runningBytes = 0;
  answeredCount = 0;
  private runningArguments = 0;
  private readonly running: RunningRequests;
  private readonly readWeight: ReadWeight;
  private readonly share: WindowShare;
  private readonly forecast: ReplyForecast;
  private readonly putOff: PutOffReads;
  /** Null unless reads may overtake each other. */
  private readonly pipelined: PipelinedReads | null;
  private readonly ordered: EnginePipeline;
  /** When the last reply was timed; 0 once it has left. */
  private answeredMs = 0;

  /** `answeredLate` is called for each request that is answered after the connection has closed. */
  constructor(
    private readonly client: Client,
    private readonly output: ClientOutput,
    private readonly consumers: ConsumerRequests,
    private readonly answeredLate: () => void,
  ) {
    this.running = new RunningRequests(
      client.server.engine,
      client.cache,
      client.server.monitors.clients,
      client.server.notifications,
    );
    this.ordered = client.server.engine.pipeline?.() ?? client.server.engine;
    this.readWeight = new ReadWeight(client.server.engine);
    this.share = new WindowShare(client.server.writeWindow);
    this.forecast = new ReplyForecast(client.server.memory);
    const order = readOrderOf(client.server.engine);
    this.pipelined = order && new PipelinedReads(order, this.forecast);
    this.putOff = new PutOffReads(
      (request, answer) => this.readAgain(request, answer),
      output,
      this.forecast,
    );
  }

  /** Nothing may start until a running request is answered. */
  get isBlocked(): boolean {
    if (this.client.interceptor?.awaitsReply || this.forecast.isFull || !this.putOff.isEmpty) return true;
    if (this.pipelined?.isRepeating) return true;
    return this.running.isAlone || this.runningArguments >= RUNNING_ARGUMENTS_MAX || this.share.isFull;
  }

  mayStart(request: Request): boolean {
    return this.running.mayStart(request) && !this.consumers.holdsBack(request);
  }

  /** `startedMs` is a recent reading of the monotonic clock. */
  start(record: RequestRecord, request: Request, startedMs: number): void {
    const { server } = this.client;
    const isLookedAt = server.followers.isActive || server.monitors.clients.size > 0;
    record.isFollowed = isLookedAt && record.isObserved && record.stage !== 'queued';
    server.observers.began(record);
    this.client.replyMode.next();
    if (request.type === 'answered') {
      this.client.cache.passRequest();
      this.answeredCount += 1;
      server.observers.answered(record, request.reply, 0, 0);
      if (!this.client.replyMode.isSilent) this.answerNow(record, request.substitute ?? request.reply);
      return;
    }
    // Long values would otherwise stay in memory until the cluster has decided the write.
    if (request.type === 'write' && !record.isFollowed) {
      record.words = wordsToLog(record);
      record.arguments = record.words;
    }
    const slot = this.output.replies.reserve();
    slot.isAboutKeys = request.type !== 'free';
    if (request.type === 'write' || (request.type === 'alone' && 'subject' in request))
      this.client.hasNewWrites = true;
    this.runningBytes += record.bytes;
    if (request.type === 'write') this.share.start(record.bytes, this.registerOf(request));
    const followsWrites = this.running.start(request);
    const hasCommand = request.type === 'read' || request.type === 'write';
    const least = this.leastArgumentsOf(request);
    const argumentCount = Math.max(least, hasCommand ? request.command.arguments.length : 1);
    this.runningArguments += argumentCount;
    const plain = this.answerTo(record, request, argumentCount, slot, startedMs);
    let answer = plain;
    // The connection may get an interceptor while a command is blocked.
    if (this.client.interceptor?.follows(request) || isBlocking(request))
      answer = this.intercepted(request, slot, answer);
    if (record.route?.concernsConsumers) answer = this.withSightings(request, answer);
    // A transaction, which runs alone, may turn tracking on.
    if (server.tracking.isActive || request.type === 'alone')
      answer = this.client.cache.follow(request, answer);
    // Whatever follows a reply, such as the tracking of a cache, expects only one.
    slot.mayRepeat =
      request.type === 'read' && answer === plain && !followsWrites && !server.steps.isFollowed;
    if (server.steps.isFollowed) this.carryOutTraced(record, request, answer, followsWrites);
    else this.carryOut(record, request, answer, followsWrites);
    slot.isSilent = this.client.replyMode.isSilent;
  }

  /** Sends an error that does not answer a command, after the replies to the running requests. */
  sendError(error: ErrorReply): void {
    if (!this.client.replyMode.isSilent) this.fill(this.output.replies.reserve(), error, '');
  }

  /** Sends a message. CLIENT REPLY does not silence it. */
  push(order: PushOrder, reply: Reply): void {
    const { interceptor, isClosed, protocol } = this.client;
    if (interceptor !== null) interceptor.push(order, reply);
    else if (!isClosed) this.output.push(order, reply, protocol, null);
  }

  /** Call this when the replies that were ready have left. */
  flushed(): void {
    this.answeredMs = 0;
    if (this.runningArguments === 0 && this.client.input.pendingBytes === 0) this.readWeight.reset();
    this.putOff.resume();
  }

  /** Call this when the connection has ended. */
  close(): void {
    this.putOff.close();
  }

  private leastArgumentsOf(request: RunningRequest): number {
    if (request.type === 'read') return this.readWeight.of(request);
    const isCompound = request.type === 'write' ? request.isScript : request.type === 'alone';
    return isCompound ? SCRIPT_ARGUMENTS_MIN : 1;
  }

  /**
   * What to call with the reply to a request. Does not refer to the request, whose long values would otherwise stay
   * in memory until the cluster has decided it.
   */
  private answerTo(
    record: RequestRecord,
    request: RunningRequest,
    argumentCount: number,
    slot: ReplySlot,
    startedMs: number,
  ): Answer {
    const { type } = request;
    const register = this.registerOf(request);
    const sharesClock = isQuick(request, record.bytes);
    const read = request.type === 'read' ? request : null;
    const { route } = record;
    const size = (read !== null || type === 'write') && route !== null ? this.forecast.sizeOf(route) : null;
    if (size !== null) slot.expectedBytes = this.forecast.start(size.bytes);
    const answer: Answer = (reply) => {
      if (size !== null) this.forecast.end(slot.expectedBytes);
      if (
        read !== null &&
        slot.mayRepeat &&
        this.client.state !== 'closed' &&
        this.putOff.takes(read, slot, reply, answer)
      )
        return;
      // Quick replies that leave together are timed together.
      if (!sharesClock || this.answeredMs <= startedMs || this.client.state === 'closed')
        this.answeredMs = this.client.server.scheduler.nowMs();
      const { blockedAtMs, server } = this.client;
      const blockedMs = blockedAtMs >= startedMs ? this.answeredMs - blockedAtMs : 0;
      server.observers.answered(record, reply, this.answeredMs - startedMs, blockedMs);
      this.running.end(type);
      this.answeredCount += 1;
      this.runningBytes -= record.bytes;
      if (type === 'write') {
        this.share.end(record.bytes, register);
        server.writeWindow.noteReply(reply, startedMs, this.answeredMs);
      }
      this.runningArguments -= argumentCount;
      if (this.client.state === 'closed') {
        this.answeredLate();
        return;
      }
      const { interceptor } = this.client;
      const shown =
        interceptor !== null && reply instanceof ErrorReply ? interceptor.failures.shown(reply) : reply;
      if (shown === NO_REPLY || (slot.isSilent ?? this.client.replyMode.isSilent))
        this.output.replies.leaveOut(slot);
      else this.fill(slot, shown, record.name, type === 'read');
      if (type === 'read') this.readWeight.noteReply(slot.encodedBytesMax);
      size?.note(slot.encodedBytesMax);
      this.output.flushSoon();
    };
    return answer;
  }

  /** The key of a write under Paxos, which nearly all commands name first. */
  private registerOf(request: Request): BinaryString | null {
    if (request.type !== 'write' || this.client.server.engine.kind !== 'paxos') return null;
    return request.command.arguments[1] ?? null;
  }

  /** A blocking command takes care of this itself. */
  private withSightings(request: RunningRequest, answer: Answer): Answer {
    if (request.type === 'free' || isBlocking(request)) return answer;
    const command = request.type === 'alone' ? request.subject : request.command;
    return command?.kind === 'single' ? this.consumers.follow(command, answer) : answer;
  }

  private intercepted(request: Request, slot: ReplySlot, answer: Answer): Answer {
    const { client } = this;
    return (reply) => answer(client.interceptor ? client.interceptor.replyTo(request, slot, reply) : reply);
  }

  /** Answers a request that does not need to run. */
  private answerNow({ name }: RequestRecord, reply: Reply): void {
    const { address, server } = this.client;
    if (server.steps.isFollowed) server.steps.requestAnswered(address, [nameIn(name)], reply);
    this.fill(this.output.replies.reserve(), reply, name);
    this.output.flushSoon();
  }

  /** `command` is the name of the command that it answers, if any. */
  private fill(slot: ReplySlot, reply: Reply, command: BinaryString, mayRefuse = false): void {
    this.client.interceptor?.withhold(slot, command);
    this.output.replies.fill(slot, reply, this.client.protocol, mayRefuse);
    this.output.filled(slot);
  }

  private carryOutTraced(
    record: RequestRecord,
    request: RunningRequest,
    answer: Answer,
    followsWrites: boolean,
  ): void {
    const { address, server } = this.client;
    const words = 'command' in request ? request.command.arguments : [nameIn(record.name)];
    server.steps.request(address, words, answer, (traced) =>
      this.carryOut(record, request, traced, followsWrites),
    );
  }

  private carryOut(
    record: RequestRecord,
    request: RunningRequest,
    answer: Answer,
    followsWrites: boolean,
  ): void {
    const { engine } = this.client.server;
    if (request.type === 'write' && request.isScript && record.isFollowed)
      this.write(askingForCalls(request.command), (reply) => answer(withoutCalls(record, reply)));
    else if (request.type === 'write') this.write(request.command, answer);
    else if (request.type !== 'read') request.run(answer);
    else if (followsWrites && this.ordered.readInOrder !== null)
      this.ordered.readInOrder(request.command, answer);
    else if (this.pipelined !== null && request.consistency !== 'stale')
      this.pipelined.start(request.command, answer);
    else if (!engine.readAtOnce?.(request.command, answer))
      engine.read(request.command, request.consistency, answer);
  }

  private readAgain({ command, consistency }: ReadRequest, answer: Answer): void {
    if (this.pipelined !== null && consistency !== 'stale') this.pipelined.start(command, answer);
    else this.client.server.engine.read(command, consistency, answer);
  }

  private write(command: SingleCommand, answer: Answer): void {
    const isMessage = isPublishing(command.arguments[0] ?? '');
    this.ordered.write(command, isMessage ? this.countingReceivers(command, answer) : answer);
  }

  private countingReceivers(command: SingleCommand, answer: Answer): Answer {
    return (reply) => answer(withReceivers(this.client.server.subscriptions, command.arguments, reply));
  }
}

/** The name of a command without its subcommand. */
export function nameIn(name: BinaryString): BinaryString {
  return name.split('|', 1)[0] ?? '';
}
