/**
 * Calls etcd at the preferred member, or at another one while that does not answer. It never repeats a call: only the
 * caller knows whether that is harmless.
 */

import {
  type Header,
  METHODS,
  type MemberStatus,
  type Method,
  OPERATIONS_MAX,
} from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { ClusterPin, EtcdAccess } from '../settings.js';
import { type CallError, type CallFailure, failureOf, isAboutUser } from './call-failure.js';
import { CertificateCheck } from './certificate-check.js';
import { DatabaseGrowth } from './database-growth.js';
import { type Endpoint, Endpoints } from './endpoints.js';
import { identify, type Login } from './identify.js';
import { UNREADABLE } from './member-connection.js';
import { networkTransport, type Transport } from './transport.js';

/** After a failure, other members are preferred for this long. */
const AVOIDED_MS = 1000;
const AUTHENTICATION_MS_MAX = 2000;
const NOT_ENABLED = 'authentication is not enabled';
const UNREACHABLE: CallFailure = { type: 'notDone', reason: 'unreachable' };

export interface CallRequest {
  readonly timeoutMs: number;
  /** Whether an answer from a member without a leader is good enough. */
  readonly mayBeStale?: boolean;
  readonly isProbe?: boolean;
}

export interface OpenStream {
  /** False once its member has stopped answering, which the stream itself would not show. */
  isUsable(): boolean;
  /** Whether calls go to its member now. */
  isPreferred(): boolean;
  cancel(): void;
}

export class EtcdClient {
  readonly endpoints: Endpoints;
  readonly certificates: CertificateCheck;
  /** How long a transaction of several requests may be; a single write may be longer. It falls when etcd refuses one. */
  operationsMax = OPERATIONS_MAX;
  /** That of the last answer. */
  revision = 0;
  private readonly growths = new WeakMap<Endpoint, DatabaseGrowth>();
  private token: string | null = null;
  private isAuthenticating = false;
  /** Why etcd rejected the user; null if it did not. */
  private rejection: CallFailure | null = null;
  private isClosed = false;
  /** When etcd has last answered a call that needs a majority, in monotonic milliseconds. */
  decidedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly access: EtcdAccess,
    pin: ClusterPin,
    private readonly host: Pick<Host, 'after' | 'defer' | 'log' | 'nowMs'>,
    readonly transport: Transport = networkTransport(access),
  ) {
    this.endpoints = new Endpoints(access, pin, host, transport, async (connection) => {
      const { login } = this;
      const found = await identify(connection, this.token, login);
      // An unidentified server may belong to another cluster, so its rejection counts only if no member answers.
      const isRenewed = 'type' in found && !this.endpoints.hasUsable && this.renewAfter(found, login);
      return isRenewed ? identify(connection, null, this.login) : found;
    });
    this.certificates = new CertificateCheck(access, this.endpoints);
  }

  /** The member that the next call goes to; null if none is connected. */
  get endpoint(): string | null {
    return this.choose()?.connection.endpoint ?? null;
  }

  /** Whether etcd has rejected the user or its password, so that all calls fail. */
  get isRejected(): boolean {
    return isAboutUser(this.rejection ?? this.endpoints.refusal ?? UNREACHABLE);
  }

  /** Call it when etcd has refused a transaction of this length. */
  shortenBelow(operations: number): void {
    this.operationsMax = Math.min(this.operationsMax, Math.ceil(operations / 2));
  }

  roundTripMsTo(endpoint: string): number {
    return this.endpoints.find(endpoint)?.connection.roundTripMs ?? 0;
  }

  /** Calls the best member. `failed` gets whether anything may have been done. Both are called in a later turn. */
  call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    options: CallRequest,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const member = this.choose();
    if (member === null) this.host.defer(() => failed(this.endpoints.refusal ?? UNREACHABLE));
    else this.callMember(member, method, request, options, done, failed);
  }

  /** Calls one member, whether it answered before or not. */
  callAt<Request, Answer>(
    endpoint: string,
    method: Method<Request, Answer>,
    request: Request,
    timeoutMs: number,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const member = this.endpoints.find(endpoint);
    const options = { timeoutMs, mayBeStale: true, isProbe: true };
    if (member === undefined || !this.endpoints.isUsable(member)) this.host.defer(() => failed(UNREACHABLE));
    else this.callMember(member, method, request, options, done, failed);
  }

  /**
   * Opens a stream at the best member; null if there is none. It does not log in, so make a call first. `ended` gets whether the
   * reason is an answer that cannot be read, which another member would send again.
   */
  stream<Request, Answer extends { readonly header: Header | null }>(
    method: Method<Request, Answer>,
    request: Request,
    received: (answer: Answer) => void,
    ended: (isUnreadable: boolean) => void,
  ): OpenStream | null {
    const member = this.choose();
    if (member === null) return null;
    const { connection } = member;
    const { generation } = connection;
    const cancel = connection.stream(
      method,
      request,
      this.token,
      (answer) => {
        const clusterId = answer.header?.clusterId;
        if (!clusterId || this.endpoints.confirm(member, clusterId)) received(answer);
        else {
          cancel();
          ended(false);
        }
      },
      (error) => {
        if (error !== UNREADABLE) member.avoidedUntilMs = this.host.nowMs() + AVOIDED_MS;
        ended(error === UNREADABLE);
      },
    );
    return {
      cancel,
      isPreferred: () => this.choose() === member,
      isUsable: () => connection.generation === generation && this.endpoints.isUsable(member),
    };
  }

  /** Estimates how many bytes were written after a revision, also outside the prefix. It is 0 if etcd does not report its size. */
  estimateHistory(after: number, timeoutMs: number, done: (bytes: number) => void): void {
    const member = this.choose();
    const answer = (): void => done(member === null ? 0 : this.growthOf(member).bytesAfter(after));
    if (member === null) this.host.defer(answer);
    else this.callAt(member.connection.endpoint, METHODS.status, {}, timeoutMs, answer, answer);
  }

  /** True for an endpoint that this client does not use, because nothing speaks against it. */
  isConnectedTo(endpoint: string): boolean {
    const member = this.endpoints.find(endpoint);
    return member === undefined || member.origin === 'advertised' || this.endpoints.isUsable(member);
  }

  close(): void {
    this.isClosed = true;
    this.endpoints.close();
  }

  private get login(): Login | null {
    const { password, user } = this.access;
    return user === null ? null : { name: user, password: password ?? '' };
  }

  /** Returns whether there is another password to try. One that works is kept, because the file may change before etcd does. */
  private renewAfter(failure: CallFailure, tried: Login | null): boolean {
    if (!isAboutUser(failure)) return false;
    this.access.renewPassword?.();
    return this.login?.password !== tried?.password;
  }

  private growthOf(member: Endpoint): DatabaseGrowth {
    const growth = this.growths.get(member) ?? new DatabaseGrowth();
    this.growths.set(member, growth);
    return growth;
  }

  private choose(): Endpoint | null {
    if (this.isClosed) return null;
    const nowMs = this.host.nowMs();
    const ready = this.endpoints.all.filter((member) => this.endpoints.isUsable(member));
    const voters = ready.filter(({ isLearner }) => !isLearner);
    const isFit = ({ avoidedUntilMs, refusesToken }: Endpoint): boolean =>
      avoidedUntilMs <= nowMs && !refusesToken;
    return voters.find(isFit) ?? voters[0] ?? ready[0] ?? null;
  }

  private callMember<Request, Answer>(
    member: Endpoint,
    method: Method<Request, Answer>,
    request: Request,
    { isProbe = false, mayBeStale = false, timeoutMs }: CallRequest,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const { token } = this;
    if (this.access.user !== null && (token === null || member.refusesToken)) {
      if (this.rejection !== null && this.renewAfter(this.rejection, this.login)) this.rejection = null;
      this.authenticate(member.isLearner ? (this.choose() ?? member) : member);
      const failure = this.rejection ?? this.endpoints.refusal ?? { type: 'notDone', reason: 'token' };
      this.host.defer(() => failed(failure));
      return;
    }
    member.connection.call(
      method,
      request,
      { timeoutMs, token, isProbe, needsLeader: !mayBeStale },
      (answer) => {
        const { header, isLearner, usedBytes } = answer as Partial<MemberStatus>;
        if (header?.clusterId && !this.endpoints.confirm(member, header.clusterId)) {
          failed({ type: 'unknown', text: 'a different etcd cluster answered' });
          return;
        }
        this.revision = header?.revision || this.revision;
        if (header && usedBytes) this.growthOf(member).note(header.revision, usedBytes);
        member.isLearner = isLearner ?? member.isLearner;
        member.avoidedUntilMs = 0;
        this.rejection = null;
        if (!mayBeStale) this.decidedMs = this.host.nowMs();
        done(answer);
      },
      (error) => {
        const failure = this.explain(error);
        if (isAboutToken(failure) && this.token === token) member.refusesToken = true;
        if (isAboutUser(failure)) this.rejection = failure;
        if (isAboutMember(failure)) member.avoidedUntilMs = this.host.nowMs() + AVOIDED_MS;
        const isLearner = failure.type === 'notDone' && failure.reason === 'learner';
        member.isLearner ||= isLearner;
        failed((isLearner && this.endpoints.refusal) || failure);
      },
    );
  }

  /** If etcd misses the user of a client that has one, it has only just begun to require users. */
  private explain(error: CallError): CallFailure {
    const failure = failureOf(error);
    const isJustRequired = this.access.user !== null && isAboutUser(failure);
    return isJustRequired ? { type: 'notDone', reason: 'token' } : failure;
  }

  /** Calls fail until it is done. */
  private authenticate({ connection }: Endpoint): void {
    const { user } = this.access;
    const { login } = this;
    if (this.isAuthenticating || login === null) return;
    this.isAuthenticating = true;
    const options = { timeoutMs: AUTHENTICATION_MS_MAX, token: null, needsLeader: true };
    connection.call(
      METHODS.authenticate,
      login,
      options,
      ({ token }) => this.authenticated(token),
      (error) => {
        if (error.text.includes(NOT_ENABLED)) {
          this.authenticated('');
          return;
        }
        this.isAuthenticating = false;
        this.host.log.warn({ user, reason: error.text }, 'could not log in to etcd');
        const failure = failureOf(error);
        this.rejection = isAboutUser(failure) && !this.renewAfter(failure, login) ? failure : null;
      },
    );
  }

  private authenticated(token: string): void {
    this.isAuthenticating = false;
    this.token = token;
    for (const member of this.endpoints.all) member.refusesToken = false;
    this.rejection = null;
  }
}

function isAboutToken(failure: CallFailure): boolean {
  return failure.type === 'notDone' && failure.reason === 'token';
}

/** Whether another member may do better. */
function isAboutMember(failure: CallFailure): boolean {
  if (failure.type === 'notDone') return failure.reason === 'unreachable' || failure.reason === 'noLeader';
  return failure.type === 'unknown';
}
