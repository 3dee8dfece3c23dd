/** The members of the model of etcd, and a gateway's connections to them on virtual time. */
import { METHODS, type Method, type WatchAnswer } from '../../../../src/contracts/etcd/messages.js';
import type { CallError } from '../../../../src/server/etcd/client/call-failure.js';
import { type CallOptions, errorOf } from '../../../../src/server/etcd/client/member-connection.js';
import type { Connection } from '../../../../src/server/etcd/client/transport.js';
import type { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { type EtcdModel, type MethodName, methodAt } from './etcd-model.js';
import { EtcdError } from './model-store.js';

const UNSENT: CallError = { status: 14, text: 'there is no connection', isUnsent: true };
const DROPPED: CallError = { status: 14, text: 'Connection dropped', isUnsent: false };
const REFUSED = errorOf({ code: 14, details: 'Stream refused by server' });
const OVERDUE: CallError = { status: 4, text: 'there was no answer in time', isUnsent: false };

/** A call that is about to leave its gateway. Its timeout is running. */
export interface Call {
  readonly method: MethodName;
  readonly member: ModelMember;
  request: unknown;
  /** The request as JSON. */
  readonly text: string;
  /** Lets it travel to etcd, also after it has failed. It resolves once etcd has handled it. */
  send(answerDelayMs?: number): Promise<void>;
  /** Ends it for the gateway, by default with an unknown outcome. */
  fail(text?: string): void;
  /** etcd carries it out, and then the call fails. */
  loseAnswer(): Promise<void>;
  /** etcd carries out a copy whose answer nobody gets, as when a proxy repeats the call. */
  copy(): Promise<void>;
  /** Ends it as HAProxy does when it has lost its own connection. */
  refuse(error?: CallError): void;
}

/** Something that can be paused, and then does its work late and in order. */
export class Pausable {
  private postponed: (() => void)[] | null = null;
  private pauses = 0;

  constructor(protected readonly queue: EventQueue) {}

  get isPaused(): boolean {
    return this.postponed !== null;
  }

  after(delayMs: number, action: () => void): void {
    this.queue.after(delayMs, () => (this.postponed === null ? action() : this.postponed.push(action)));
  }

  /** Returns the function that ends the pause. */
  pause(): () => void {
    this.postponed ??= [];
    this.pauses += 1;
    return () => {
      this.pauses -= 1;
      if (this.pauses > 0) return;
      for (const action of this.postponed ?? []) this.after(0, action);
      this.postponed = null;
    };
  }
}

/** While it is paused, its connections stay ready, like those of a member that is being defragmented. */
export class ModelMember extends Pausable {
  readonly connections = new Set<ModelConnection>();
  /** Counts the times that it was stopped. A call does not outlast that. */
  life = 0;
  /** Null if it does not show its time. */
  clockAheadMs: number | null = 0;
  private stops = 0;

  constructor(
    queue: EventQueue,
    readonly etcd: EtcdModel,
    readonly id: bigint,
    readonly url: string,
  ) {
    super(queue);
  }

  get isUp(): boolean {
    return this.stops === 0;
  }

  /** Returns the function that starts it again. */
  stop(): () => void {
    this.stops += 1;
    this.life += 1;
    for (const connection of this.connections) connection.drop();
    return () => {
      this.stops -= 1;
      for (const connection of this.connections) connection.open();
    };
  }
}

/** What a connection needs from the process of its gateway. */
export interface Caller {
  after(delayMs: number, action: () => void): void;
  /** The time for one way. */
  latencyMs(): number;
  dispatch(call: Call): void;
}

export class ModelConnection implements Connection {
  readonly endpoint: string;
  roundTripMs = 0;
  generation = 0;
  isReady = false;
  /** The request of every watcher that it has carried. */
  readonly watches: unknown[] = [];
  /** Replaces each answer to a watcher, or drops it with null, as a proxy may. */
  alterWatch: (answer: WatchAnswer) => WatchAnswer | null = (answer) => answer;
  /** The member that checks the tokens of its streams, if a balancer leads them to another one than the calls. */
  private streamMemberId: bigint | null = null;
  /** Streams share a connection apart from that of the calls. */
  private streams = { isHung: false };
  /** Counts the times that its watchers were dropped. */
  private drops = 0;
  private readonly streamFailures = new WeakSet<(error: CallError) => void>();
  /** Each ends a call or a stream that is in progress. */
  private readonly failures = new Set<(error: CallError) => void>();

  constructor(
    private readonly member: ModelMember,
    private readonly caller: Caller,
    private readonly connected: () => void,
  ) {
    this.endpoint = member.url;
    member.connections.add(this);
    this.open();
  }

  get hasFailed(): boolean {
    return !this.member.isUp;
  }

  open(): void {
    this.caller.after(this.caller.latencyMs(), () => {
      if (this.isReady || !this.member.isUp || !this.member.connections.has(this)) return;
      this.isReady = true;
      this.connected();
    });
  }

  drop(): void {
    this.isReady = false;
    this.generation += 1;
    this.streams = { isHung: false };
    for (const fail of this.failures) fail(DROPPED);
  }

  close(): void {
    this.member.connections.delete(this);
    this.drop();
  }

  retryIfRenewed(): void {}

  /** The present watchers get no more answers and no end, as when etcd restarts behind its gRPC proxy. */
  dropWatchers(): void {
    this.drops += 1;
  }

  /** Its streams end, and a balancer leads the next ones to this member. */
  moveStreams(memberId: bigint): void {
    this.streamMemberId = memberId;
    for (const fail of this.failures) if (this.streamFailures.has(fail)) fail(DROPPED);
  }

  /** No stream gets an answer until the gateway asks for a new connection, as when a balancer has led it to a member that hangs. */
  hangStreams(): void {
    this.streams.isHung = true;
  }

  call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    { timeoutMs, token }: CallOptions,
    done: (answer: Answer) => void,
    failed: (error: CallError) => void,
  ): void {
    const { caller, failures, member } = this;
    const { life } = member;
    const end = (delayMs: number, report: () => void) =>
      caller.after(delayMs, () => failures.delete(fail) && report());
    const fail = (error: CallError, delayMs = 0) => end(delayMs, () => failed(error));
    /** Without a delay, the answer is dropped. */
    const handle = (delayMs: number | null) => {
      try {
        const refusal = member.etcd.refusalOf(method.path, token, member.id);
        if (refusal !== null) throw refusal;
        const answer = member.etcd.call(
          method.path,
          method.request.encode(call.request as Request),
          member.id,
        );
        if (delayMs !== null) end(delayMs, () => done(method.answer.decode(answer)));
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        if (delayMs !== null) fail({ status: error.status, text: error.message, isUnsent: false }, delayMs);
      }
    };
    const deliver = (answerDelayMs: number | null) =>
      new Promise<void>((handled) =>
        member.after(caller.latencyMs(), () => {
          if (member.life === life)
            handle(answerDelayMs === null ? null : caller.latencyMs() + answerDelayMs);
          handled();
        }),
      );
    const call: Call = {
      method: methodAt(method.path),
      member,
      request,
      get text() {
        return JSON.stringify(request, (_, value) => (typeof value === 'bigint' ? String(value) : value));
      },
      send: (answerDelayMs = 0) => deliver(answerDelayMs),
      copy: () => deliver(null),
      refuse: (error = REFUSED) => fail(error),
      fail: (text = DROPPED.text) => fail({ ...DROPPED, text }),
      loseAnswer: () => call.send().then(() => call.fail()),
    };
    failures.add(fail);
    fail(OVERDUE, timeoutMs);
    if (this.isReady) caller.dispatch(call);
    else fail(UNSENT);
  }

  stream<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    token: string | null,
    received: (answer: Answer) => void,
    ended: (error: CallError) => void,
  ): (isSilent?: boolean) => void {
    const { caller, drops, failures, member, streams } = this;
    const isWatch = methodAt(method.path) === 'watch';
    if (isWatch) this.watches.push(request);
    // With one latency for all its answers, a stream keeps their order.
    const latencyMs = caller.latencyMs();
    let isOpen = true;
    let endWatch = () => {};
    const close = () => {
      isOpen = false;
      endWatch();
    };
    const fail = (error: CallError) => {
      close();
      caller.after(0, () => failures.delete(fail) && ended(error));
    };
    const arrive = (answer: Answer) => {
      if (!isOpen || streams.isHung || (isWatch && drops !== this.drops)) return;
      const altered = isWatch ? this.alterWatch(answer as WatchAnswer) : answer;
      if (altered !== null) received(altered as Answer);
    };
    const pass = (answer: Buffer) =>
      member.after(0, () => caller.after(latencyMs, () => arrive(method.answer.decode(answer))));
    failures.add(fail);
    this.streamFailures.add(fail);
    member.after(latencyMs, () => {
      if (!isOpen || streams.isHung) return;
      const bytes = method.request.encode(request);
      const refusal = member.etcd.refusalOf(method.path, token, this.streamMemberId ?? member.id);
      if (refusal !== null && !isWatch)
        fail({ status: refusal.status, text: refusal.message, isUnsent: false });
      else if (refusal !== null)
        pass(METHODS.watch.answer.encode({ created: true, canceled: true, reason: refusal.message }));
      else if (isWatch) endWatch = member.etcd.watch(bytes, pass, member.id);
      else pass(member.etcd.call(method.path, bytes, member.id));
    });
    return (isSilent) => {
      if (isSilent && streams === this.streams) this.streams = { isHung: false };
      close();
      failures.delete(fail);
    };
  }
}
