/** A gateway to etcd answers like `redis-server` and like the other engines, apart from what etcd cannot do. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../../cluster/local/free-ports.js';
import { hasProgram } from '../../process/cluster.js';
import { differencesIn, startRedis } from '../../process/redis-comparison/comparison.js';
import type { IntendedDifference } from '../../process/redis-comparison/meant-differences.js';
import { readThemes, type Script } from '../../process/redis-comparison/script.js';
import { EtcdCluster, hasEtcd, PATIENT } from './etcd-cluster.js';
import { portsFor, ready } from './ready-gateways.js';

const OF_ETCD: readonly IntendedDifference[] = [
  {
    line: /^(PEXPIRETIME|EXPIRETIME) k$/,
    why: 'a key expires in the year 10889 at the latest',
    conclave: /^:28147497671/,
    isRare: true,
  },
];

/** Scripts with commands that etcd cannot carry out, and their consequences. */
const IMPOSSIBLE = [
  /** It cannot exchange databases, or combine their keys with others in a transaction. */
  /SWAPDB|^RANDOMKEY inside MULTI|^every key and expiry command inside MULTI/,
  /** It keeps nothing of a key that does not exist, so one that was created and deleted again looks unchanged. */
  /^WATCH on keys that are created, deleted or flushed/,
];

describe.skipIf(!hasEtcd || !hasProgram('redis-server'))(
  'replies of a gateway are the same as those of redis-server (needs etcd and redis-server)',
  () => {
    let cluster: EtcdCluster;
    let gateway: { readonly host: string; readonly port: number };
    let redis: { readonly host: string; readonly port: number };
    let stopRedis: () => Promise<void>;

    beforeAll(async () => {
      cluster = EtcdCluster.start(await portsFor(1), PATIENT);
      cluster.startGateways();
      gateway = { host: '127.0.0.1', port: cluster.nodes[0]!.port };
      await ready(cluster);
      redis = { host: '127.0.0.1', port: await freePort() };
      stopRedis = await startRedis(redis.port);
    });

    afterAll(async () => {
      await stopRedis();
      await cluster.stop();
    });

    for (const { name, scripts } of readThemes()) {
      it(name, async () => {
        const differences: string[] = [];
        for (const script of scripts.filter(isPossible)) {
          differences.push(...(await differencesIn(script, 3, redis, gateway, new Set(), OF_ETCD)));
        }
        expect(differences).toEqual([]);
      });
    }
  },
);

function isPossible({ lines, title }: Script): boolean {
  const texts = [title, ...lines.map(({ source }) => source)];
  return !IMPOSSIBLE.some((impossible) => texts.some((text) => impossible.test(text)));
}
