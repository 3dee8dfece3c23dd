/** The current ioredis and node-redis, which speak RESP3 by default, and the previous ones, which many applications still use. */
import * as ioredis from 'ioredis';
import * as ioredis5 from 'ioredis-5';
import * as nodeRedis from 'redis';
import * as nodeRedis5 from 'redis-5';

export interface Clients {
  readonly version: number;
  readonly ioredis: typeof ioredis;
  readonly nodeRedis: typeof nodeRedis;
}

export const CLIENT_VERSIONS: readonly Clients[] = [
  // The tests use only what both versions have.
  { version: 5, ioredis: ioredis5, nodeRedis: nodeRedis5 } as unknown as Clients,
  { version: 6, ioredis, nodeRedis },
];
