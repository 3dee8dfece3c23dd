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
  { name: 'type/set', passed: 0 },
  { name: 'type/hash', passed: 0 },
  { name: 'type/list-2', passed: 0 },
  { name: 'type/list-3', passed: 0 },
  { name: 'bitops', passed: 0 },
  { name: 'bitfield', passed: 0 },
  { name: 'expire', passed: 0, isBasic: true },
  { name: 'scan', passed: 0, isBasic: true },
  { name: 'type/string', passed: 0, isBasic: true },
  { name: 'multi', passed: 0, isBasic: true },
  { name: 'keyspace', passed: 0, isBasic: true },
  { name: 'other', passed: 0, isBasic: true },
  { name: 'introspection', passed: 0, isBasic: true },
  { name: 'protocol', passed: 0, isBasic: true },
  { name: 'querybuf', passed: 0, isBasic: true },
  { name: 'type/incr', passed: 0, isBasic: true },
];
