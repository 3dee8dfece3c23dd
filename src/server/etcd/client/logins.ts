/** Logs in to etcd. Each attempt costs a member a bcrypt, so attempts with the same password back off. A new one is tried at once. */
import { METHODS } from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdAccess } from './access.js';
import { Backoff } from './backoff.js';
import {
  type CallError,
  type CallFailure,
  failureOf,
  isAboutToken,
  isAboutUser,
  isPermissionDenied,
} from './call-failure.js';
import { isAboutLearner, isAboutMember } from './call-kinds.js';
import type { Endpoint, Endpoints } from './endpoints.js';
import { type Identity, identify, type Login } from './identify.js';
import type { Connection } from './transport.js';

const ANSWER_MS_MAX = 2000;
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 1000;
/** A learner may belong to another cluster, and then no token helps. */
const LEARNER_PAUSE_MS = 30_000;
/** A stream that is denied probably lacks a right, and then no token helps either. */
const DENIED_PAUSE_MS = 30_000;
const NOT_ENABLED = 'authentication is not enabled';

/** How a server that is not identified yet has rejected a password. */
interface Rejection {
  readonly password: string;
  readonly failure: CallFailure;
  readonly retryMs: number;
}

export class Logins {
  token: string | null = null;
  /** Why etcd rejected the user; null if it did not. */
  rejection: CallFailure | null = null;
  private isLoggingIn = false;
  /** Successful logins count too, because a member may refuse every token that it gets. */
  private readonly backoff = new Backoff(PAUSE_MS_MIN, PAUSE_MS_MAX);
  /** An unidentified server may belong to another cluster, so its rejection must not delay logins elsewhere. */
  private readonly unidentified = new WeakMap<Connection, Rejection>();
  /** When a login may next be made for the sake of a learner. */
  private readonly learnerDueMs = new WeakMap<Connection, number>();
  private deniedDueMs = 0;

  constructor(
    private readonly access: EtcdAccess,
    private readonly endpoints: Pick<Endpoints, 'all' | 'hasUsable' | 'isUsable' | 'retryRejected'>,
    private readonly host: Pick<Host, 'log' | 'nowMs'>,
    private readonly readableKey: string,
  ) {}

  /** Asks a server for its cluster, and logs in to it if it answers only users. */
  async identify(connection: Connection): Promise<Identity | CallFailure> {
    const { endpoints, host, login } = this;
    const last = this.unidentified.get(connection);
    const mustWait = last !== undefined && last.password === login?.password && host.nowMs() < last.retryMs;
    const { token } = this;
    const found = await identify(connection, token, mustWait ? null : login, this.readableKey);
    if (!('type' in found) || login === null) return found;
    if (isAboutLearner(found) && token !== null) this.logInFor(connection);
    const failure = mustWait && (found.type === 'refused' || isAboutToken(found)) ? last.failure : found;
    if (!isAboutUser(failure)) return failure;
    // All endpoints together keep to the rate of one.
    const retryMs = host.nowMs() + PAUSE_MS_MAX * endpoints.all.length;
    if (!mustWait) this.unidentified.set(connection, { password: login.password, failure, retryMs });
    if (!endpoints.hasUsable) this.renewPassword();
    return this.login?.password === login.password ? failure : this.identify(connection);
  }

  /** Call it only after a rejection. A password that works is kept, because the file may change before etcd does. */
  renewPassword(): void {
    const { password } = this.access;
    this.access.renewPassword?.();
    if (this.access.password === password) return;
    this.rejection = null;
    this.backoff.reset();
    this.endpoints.retryRejected();
  }

  /**
   * The failure of a call with `token`. An etcd that has only just begun to require users misses the user, or takes the name in the
   * client certificate for it and denies the call.
   */
  explain(error: CallError, token: string | null): CallFailure {
    const failure = failureOf(error);
    const isJustRequired = isAboutUser(failure) || (token === '' && isPermissionDenied(failure));
    return this.access.user !== null && isJustRequired ? { type: 'notDone', reason: 'token' } : failure;
  }

  /**
   * Logs in if that may help a stream, and returns whether it may. Behind a balancer, streams can reach a member that has lost the token
   * while calls still succeed at another. Some versions of etcd then say that the permission is denied.
   */
  noteRefusedStream(member: Endpoint, token: string | null, text: string): boolean {
    const failure = this.explain({ status: 0, text, isUnsent: false }, token);
    const isDenied = isPermissionDenied(failure) && this.host.nowMs() >= this.deniedDueMs;
    if (this.access.user === null || !(isDenied || isAboutToken(failure))) return false;
    if (token !== this.token) return true;
    this.logIn(member);
    if (isDenied && this.isLoggingIn) this.deniedDueMs = this.host.nowMs() + DENIED_PAUSE_MS;
    return true;
  }

  /** Asks for a new token, unless an attempt is under way or has just ended. */
  logIn({ connection, health }: Endpoint): void {
    if (this.rejection !== null) this.renewPassword();
    const { host, login } = this;
    invariant(login !== null, 'a gateway without a user tried to log in');
    if (this.isLoggingIn || host.nowMs() < this.backoff.dueMs) return;
    this.isLoggingIn = true;
    const { epoch } = health;
    connection.call(
      METHODS.authenticate,
      login,
      { timeoutMs: ANSWER_MS_MAX, token: null, needsLeader: true },
      ({ token }) => this.succeeded(token),
      (error) => {
        if (error.text.includes(NOT_ENABLED)) return this.succeeded('');
        host.log.warn({ user: login.name, reason: error.text }, 'could not log in to etcd');
        const failure = failureOf(error);
        if (isAboutMember(failure)) health.failed(epoch, host.nowMs());
        this.failed(failure, login);
      },
    );
  }

  /** A learner that began with a snapshot knows no earlier token, and takes no login. It learns the next token from etcd's log. */
  private logInFor(learner: Connection): void {
    const { endpoints, host } = this;
    const voter = endpoints.all.find(
      (one) => endpoints.isUsable(one) && !one.isLearner && one.health.state === 'healthy',
    );
    if (voter === undefined || host.nowMs() < (this.learnerDueMs.get(learner) ?? 0)) return;
    this.logIn(voter);
    if (this.isLoggingIn) this.learnerDueMs.set(learner, host.nowMs() + LEARNER_PAUSE_MS);
  }

  private get login(): Login | null {
    const { password, user } = this.access;
    return user === null ? null : { name: user, password: password ?? '' };
  }

  private succeeded(token: string): void {
    this.endAttempt();
    this.token = token;
    for (const member of this.endpoints.all) member.refusesToken = false;
  }

  private failed(failure: CallFailure, tried: Login): void {
    // A member without a leader refuses before it looks at the password, so the shortest pause is enough.
    if (failure.type === 'notDone') this.backoff.reset();
    this.endAttempt();
    if (tried.password !== this.login?.password) this.backoff.reset();
    else if (isAboutUser(failure)) {
      this.rejection = failure;
      this.renewPassword();
    }
  }

  private endAttempt(): void {
    invariant(this.isLoggingIn, 'a login ended twice');
    this.isLoggingIn = false;
    this.rejection = null;
    this.backoff.pause(this.host.nowMs());
  }
}
