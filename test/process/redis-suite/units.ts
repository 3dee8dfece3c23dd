/** The units of Redis's suite that run, the longest first. */

export interface Unit {
  readonly name: string;
  /** How many of its tests pass on Raft, without the slow ones. */
  readonly passed: number;
  /** The same on etcd, if they are fewer. */
  readonly passedOnEtcd?: number;
  /** It uses several databases, checks encodings, and runs on three nodes and on etcd. The others run on one node. */
  readonly isBasic?: true;
}

export const UNITS: readonly Unit[] = [
  { name: 'type/zset', passed: 267 },
  { name: 'type/stream', passed: 54 },
  { name: 'type/stream-cgroups', passed: 47 },
  { name: 'type/list', passed: 209 },
  { name: 'scripting', passed: 91 },
  { name: 'type/set', passed: 93 },
  { name: 'type/hash', passed: 67 },
  { name: 'type/list-2', passed: 0 },
  { name: 'type/list-3', passed: 6 },
  { name: 'bitops', passed: 41 },
  { name: 'pubsub', passed: 28 },
  { name: 'bitfield', passed: 14 },
  { name: 'expire', passed: 56, isBasic: true },
  { name: 'scan', passed: 16, isBasic: true },
  { name: 'type/string', passed: 68, isBasic: true },
  { name: 'multi', passed: 30, passedOnEtcd: 28, isBasic: true },
  { name: 'keyspace', passed: 51, isBasic: true },
  { name: 'other', passed: 7, isBasic: true },
  { name: 'introspection', passed: 17, isBasic: true },
  { name: 'protocol', passed: 19, isBasic: true },
  { name: 'querybuf', passed: 0, isBasic: true },
  { name: 'type/incr', passed: 23, isBasic: true },
];
