/** A gateway to etcd answers like Redis, Valkey and the other engines, apart from what etcd cannot do. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { IntendedDifference } from '../../process/redis-comparison/meant-differences.js';
import { hasRivals, NEEDS_RIVALS, Rivals } from '../../process/redis-comparison/rivals.js';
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

describe.skipIf(!hasEtcd || !hasRivals)(
  `replies of a gateway are those of Redis and Valkey (${NEEDS_RIVALS}, and etcd)`,
  () => {
    let cluster: EtcdCluster;
    let gateway: { readonly host: string; readonly port: number };
    let rivals: Rivals;

    beforeAll(async () => {
      cluster = EtcdCluster.start(await portsFor(1), PATIENT);
      cluster.startGateways();
      gateway = { host: '127.0.0.1', port: cluster.nodes[0]!.port };
      await ready(cluster);
      rivals = await Rivals.start();
    });

    afterAll(async () => {
      await rivals.stop();
      await cluster.stop();
    });

    for (const { name, scripts } of readThemes()) {
      it(name, async () => {
        const differences: string[] = [];
        for (const script of scripts.filter(isPossible)) {
          differences.push(
            ...(await rivals.differencesIn(script, gateway, { protocol: 3, differences: OF_ETCD })),
          );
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
