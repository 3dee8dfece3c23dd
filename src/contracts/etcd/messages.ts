/**
 * The messages of etcd's protocol that a gateway needs, with the field numbers of etcd's `rpc.proto` and `kv.proto`. Fields
 * that a gateway neither sends nor reads are left out.
 */
import { bytes, flag, id, list, type MessageCodec, message, nested, number } from './codec.js';

type Received<Codec extends Pick<MessageCodec<unknown, never>, 'decode'>> = ReturnType<Codec['decode']>;
type Sent<Codec extends Pick<MessageCodec<unknown, never>, 'encode'>> = Parameters<Codec['encode']>[0];

const header = message({
  clusterId: id(1),
  memberId: id(2),
  /** The revision of the whole store after the call. */
  revision: number(3),
  raftTerm: number(4),
});

export type Header = Received<typeof header>;

const keyValue = message({
  key: bytes(1),
  createRevision: number(2),
  modRevision: number(3),
  value: bytes(5),
  /** 0 without a lease. */
  lease: id(6),
});

export type KeyValue = Received<typeof keyValue>;

const range = message({
  key: bytes(1),
  /** The first key after the range; without it, only `key`. */
  rangeEnd: bytes(2),
  limit: number(3),
  /** Reads the store as it was; 0 means as it is. */
  revision: number(4),
  /** Answers with what the member has, which may be old. */
  serializable: flag(7),
  keysOnly: flag(8),
  countOnly: flag(9),
});

const rangeAnswer = message({
  header: nested(1, () => header),
  keyValues: list(nested(2, () => keyValue)),
  more: flag(3),
  /** Of all keys in the range, whatever the limit. */
  count: number(4),
});

const put = message({ key: bytes(1), value: bytes(2), lease: id(3) });

const deleteRange = message({ key: bytes(1), rangeEnd: bytes(2) });
const deleteRangeAnswer = message({ header: nested(1, () => header), deleted: number(2) });

/** Holds if the field that `target` names is equal in every key of the range. A key that does not exist has the revision 0. */
const compare = message({
  target: number(2),
  key: bytes(3),
  modRevision: number(6),
  value: bytes(7),
  lease: id(8),
  rangeEnd: bytes(64),
});
export const MOD_REVISION = 2;
export const VALUE = 3;
export const LEASE = 4;

/** How many keys etcd compares and changes in one transaction, unless it is started with another --max-txn-ops. */
export const OPERATIONS_MAX = 128;

export type SentCompare = Sent<typeof compare>;

/** Exactly one of these. */
export interface SentOperation {
  readonly range?: Sent<typeof range>;
  readonly put?: Sent<typeof put>;
  readonly deleteRange?: Sent<typeof deleteRange>;
  readonly transaction?: SentTransaction;
}

/** Carries out `success` if everything in `compare` holds, or else `failure`. */
export interface SentTransaction {
  readonly compare?: readonly SentCompare[];
  readonly success?: readonly SentOperation[];
  readonly failure?: readonly SentOperation[];
}

export type RangeAnswer = Received<typeof rangeAnswer>;

export interface OperationAnswer {
  readonly range: RangeAnswer | null;
  readonly transaction: TransactionAnswer | null;
}

export interface TransactionAnswer {
  readonly header: Received<typeof header> | null;
  readonly succeeded: boolean;
  readonly answers: readonly OperationAnswer[];
}

const operation: MessageCodec<unknown, SentOperation> = message({
  range: nested(1, () => range),
  put: nested(2, () => put),
  deleteRange: nested(3, () => deleteRange),
  transaction: nested(4, () => transaction),
});

const transaction: MessageCodec<unknown, SentTransaction> = message({
  compare: list(nested(1, () => compare)),
  success: list(nested(2, () => operation)),
  failure: list(nested(3, () => operation)),
});

const operationAnswer: MessageCodec<OperationAnswer, unknown> = message({
  range: nested(1, () => rangeAnswer),
  transaction: nested(4, () => transactionAnswer),
});

const transactionAnswer: MessageCodec<TransactionAnswer, unknown> = message({
  header: nested(1, () => header),
  succeeded: flag(2),
  answers: list(nested(3, () => operationAnswer)),
});

const member = message({ id: id(1), name: bytes(2), clientUrls: list(bytes(4)), isLearner: flag(5) });
export type Member = Received<typeof member>;

const status = message({
  header: nested(1, () => header),
  version: bytes(2),
  dbSizeBytes: number(3),
  /** 0 if the member knows no leader. */
  leader: id(4),
  raftIndex: number(5),
  raftTerm: number(6),
  raftAppliedIndex: number(7),
  errors: list(bytes(8)),
  isLearner: flag(10),
});
export type MemberStatus = Received<typeof status>;

/** The type of the alarm that the database is full. */
export const NO_SPACE = 1;
const alarm = message({ memberId: id(1), type: number(2) });

const nothing = message({});

/** A method of etcd, with what it takes and returns. */
export interface Method<Request, Answer> {
  readonly path: string;
  readonly request: Pick<MessageCodec<unknown, Request>, 'encode'>;
  readonly answer: Pick<MessageCodec<Answer, unknown>, 'decode'>;
}

export const METHODS = {
  range: { path: '/etcdserverpb.KV/Range', request: range, answer: rangeAnswer },
  deleteRange: { path: '/etcdserverpb.KV/DeleteRange', request: deleteRange, answer: deleteRangeAnswer },
  transaction: { path: '/etcdserverpb.KV/Txn', request: transaction, answer: transactionAnswer },
  leaseGrant: {
    path: '/etcdserverpb.Lease/LeaseGrant',
    request: message({ ttlSeconds: number(1), id: id(2) }),
    answer: nothing,
  },
  leaseRevoke: { path: '/etcdserverpb.Lease/LeaseRevoke', request: message({ id: id(1) }), answer: nothing },
  leaseTimeToLive: {
    path: '/etcdserverpb.Lease/LeaseTimeToLive',
    request: message({ id: id(1) }),
    answer: message({ ttlSeconds: id(3), grantedSeconds: number(4) }),
  },
  memberList: {
    path: '/etcdserverpb.Cluster/MemberList',
    request: nothing,
    answer: message({ header: nested(1, () => header), members: list(nested(2, () => member)) }),
  },
  status: { path: '/etcdserverpb.Maintenance/Status', request: nothing, answer: status },
  /** Without a request for a change, it lists the alarms. */
  alarms: {
    path: '/etcdserverpb.Maintenance/Alarm',
    request: nothing,
    answer: message({ alarms: list(nested(2, () => alarm)) }),
  },
  moveLeader: {
    path: '/etcdserverpb.Maintenance/MoveLeader',
    request: message({ target: id(1) }),
    answer: nothing,
  },
  authenticate: {
    path: '/etcdserverpb.Auth/Authenticate',
    request: message({ name: bytes(1), password: bytes(2) }),
    answer: message({ header: nested(1, () => header), token: bytes(2) }),
  },
} as const;
