/**
 * Calls etcd at the preferred member, or at another one while that does not answer. It never repeats a call: only the
 * caller knows whether that is harmless.
 */
import type { Host } from '../../replica/host.js';
import { METHODS, type Method } from '../protocol/messages.js';
import type { EtcdAccess } from '../settings.js';
import { type CallError, type CallFailure, failureOf } from './call-failure.js';
import { MemberConnection } from './member-connection.js';

/** After a failure, other members are preferred for this long. */
const AVOIDED_MS = 1000;
const AUTHENTICATION_MS_MAX = 2000;
const NOT_ENABLED = 'authentication is not enabled';

interface KnownMember {
  readonly connection: MemberConnection;
  avoidedUntilMs: number;
  /** Whether it does not know the token, as after a restart. The others may. */
  refusesToken: boolean;
}

export interface CallRequest {
  readonly timeoutMs: number;
  /** Whether an answer from a member without a leader is good enough. */
  readonly mayBeStale?: boolean;
}

export class EtcdClient {
  private readonly members: readonly KnownMember[];
  private token: string | null = null;
  private isAuthenticating = false;
  /** Why etcd rejected the user; null if it did not. */
  private rejection: CallFailure | null = null;
  private isClosed = false;
  /** When etcd has last answered a call that needs a majority, in monotonic milliseconds. */
  decidedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly access: EtcdAccess,
    private readonly host: Pick<Host, 'defer' | 'log' | 'nowMs'>,
  ) {
    this.members = access.endpoints.map((endpoint) => ({
      connection: new MemberConnection(endpoint, access.certificates),
      avoidedUntilMs: 0,
      refusesToken: false,
    }));
  }

  /** The member that the next call goes to; null if none is connected. */
  get endpoint(): string | null {
    return this.choose()?.connection.endpoint ?? null;
  }

  /** Whether etcd has rejected the user or its password, so that all calls fail. */
  get isRejected(): boolean {
    return this.rejection !== null;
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
    if (member === null) this.host.defer(() => failed({ type: 'notDone', reason: 'unreachable' }));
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
    const member = this.members.find(({ connection }) => connection.endpoint === endpoint);
    if (member?.connection.isReady !== true) {
      this.host.defer(() => failed({ type: 'notDone', reason: 'unreachable' }));
    } else this.callMember(member, method, request, { timeoutMs, mayBeStale: true }, done, failed);
  }

  /** True for an endpoint that this client does not use, because nothing speaks against it. */
  isConnectedTo(endpoint: string): boolean {
    return (
      this.members.find(({ connection }) => connection.endpoint === endpoint)?.connection.isReady ?? true
    );
  }

  close(): void {
    this.isClosed = true;
    for (const { connection } of this.members) connection.close();
  }

  private choose(): KnownMember | null {
    if (this.isClosed) return null;
    const nowMs = this.host.nowMs();
    const ready = this.members.filter(({ connection }) => connection.isReady);
    const isFit = ({ avoidedUntilMs, refusesToken }: KnownMember): boolean =>
      avoidedUntilMs <= nowMs && !refusesToken;
    return ready.find(isFit) ?? ready[0] ?? null;
  }

  private callMember<Request, Answer>(
    member: KnownMember,
    method: Method<Request, Answer>,
    request: Request,
    { mayBeStale = false, timeoutMs }: CallRequest,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const { token } = this;
    if (this.access.user !== null && (token === null || member.refusesToken)) {
      this.authenticate(member);
      const failure = this.rejection ?? { type: 'notDone', reason: 'token' };
      this.host.defer(() => failed(failure));
      return;
    }
    member.connection.call(
      method,
      request,
      { timeoutMs, token, needsLeader: !mayBeStale },
      (answer) => {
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
        failed(failure);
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
  private authenticate({ connection }: KnownMember): void {
    const { password, user } = this.access;
    if (this.isAuthenticating || user === null) return;
    this.isAuthenticating = true;
    const request = { name: binary(user), password: binary(password ?? '') };
    const options = { timeoutMs: AUTHENTICATION_MS_MAX, token: null, needsLeader: true };
    connection.call(
      METHODS.authenticate,
      request,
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
        this.rejection = isAboutUser(failure) ? failure : null;
      },
    );
  }

  private authenticated(token: string): void {
    this.isAuthenticating = false;
    this.token = token;
    for (const member of this.members) member.refusesToken = false;
    this.rejection = null;
  }
}

function isAboutToken(failure: CallFailure): boolean {
  return failure.type === 'notDone' && failure.reason === 'token';
}

/** Not about what the user may do, but about who it is. */
function isAboutUser(failure: CallFailure): boolean {
  return failure.type === 'refused' && failure.reply.code === 'NOPERM' && !failure.isAboutOne;
}

/** Whether another member may do better. */
function isAboutMember(failure: CallFailure): boolean {
  if (failure.type === 'notDone') return failure.reason === 'unreachable' || failure.reason === 'noLeader';
  return failure.type === 'unknown';
}

function binary(text: string): string {
  return Buffer.from(text).toString('latin1');
}
