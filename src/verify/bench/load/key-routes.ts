/** Which server a cluster client asks for which key. Without shards there is one route, for all keys. */
import { shardOfKey } from '../../../contracts/shards/slots.js';
import { benchKey } from '../protocols/request-template.js';
import type { LoadTask } from './load-task.js';

const NOT_HASHED = -1;

export class KeyRoutes {
  /** By route: the position of its server. */
  readonly servers: readonly number[];
  private readonly ofShards: readonly number[];
  /** Each key is hashed once, when it is first used. */
  private readonly ofKeys: Int8Array;

  constructor({ keys, shardLeaders = [0] }: Pick<LoadTask, 'keys' | 'shardLeaders'>) {
    this.servers = [...new Set(shardLeaders)];
    this.ofShards = shardLeaders.map((server) => this.servers.indexOf(server));
    this.ofKeys = new Int8Array(this.servers.length === 1 ? 0 : keys).fill(NOT_HASHED);
  }

  routeOf(key: number): number {
    const known = this.ofKeys[key] ?? 0;
    if (known !== NOT_HASHED) return known;
    const route = this.ofShards[shardOfKey(benchKey(key), this.ofShards.length)] ?? 0;
    this.ofKeys[key] = route;
    return route;
  }
}
