/** What a move is asked to do. Each of its sides is a cluster of conclave, or a server of Redis. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Backend } from '../../api/backend.js';
import type { MoveNotes } from '../../api/clusters.js';
import type { Keys } from '../../api/keys.js';
import type { MeasureClocks } from '../backup/clocks.js';
import type { LoadTraits } from '../backup/key-loader.js';
import type { Certificates, RedisAddress } from '../redis/redis-address.js';
import type { KeyChoice, KeySource } from './live-keys.js';

export interface RedisSide extends MoveNotes, Pick<Backend, 'clusterId' | 'name'> {
  readonly engine: 'redis';
  readonly address: RedisAddress;
  readonly certificates: Certificates;
}

export type MoveSide = Backend | RedisSide;

export interface MoveRequest {
  readonly from: MoveSide;
  readonly to: MoveSide;
  /** The flags for a side that is Redis, as they continue the command line. */
  readonly redisFlags?: string;
  readonly prefix: BinaryString;
  /** The target may lose keys. */
  readonly wipe: boolean;
  /** How long to wait for each answer of a cluster. */
  readonly timeoutMs: number;
}

/** The keys that a move is about. It ignores all others, on both sides. */
export function scopeOf(request: MoveRequest): KeyChoice {
  const isOneDatabase = hasOneDatabase(request);
  return ({ database, key }) => key.startsWith(request.prefix) && (database === 0 || !isOneDatabase);
}

/** Use it either for `source` or for `send`: both select databases. */
export interface SideConnection extends Pick<Keys, 'send'> {
  readonly source: KeySource;
  readonly traits: LoadTraits;
  readonly clocks: MeasureClocks;
  /** The length of the longest argument that the side accepts. */
  valueBytesMax(): Promise<number>;
}

/** Whether a URL names a database. Only database 0 of the other side then takes part. */
export function hasOneDatabase({ from, to }: Readonly<Record<'from' | 'to', MoveSide>>): boolean {
  return databaseOf(from) !== null || databaseOf(to) !== null;
}

export function databaseOf(side: MoveSide): number | null {
  return side.engine === 'redis' ? side.address.database : null;
}
