/**
 * Sends the same scripts to a `redis-server` of version 7 and to a Raft follower, and expects the same bytes
 * in reply.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../cluster/local/free-ports.js';
import { Cluster, hasProgram } from './cluster.js';
import { differencesIn, startRedis } from './redis-comparison/comparison.js';
import { INTENDED_DIFFERENCES } from './redis-comparison/meant-differences.js';
import { readThemes } from './redis-comparison/script.js';

const HOST = '127.0.0.1';
const used = new Set<string>();

describe.skipIf(!hasProgram('redis-server'))(
  'replies are the same as those of redis-server (needs redis-server)',
  () => {
    let cluster: Cluster;
    let follower: { readonly host: string; readonly port: number };
    let redis: { readonly host: string; readonly port: number };
    let stopRedis: () => Promise<void>;

    beforeAll(async () => {
      cluster = await Cluster.upForAll({ nodes: 3 });
      const { leader } = JSON.parse(await cluster.command('status', '--json'));
      follower = { host: HOST, port: cluster.member(cluster.others(leader)[0]!).clientPort };
      redis = { host: HOST, port: await freePort() };
      stopRedis = await startRedis(redis.port);
    });

    afterAll(async () => {
      await stopRedis();
      await cluster.close();
    });

    for (const { name, scripts } of readThemes()) {
      describe(name, () => {
        it.each([2, 3] as const)('in RESP%i', async (protocol) => {
          const differences: string[] = [];
          for (const script of scripts) {
            differences.push(...(await differencesIn(script, protocol, redis, follower, used)));
          }
          expect(differences).toEqual([]);
        });
      });
    }

    it('every intended difference occurs', () => {
      const unseen = INTENDED_DIFFERENCES.filter(({ isRare, why }) => isRare !== true && !used.has(why)).map(
        ({ why }) => why,
      );
      expect(unseen).toEqual([]);
    });
  },
);
