/** The source or the target of a move: a cluster of conclave, or a server of Redis. */
import type { Backend } from '../../api/backend.js';
import type { MoveNotes } from '../../api/clusters.js';
import type { Keys } from '../../api/keys.js';
import type { LoadTraits } from '../backup/key-loader.js';
import type { Certificates, RedisAddress } from '../redis/redis-address.js';
import type { KeySource } from './live-keys.js';

export interface RedisSide extends MoveNotes, Pick<Backend, 'clusterId' | 'name'> {
  readonly engine: 'redis';
  readonly address: RedisAddress;
  readonly certificates: Certificates;
}

export type MoveSide = Backend | RedisSide;

/** Use it either for `source` or for `send`: both select databases. */
export interface SideConnection extends Pick<Keys, 'send'> {
  readonly source: KeySource;
  readonly traits: LoadTraits;
}

/** Whether a URL names a database. Only database 0 of the other side then takes part. */
export function hasOneDatabase({ from, to }: Readonly<Record<'from' | 'to', MoveSide>>): boolean {
  return databaseOf(from) !== null || databaseOf(to) !== null;
}

export function databaseOf(side: MoveSide): number | null {
  return side.engine === 'redis' ? side.address.database : null;
}
