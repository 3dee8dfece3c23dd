/** The methods of etcd that conclave calls, and the types and constants of their messages. */
import { type Codec, codecOf, type MessageName, type Received, type Sent } from './codec.js';

export type Header = Received['ResponseHeader'];
export type KeyValue = Received['KeyValue'];
export type RangeAnswer = Received['RangeResponse'];
export type OperationAnswer = Received['ResponseOp'];
export type TransactionAnswer = Received['TxnResponse'];
export type WatchAnswer = Received['WatchResponse'];
export type WatchEvent = Received['Event'];
export type Member = Received['Member'];
export type MemberStatus = Received['StatusResponse'];
export type SentCompare = Sent['Compare'];
export type SentOperation = Sent['RequestOp'];
export type SentTransaction = Sent['TxnRequest'];

/** The targets of a comparison. */
export const CREATE_REVISION = 1;
export const MOD_REVISION = 2;
export const VALUE = 3;
export const LEASE = 4;

/** What a comparison may ask for instead of equality: that the key has more, or less. */
export const GREATER = 1;
export const LESS = 2;

/** Sorts a range with the oldest key first. */
export const BY_CREATION = { sortOrder: 1, sortTarget: 2 } as const;

/** The type of the event that a key was deleted. */
export const DELETED = 1;

/** The type of the alarm that the database is full. */
export const NO_SPACE = 1;

/** How many keys etcd compares and changes in one transaction, unless it is started with another --max-txn-ops. */
export const OPERATIONS_MAX = 128;

/** A --max-txn-ops for queue libraries. One script of BullMQ removes 1,000 jobs with about six keys each. */
export const OPERATIONS_ADVISED = 16_384;

/** A method of etcd, as a client uses it. */
export interface Method<Request, Answer> {
  readonly path: string;
  readonly request: { encode(request: Request): Buffer };
  readonly answer: { decode(bytes: Buffer): Answer };
}

export const METHODS = {
  range: method('KV/Range', 'RangeRequest', 'RangeResponse'),
  put: method('KV/Put', 'PutRequest', 'PutResponse'),
  deleteRange: method('KV/DeleteRange', 'DeleteRangeRequest', 'DeleteRangeResponse'),
  transaction: method('KV/Txn', 'TxnRequest', 'TxnResponse'),
  compact: method('KV/Compact', 'CompactionRequest', 'Empty'),
  /** A stream of answers. */
  watch: method('Watch/Watch', 'WatchRequest', 'WatchResponse'),
  leaseGrant: method('Lease/LeaseGrant', 'LeaseGrantRequest', 'LeaseGrantResponse'),
  leaseRevoke: method('Lease/LeaseRevoke', 'LeaseRevokeRequest', 'Empty'),
  /** A stream, with one answer for each request. */
  leaseKeepAlive: method('Lease/LeaseKeepAlive', 'LeaseKeepAliveRequest', 'LeaseKeepAliveResponse'),
  leaseTimeToLive: method('Lease/LeaseTimeToLive', 'LeaseTimeToLiveRequest', 'LeaseTimeToLiveResponse'),
  leaseLeases: method('Lease/LeaseLeases', 'Empty', 'LeaseLeasesResponse'),
  memberList: method('Cluster/MemberList', 'Empty', 'MemberListResponse'),
  status: method('Maintenance/Status', 'Empty', 'StatusResponse'),
  /** Without a request for a change, it lists the alarms. */
  alarms: method('Maintenance/Alarm', 'Empty', 'AlarmResponse'),
  moveLeader: method('Maintenance/MoveLeader', 'MoveLeaderRequest', 'Empty'),
  authenticate: method('Auth/Authenticate', 'AuthenticateRequest', 'AuthenticateResponse'),
} as const;

function method<Request extends MessageName, Answer extends MessageName>(
  name: string,
  request: Request,
  answer: Answer,
): { readonly path: string; readonly request: Codec<Request>; readonly answer: Codec<Answer> } {
  return { path: `/etcdserverpb.${name}`, request: codecOf(request), answer: codecOf(answer) };
}
