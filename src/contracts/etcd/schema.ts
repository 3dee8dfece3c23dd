/**
 * etcd's messages, with the names and field numbers of its `rpc.proto`, `kv.proto`, `record.proto` and `raft.proto`. Fields that
 * conclave neither sends nor reads are left out. The type of a field is another message, or one of the scalars in `codec.ts`.
 */
const header = [1, 'ResponseHeader'] as const;

export const SCHEMA = {
  Empty: {},
  /** The beginning of any answer. */
  Headed: { header },
  /** `revision` is that of the whole store after the call. */
  ResponseHeader: {
    clusterId: [1, 'id'],
    memberId: [2, 'id'],
    revision: [3, 'number'],
    raftTerm: [4, 'number'],
  },
  KeyValue: {
    key: [1, 'bytes'],
    createRevision: [2, 'number'],
    modRevision: [3, 'number'],
    value: [5, 'bytes'],
    /** 0 without a lease. */
    lease: [6, 'id'],
  },
  RangeRequest: {
    key: [1, 'bytes'],
    /** The first key after the range; without it, only `key`. */
    rangeEnd: [2, 'bytes'],
    limit: [3, 'number'],
    /** Reads the store as it was; 0 means as it is. */
    revision: [4, 'number'],
    sortOrder: [5, 'number'],
    sortTarget: [6, 'number'],
    /** Answers with what the member has, which may be old. */
    serializable: [7, 'bool'],
    keysOnly: [8, 'bool'],
    countOnly: [9, 'bool'],
  },
  /** `count` is that of all keys in the range, whatever the limit. */
  RangeResponse: { header, keyValues: [2, 'KeyValue', 'repeated'], more: [3, 'bool'], count: [4, 'number'] },
  /** With `ignoreLease`, the key must exist, and keeps its lease. */
  PutRequest: { key: [1, 'bytes'], value: [2, 'bytes'], lease: [3, 'id'], ignoreLease: [6, 'bool'] },
  PutResponse: { header },
  DeleteRangeRequest: { key: [1, 'bytes'], rangeEnd: [2, 'bytes'] },
  DeleteRangeResponse: { header, deleted: [2, 'number'] },
  /** Discards the history before `revision`. */
  CompactionRequest: { revision: [1, 'number'] },

  /** Holds if the field that `target` names is equal in every key of the range. A key that does not exist has the revision 0. */
  Compare: {
    /** Another relation than equality. */
    result: [1, 'number'],
    target: [2, 'number'],
    key: [3, 'bytes'],
    createRevision: [5, 'number'],
    modRevision: [6, 'number'],
    value: [7, 'bytes'],
    lease: [8, 'id'],
    rangeEnd: [64, 'bytes'],
  },
  /** Exactly one of these. */
  RequestOp: {
    range: [1, 'RangeRequest'],
    put: [2, 'PutRequest'],
    deleteRange: [3, 'DeleteRangeRequest'],
    transaction: [4, 'TxnRequest'],
  },
  ResponseOp: { range: [1, 'RangeResponse'], transaction: [4, 'TxnResponse'] },
  /** Carries out `success` if everything in `compare` holds, or else `failure`. */
  TxnRequest: {
    compare: [1, 'Compare', 'repeated'],
    success: [2, 'RequestOp', 'repeated'],
    failure: [3, 'RequestOp', 'repeated'],
  },
  TxnResponse: { header, succeeded: [2, 'bool'], answers: [3, 'ResponseOp', 'repeated'] },

  WatchRequest: { create: [1, 'WatchCreateRequest'], cancel: [2, 'WatchCancelRequest'] },
  WatchCancelRequest: { watchId: [1, 'number'] },
  WatchCreateRequest: {
    key: [1, 'bytes'],
    rangeEnd: [2, 'bytes'],
    startRevision: [3, 'number'],
    /** Asks for an answer without events now and then, with the revision that has been reached. */
    progressNotify: [4, 'bool'],
    /** Asks for what each event replaces. */
    previous: [6, 'bool'],
  },
  WatchResponse: {
    header,
    watchId: [2, 'number'],
    created: [3, 'bool'],
    canceled: [4, 'bool'],
    /** Not 0 if the next revision has been compacted. */
    compactRevision: [5, 'number'],
    reason: [6, 'string'],
    events: [11, 'Event', 'repeated'],
  },
  Event: { type: [1, 'number'], keyValue: [2, 'KeyValue'], previous: [3, 'KeyValue'] },

  LeaseGrantRequest: { ttlSeconds: [1, 'number'], id: [2, 'id'] },
  LeaseGrantResponse: { header, ttlSeconds: [3, 'number'] },
  LeaseRevokeRequest: { id: [1, 'id'] },
  LeaseKeepAliveRequest: { id: [1, 'id'] },
  /** The time to live is 0 if the lease does not exist. */
  LeaseKeepAliveResponse: { header, ttlSeconds: [3, 'number'] },
  LeaseTimeToLiveRequest: { id: [1, 'id'], keys: [2, 'bool'] },
  /** The granted time is 0 if the lease does not exist. */
  LeaseTimeToLiveResponse: {
    header,
    ttlSeconds: [3, 'number'],
    grantedSeconds: [4, 'number'],
    keys: [5, 'bytes', 'repeated'],
  },
  LeaseStatus: { id: [1, 'id'] },
  LeaseLeasesResponse: { header, leases: [2, 'LeaseStatus', 'repeated'] },

  Member: {
    id: [1, 'id'],
    name: [2, 'string'],
    clientUrls: [4, 'string', 'repeated'],
    isLearner: [5, 'bool'],
  },
  MemberListResponse: { header, members: [2, 'Member', 'repeated'] },
  StatusResponse: {
    header,
    version: [2, 'string'],
    dbSizeBytes: [3, 'number'],
    /** Without the pages that compaction has freed. */
    usedBytes: [9, 'number'],
    /** 0 if the member knows no leader. */
    leader: [4, 'id'],
    raftIndex: [5, 'number'],
    raftTerm: [6, 'number'],
    raftAppliedIndex: [7, 'number'],
    errors: [8, 'string', 'repeated'],
    isLearner: [10, 'bool'],
  },
  AlarmMember: { memberId: [1, 'id'], type: [2, 'number'] },
  AlarmResponse: { alarms: [2, 'AlarmMember', 'repeated'] },
  MoveLeaderRequest: { target: [1, 'id'] },
  AuthenticateRequest: { name: [1, 'string'], password: [2, 'string'] },
  AuthenticateResponse: { header, token: [2, 'string'] },

  /** These two are in the write-ahead log of a member. */
  Record: { type: [1, 'number'], data: [3, 'bytes'] },
  HardState: { term: [1, 'number'], commit: [3, 'number'] },
} as const;
