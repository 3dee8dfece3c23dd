/**
 * Calls etcd at the preferred member, or at another one while that does not serve. It never repeats a call: only the
 * caller knows whether that is harmless.
 */

import {
  type Header,
  METHODS,
  type MemberStatus,
  type Method,
  OPERATIONS_MAX,
} from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import { KeyNames, type NameRange } from '../keys/key-names.js';
import { NO_LEASE } from '../keys/lease-ids.js';
import type { ClusterPin, EtcdAccess } from './access.js';
import { type CallFailure, isAboutToken, isAboutUser, isPermissionDenied } from './call-failure.js';
import { CallGate } from './call-gate.js';
import { isAboutLearner, isAboutMember, provesHealth, writesKeys } from './call-kinds.js';
import { CertificateCheck } from './certificate-check.js';
import { type Endpoint, Endpoints } from './endpoints.js';
import { HealthChecker } from './health-checker.js';
import { Logins } from './logins.js';
import { UNREADABLE } from './member-connection.js';
import { newestShownChange } from './shown-changes.js';
import { StuckCalls } from './stuck-calls.js';
import { networkTransport, type Transport } from './transport.js';
import { WatchFailures } from './watch-failures.js';

const CHECK_MS_MAX = 2000;
const PROPOSAL_MS_MAX = 5000;
/** The status code of gRPC. */
const DEADLINE_EXCEEDED = 4;
const UNREACHABLE: CallFailure = { type: 'notDone', reason: 'unreachable' };

export interface CallRequest {
  readonly timeoutMs: number;
  /** Whether an answer from a member without a leader is good enough. */
  readonly mayBeStale?: boolean;
  readonly isProbe?: boolean;
  /** Whether the caller of a write can do without its answer, so that the call may end early, as any other does, when it seems stuck. */
  readonly survivesLoss?: boolean;
  /** Whether a write may be too long to be sent at once, so that later calls can pass it. */
  readonly isLarge?: boolean;
}

export interface OpenStream {
  /** False once its member has stopped serving, which the stream itself would not show. */
  isUsable(): boolean;
  /** Whether calls go to its member now. */
  isPreferred(): boolean;
  /** Counts its member as failing, if there is another one. */
  blame(): void;
  /** After a silent stream, later ones get a new connection, which a balancer may lead to another member. */
  cancel(isSilent?: boolean): void;
}

export class EtcdClient {
  readonly endpoints: Endpoints;
  readonly health: HealthChecker;
  readonly certificates: CertificateCheck;
  readonly gate: CallGate;
  readonly stuck: StuckCalls;
  readonly watchFailures: WatchFailures;
  /** How long a transaction of several requests may be; a single write may be longer. It falls when etcd refuses one. */
  operationsMax = OPERATIONS_MAX;
  /** That of the last answer. */
  revision = 0;
  /** The header of the last answer that needed a majority. */
  decidedHeader: Header | null = null;
  /** A recent revision that has changed a watched key, as the answers that needed a majority show. */
  changedRevision = 0;
  private readonly watched: NameRange;
  private readonly logins: Logins;
  /** A key that even the most limited user of a gateway may read. */
  readonly checkedKey: string;
  private isClosed = false;
  /** When etcd has last answered a call that needs a majority, in monotonic milliseconds. */
  decidedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly access: EtcdAccess,
    pin: ClusterPin,
    private readonly host: Pick<Host, 'after' | 'defer' | 'log' | 'nowMs'>,
    readonly transport: Transport = networkTransport(access),
  ) {
    this.endpoints = new Endpoints(access, pin, host, transport, (connection) =>
      this.logins.identify(connection),
    );
    this.gate = new CallGate(host);
    this.checkedKey = new KeyNames(access.prefix).rangeOf(0).key;
    this.logins = new Logins(access, this.endpoints, host, this.checkedKey);
    this.health = new HealthChecker(this.endpoints, host, (member) => this.check(member));
    this.stuck = new StuckCalls(this.health, host, (member, applied) => this.proposeNothing(member, applied));
    this.watched = new KeyNames(access.prefix).watched;
    this.watchFailures = new WatchFailures(this.health, host);
    this.certificates = new CertificateCheck(access, this.endpoints);
  }

  /** The member that the next call goes to; null if none is connected. */
  get endpoint(): string | null {
    return this.choose()?.connection.endpoint ?? null;
  }

  /** Whether etcd has rejected the user or its password, so that all calls fail. */
  get isRejected(): boolean {
    return isAboutUser(this.logins.rejection ?? this.endpoints.refusal ?? UNREACHABLE);
  }

  /** What keeps the gateway from etcd, which may itself be well. It continues "The gateway". */
  get obstacle(): string | null {
    return this.certificates.obstacle ?? this.endpoints.proxyObstacle;
  }

  /** Call it when etcd has refused a transaction of this length. */
  shortenBelow(operations: number): void {
    this.operationsMax = Math.min(this.operationsMax, Math.ceil(operations / 2));
  }

  roundTripMsTo(endpoint: string): number {
    return this.endpoints.find(endpoint)?.connection.roundTripMs ?? 0;
  }

  /**
   * Calls the best member. If even that one is failing, a write is not sent. `failed` gets whether anything may have been done. Both
   * are called in a later turn.
   */
  call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    options: CallRequest,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const ending =
      <Result>(take: (result: Result) => void) =>
      (result: Result): void => {
        this.gate.ended();
        take(result);
      };
    this.gate.pass(() => this.callBest(method, request, options, ending(done), ending(failed)));
  }

  /** Like `call`. It resolves to the answer or to the failure. */
  ask<Sent, Got>(method: Method<Sent, Got>, sent: Sent, options: CallRequest): Promise<Got | CallFailure> {
    return new Promise((end) => this.call(method, sent, options, end, end));
  }

  private callBest<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    options: CallRequest,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const member = this.choose();
    if (member !== null) this.health.checkRivalsOf(member);
    if (member === null || (member.health.state === 'failing' && writesKeys(method.path, request))) {
      if (this.isRejected) this.logins.renewPassword();
      this.host.defer(() =>
        failed((member && this.logins.rejection) ?? this.endpoints.refusal ?? UNREACHABLE),
      );
      return;
    }
    const term = options.mayBeStale ? 0 : member.term || (this.decidedHeader?.raftTerm ?? 0);
    const isWrite = writesKeys(method.path, request);
    const keepsOrder = (isWrite || method.path === METHODS.leaseGrant.path) && !options.isLarge;
    const abandon = (text: string): void => failed({ type: 'unknown', text });
    const finish =
      options.survivesLoss || !isWrite
        ? this.stuck.watch({ member, term, keepsOrder, abandon })
        : (): boolean => true;
    const answered = (answer: Answer): void => {
      if (!options.mayBeStale) this.decidedMs = this.host.nowMs();
      if (finish()) done(answer);
    };
    this.callMember(member, method, request, options, answered, (failure) => finish() && failed(failure));
  }

  /** Calls one member, whether it answered before or not. */
  askAt<Request, Answer>(
    endpoint: string,
    method: Method<Request, Answer>,
    request: Request,
    timeoutMs: number,
  ): Promise<Answer | CallFailure> {
    const member = this.endpoints.find(endpoint);
    const options = { timeoutMs, mayBeStale: true, isProbe: true };
    return new Promise((end) => {
      if (member === undefined || !this.endpoints.isUsable(member)) this.host.defer(() => end(UNREACHABLE));
      else this.callMember(member, method, request, options, end, end);
    });
  }

  /**
   * Opens a stream at the best member; null if there is none. It logs in only after a refusal, so make a call first. `ended` gets whether
   * the reason is an answer that cannot be read, which another member would send again, and the reason as a clause.
   */
  stream<Request, Answer extends { readonly header: Header | null; readonly reason?: string }>(
    method: Method<Request, Answer>,
    request: Request,
    received: (answer: Answer) => void,
    ended: (isUnreadable: boolean, reason: string) => void,
  ): OpenStream | null {
    const member = this.choose();
    if (member === null) return null;
    const { connection, health } = member;
    const [{ generation }, { token }] = [connection, this.logins];
    // A proxy may end streams and still serve calls, so this must not keep writes from the last member.
    const blame = (): void => {
      if (this.health.hasAlternativeTo(member)) health.failed(health.epoch, this.host.nowMs());
    };
    const cancel = connection.stream(
      method,
      request,
      token,
      (answer) => {
        if (answer.reason) this.logins.noteRefusedStream(member, token, answer.reason);
        const clusterId = answer.header?.clusterId;
        if (!clusterId || this.endpoints.confirm(member, clusterId)) received(answer);
        else {
          cancel();
          ended(false, 'a different etcd cluster answers');
        }
      },
      (error) => {
        const isAboutLogin = this.logins.noteRefusedStream(member, token, error.text);
        if (error !== UNREADABLE && !isAboutLogin) blame();
        ended(error === UNREADABLE, `its streams end with the status ${error.status} of gRPC`);
      },
    );
    return {
      blame,
      cancel,
      isPreferred: () => this.choose() === member,
      isUsable: () =>
        connection.generation === generation &&
        this.endpoints.isUsable(member) &&
        !(health.state === 'failing' && this.health.hasAlternativeTo(member)),
    };
  }

  /** Renews a lease, or fails silently. The stream stays open until the answer, because etcd's gRPC proxy drops the request of one that has ended. */
  keepAlive(id: bigint): void {
    const end = (): void => {
      cancelTimer();
      stream?.cancel();
    };
    const cancelTimer = this.host.after(PROPOSAL_MS_MAX, () => stream?.cancel(true));
    const stream = this.stream(METHODS.leaseKeepAlive, { id }, end, end);
  }

  /** Estimates how many bytes were written after a revision, also outside the prefix. It is 0 if etcd does not report its size. */
  async estimateHistory(after: number, timeoutMs: number): Promise<number> {
    const member = this.choose();
    if (member !== null) await this.askAt(member.connection.endpoint, METHODS.status, {}, timeoutMs);
    return member?.growth.bytesAfter(after) ?? 0;
  }

  /** Like `estimateHistory`, but from the statuses that have already arrived. */
  knownBytesAfter(revision: number): number {
    return this.choose()?.growth.bytesAfter(revision) ?? 0;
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

  private choose(): Endpoint | null {
    return this.isClosed ? null : this.health.best;
  }

  /** Revoking a lease that does not exist goes through etcd's log, but needs no permission and creates no revision. */
  private proposeNothing(member: Endpoint, applied: () => void): void {
    const options = { timeoutMs: PROPOSAL_MS_MAX };
    this.callMember(member, METHODS.leaseRevoke, { id: NO_LEASE }, options, applied, (failure) => {
      if (failure.type === 'notDone' && failure.reason === 'lease') applied();
    });
  }

  private check(member: Endpoint): Promise<void> {
    const { health } = member;
    const { epoch } = health;
    return new Promise((resolve) => {
      const failed = (failure: CallFailure): void => {
        // etcd confirms a read with a majority before it looks at the permissions.
        if (isPermissionDenied(failure)) health.served(epoch, this.host.nowMs());
        else if (failure.type === 'refused') health.refused(epoch);
        else if (isAboutToken(failure)) health.doubt();
        resolve();
      };
      const request = { key: this.checkedKey, keysOnly: true };
      this.callMember(member, METHODS.range, request, { timeoutMs: CHECK_MS_MAX }, () => resolve(), failed);
    });
  }

  private callMember<Request, Answer>(
    member: Endpoint,
    method: Method<Request, Answer>,
    request: Request,
    { isProbe = false, mayBeStale = false, timeoutMs }: CallRequest,
    done: (answer: Answer) => void,
    failed: (failure: CallFailure) => void,
  ): void {
    const { logins } = this;
    const { token } = logins;
    const { health } = member;
    const { epoch } = health;
    const isFailing = health.state === 'failing';
    invariant(!(isFailing && writesKeys(method.path, request)), 'a write was sent to a failing member');
    if (this.access.user !== null && (token === null || member.refusesToken)) {
      logins.logIn(member.isLearner || isFailing ? (this.choose() ?? member) : member);
      const failure = logins.rejection ?? this.endpoints.refusal ?? { type: 'notDone', reason: 'token' };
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
        member.failure = null;
        if (header && usedBytes) member.growth.note(header.revision, usedBytes);
        member.isLearner = isLearner ?? member.isLearner;
        // Only a voter lists the members. A user who may not read the status learns of a promotion in no other way.
        if (method.path === METHODS.memberList.path) member.isLearner = false;
        if (!mayBeStale && provesHealth(method.path)) {
          // The others have probably failed only for lack of a leader too, and must not be blamed until their backoffs end.
          if (health.state === 'failing' && this.health.quorum === 'lost')
            for (const other of this.endpoints.all) other.health.retryNow();
          health.served(epoch, this.host.nowMs());
          this.decidedHeader = header ?? null;
          // An answer with a lower revision may come from a restored etcd, which has lost that change.
          if ((header?.revision ?? 0) < this.changedRevision) this.changedRevision = 0;
          const shown = newestShownChange(method.path, request, answer, this.watched);
          this.changedRevision = Math.max(this.changedRevision, shown);
          member.term = header?.raftTerm ?? 0;
          logins.rejection = null;
        }
        done(answer);
      },
      (error) => {
        const failure = logins.explain(error, token);
        member.failure = failure.type === 'unknown' ? failure : null;
        if (isAboutToken(failure) && logins.token === token) member.refusesToken = true;
        if (isAboutUser(failure)) logins.rejection = failure;
        // A status gets so little time that a member which is only busy may miss it.
        if (isAboutMember(failure) && mayBeStale && !provesHealth(method.path)) health.doubt();
        else if (isAboutMember(failure)) health.failed(epoch, this.host.nowMs());
        // A restored etcd does not refuse a token that names a later index of its log, but waits for that index.
        // If all its calls wait, its connection is being probed just now, so the quorum counts as unknown and not as lost.
        const isStuck = error.status === DEADLINE_EXCEEDED && health.state === 'failing';
        if (token && isStuck && this.health.quorum !== 'confirmed') logins.logIn(member);
        member.isLearner ||= isAboutLearner(failure);
        failed((isAboutLearner(failure) && this.endpoints.refusal) || failure);
      },
    );
  }
}
