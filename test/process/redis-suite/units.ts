/** The units of Redis's suite: those that run, and those that are left out. */

export interface Unit {
  readonly name: string;
  /** How many of its tests pass on Raft, without the slow ones. */
  readonly passed: number;
  /** The same on etcd, if they are fewer. */
  readonly passedOnEtcd?: number;
  /** It uses several databases, checks encodings, and runs on three nodes and on etcd. The others run on one node. */
  readonly isBasic?: true;
  /** All its tests are slow, so it runs only with those. */
  readonly isSlow?: true;
}

/** The longest first. */
export const UNITS: readonly Unit[] = [
  { name: 'type/zset', passed: 267 },
  { name: 'type/stream', passed: 54 },
  { name: 'type/stream-cgroups', passed: 43 },
  { name: 'type/list', passed: 210 },
  { name: 'scripting', passed: 87 },
  { name: 'type/set', passed: 93 },
  { name: 'type/hash', passed: 67 },
  { name: 'type/list-2', passed: 2, isSlow: true },
  { name: 'type/list-3', passed: 6 },
  { name: 'hyperloglog', passed: 15 },
  { name: 'sort', passed: 42 },
  { name: 'bitops', passed: 41 },
  { name: 'pubsub', passed: 29 },
  { name: 'tracking', passed: 49 },
  { name: 'introspection-2', passed: 39 },
  { name: 'geo', passed: 56 },
  { name: 'bitfield', passed: 14 },
  { name: 'slowlog', passed: 9 },
  { name: 'expire', passed: 56, isBasic: true },
  { name: 'scan', passed: 15, isBasic: true },
  { name: 'type/string', passed: 68, isBasic: true },
  { name: 'multi', passed: 31, passedOnEtcd: 29, isBasic: true },
  { name: 'keyspace', passed: 50, isBasic: true },
  { name: 'other', passed: 10, isBasic: true },
  { name: 'introspection', passed: 18, isBasic: true },
  { name: 'protocol', passed: 19, isBasic: true },
  { name: 'type/incr', passed: 23, isBasic: true },
];

/** The other units, by the reason. Each unit of the suite must be named in this file. */
export const LEFT_OUT_UNITS = {
  unitOfMissingFeature: /^unit\/(acl|acl-v2|dump|functions|latency-monitor|tls)$/,
  unitOfInternals:
    /^integration\/(?!redis-)|^unit\/(aofrw|client-eviction|cluster.*|lazyfree|maxmemory|memefficiency|oom-score-adj|(pending)?querybuf|printver|replybufsize|shutdown|violations)$/,
  unitNotTried:
    /^integration\/redis-(benchmark|cli)$|^unit\/(auth|info|info-command|limits|networking|obuf-limits|pause|pubsubshard|quit|wait)$/,
} as const;
