/**
 * What an error of etcd means: whether anything was done, and what to answer. The texts are those of etcd, because its codes do
 * not distinguish the cases.
 */
import type { ErrorText } from '../../../base/resp/error-code.js';
import { ErrorReply } from '../../../base/resp/reply.js';

export interface CallError {
  /** A status code of gRPC. */
  readonly status: number;
  readonly text: string;
  /** Whether the member has certainly not seen the call. */
  readonly isUnsent: boolean;
}

/** Nothing was done. Another member, or the same one a little later, may carry the call out. */
interface NotDone {
  readonly type: 'notDone';
  readonly reason:
    | 'unreachable'
    | 'noLeader'
    | 'token'
    | 'lease'
    | 'leaseExists'
    | 'learner'
    | 'revision'
    | 'barrier';
  /** For `barrier`: why the call has got no answer. */
  readonly lossText?: string | undefined;
}

/** etcd carried nothing out and never will. */
interface Refused {
  readonly type: 'refused';
  readonly reply: ErrorReply;
  /** Whether the reason is a single key or value, so that other commands of the same call may succeed. */
  readonly isAboutOne: boolean;
  /**
   * Whether the database of etcd is full. Unless an alarm already said so when the call was sent, etcd may have carried it out:
   * it stores the write that reaches the quota, and reports this error all the same.
   */
  readonly isFull: boolean;
}

/** The call may have been carried out, or may still be. */
interface Unknown {
  readonly type: 'unknown';
  readonly text: string;
}

export type CallFailure = NotDone | Refused | Unknown;

const RETRIED: readonly (readonly [text: string, reason: NotDone['reason']])[] = [
  ['etcdserver: no leader', 'noLeader'],
  ['raft proposal dropped', 'noLeader'],
  ['rpc not supported for learner', 'learner'],
  ['required revision has been compacted', 'revision'],
  ['required revision is a future revision', 'revision'],
  ['invalid auth token', 'token'],
  ['revision of auth store is old', 'token'],
  // etcd 3.4.16 words it so.
  ['revision in header is old', 'token'],
  ['requested lease not found', 'lease'],
  ['lease already exists', 'leaseExists'],
];

export const FULL = new ErrorReply(
  'MISCONF the database of etcd has reached its quota; nothing was done. Delete keys, compact and defragment etcd, then run "etcdctl alarm disarm"',
);
export const DENIED = new ErrorReply(
  'NOPERM the etcd user of this node may not do this; nothing was done. Grant it the keys under its prefix: "etcdctl role grant-permission"',
);
export const TOO_LARGE = new ErrorReply(
  'ERR the value is too large for etcd; nothing was done. The limit is --max-request-bytes of etcd, by default 1.5 MiB',
);
const TOO_LARGE_FOR_PROXY = new ErrorReply(
  'ERR the value is too large for a proxy between the gateway and etcd (HTTP status 413); nothing was done. Raise its limit on requests, which is client_max_body_size in nginx',
);
export const TOO_LONG = new ErrorReply(
  'NOTSUPPORTED etcd is configured to change fewer keys at once; nothing was done. The limit is its --max-txn-ops',
);

const REFUSED: readonly (readonly [text: string, refusal: Refused])[] = [
  [
    'too many requests',
    refusal('TRYAGAIN etcd has too many requests waiting; nothing was done. Try again later'),
  ],
  ['database space exceeded', { ...refusal(FULL), isFull: true }],
  [
    'corrupt cluster',
    refusal(
      'MISCONF etcd has found that its members differ, and accepts no writes; nothing was done. Replace the member that "etcdctl alarm list" names',
    ),
  ],
  [
    'user name is empty',
    refusal(
      'NOPERM etcd requires a user; nothing was done. Use "conclave attach" with a user and its password',
    ),
  ],
  [
    'authentication failed',
    refusal(
      'NOPERM etcd rejected the user or the password of this node; nothing was done. Put the right password into the file given with --password-file, or detach the cluster and attach it again',
    ),
  ],
  ['permission denied', refusal(DENIED, true)],
  ['request is too large', refusal(TOO_LARGE, true)],
  ['received message larger than max', refusal(TOO_LARGE, true)],
  ['HTTP status code 413', refusal(TOO_LARGE_FOR_PROXY, true)],
  ['too many operations in txn', refusal(TOO_LONG, true)],
];

export function failureOf({ isUnsent, status, text }: CallError): CallFailure {
  if (isUnsent) return { type: 'notDone', reason: 'unreachable' };
  const retried = RETRIED.find(([part]) => text.includes(part));
  if (retried !== undefined) return { type: 'notDone', reason: retried[1] };
  const refused = REFUSED.find(([part]) => text.includes(part));
  return refused?.[1] ?? { type: 'unknown', text: `${text} (code ${status})` };
}

/** Whether etcd may have answered otherwise a moment earlier. If a proxy has sent the call twice, the first copy may then have been carried out. */
export function isMomentary(failure: CallFailure): boolean {
  if (failure.type === 'notDone') return failure.reason !== 'unreachable';
  return failure.type === 'refused' && failure.reply.code === 'TRYAGAIN';
}

/** Whether a transaction was longer than etcd's --max-txn-ops. */
export function isTooLong(failure: CallFailure): boolean {
  return failure.type === 'refused' && failure.reply.code === 'NOTSUPPORTED';
}

/** Not about what the user may do, but about who it is. */
export function isAboutUser(failure: CallFailure): boolean {
  return failure.type === 'refused' && failure.reply.code === 'NOPERM' && !failure.isAboutOne;
}

/** Whether the call needs a new login. */
export function isAboutToken(failure: CallFailure): boolean {
  return failure.type === 'notDone' && failure.reason === 'token';
}

/** The user has no right to one of the keys of the call. */
export function isPermissionDenied(failure: CallFailure): boolean {
  return failure.type === 'refused' && failure.reply.code === 'NOPERM' && failure.isAboutOne;
}

/** The status of HTTP with which a proxy has answered in the place of etcd; null for any other failure. */
export function proxyStatusIn(failure: CallFailure | null): string | null {
  return failure?.type === 'unknown' ? (/HTTP status code (\d+)/.exec(failure.text)?.[1] ?? null) : null;
}

/** For calls that fail until the cluster is attached in another way. */
export function misattached(problem: string, advice: string): CallFailure {
  return refusal(`MISCONF ${problem}; nothing was done. ${advice}`);
}

export function refusal(error: ErrorText | ErrorReply, isAboutOne = false): Refused {
  const reply = error instanceof ErrorReply ? error : new ErrorReply(error);
  return { type: 'refused', reply, isAboutOne, isFull: false };
}
