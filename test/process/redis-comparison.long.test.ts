/**
 * Sends the same scripts to Redis 8, Valkey 9 and a Raft follower, and expects the same bytes
 * in reply.
 */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { Cluster } from './cluster.js';
import { playAtOnce } from './redis-comparison/conversation.js';
import { INTENDED_DIFFERENCES } from './redis-comparison/meant-differences.js';
import { randomSearches } from './redis-comparison/random/areas.js';
import { FAMILIES } from './redis-comparison/random/families.js';
import { playInProcess } from './redis-comparison/random/in-process.js';
import { randomScript } from './redis-comparison/random/random-script.js';
import { hasRivals, NEEDS_RIVALS, Rivals } from './redis-comparison/rivals.js';
import { parseLine, readThemes, type Script } from './redis-comparison/script.js';

const HOST = '127.0.0.1';
/** Random scripts for each family and protocol. In a campaign, the first also runs on the cluster; `redis-comparison-ways.long.test.ts` always runs shorter ones there. */
const RANDOM_SCRIPTS = Number(process.env.RANDOM_SCRIPTS || (IS_CAMPAIGN ? 2 : 1));
const RANDOM_SCRIPT_LINES = 1000;
const used = new Set<string>();

describe.skipIf(!hasRivals)(`replies are those of Redis and Valkey (${NEEDS_RIVALS})`, () => {
  let cluster: Cluster;
  let follower: { readonly host: string; readonly port: number };
  let rivals: Rivals;

  beforeAll(async () => {
    cluster = await Cluster.upForAll({ nodes: 3 });
    const { leader } = JSON.parse(await cluster.command('status', '--json'));
    follower = { host: HOST, port: cluster.member(cluster.others(leader)[0]!).clientPort };
    rivals = await Rivals.start();
  });

  afterAll(async () => {
    await rivals.stop();
    await cluster.close();
  });

  for (const { name, scripts } of readThemes()) {
    describe(name, () => {
      it.each([2, 3] as const)('in RESP%i', async (protocol) => {
        const differences: string[] = [];
        for (const script of scripts) {
          differences.push(...(await rivals.differencesIn(script, follower, { protocol, used })));
        }
        expect(differences).toEqual([]);
      });
    });
  }

  describe.each(FAMILIES)(`random $name (TEST_SEED=${TEST_SEED})`, (family) => {
    it.each([2, 3] as const)('in RESP%i', async (protocol) => {
      const random = new Random(TEST_SEED, `${family.name} ${protocol}`);
      for (let round = 0; round < RANDOM_SCRIPTS; round += 1) {
        const script = randomScript(family, random, RANDOM_SCRIPT_LINES);
        const comparison = { protocol, used, differences: family.differences };
        const inProcess = (agreed: Script) => playInProcess(agreed, protocol);
        const onCluster = (agreed: Script) => playAtOnce(agreed, follower, protocol);
        for (const play of IS_CAMPAIGN && round === 0 ? [inProcess, onCluster] : [inProcess])
          expect(await rivals.differencesInRandom(script, play, comparison)).toEqual([]);
      }
    });
  });

  it(`in 1,000 geo searches of every size (TEST_SEED=${TEST_SEED})`, async () => {
    const lines = randomSearches(new Random(TEST_SEED, 'areas'), 1000).map((text) => parseLine(text));
    const inProcess = (agreed: Script) => playInProcess(agreed, 2);
    expect(await rivals.differencesInRandom({ title: 'areas', lines }, inProcess, { protocol: 2 })).toEqual(
      [],
    );
  });

  it('every intended difference occurs', () => {
    const unseen = INTENDED_DIFFERENCES.filter(({ isRare, why }) => isRare !== true && !used.has(why)).map(
      ({ why }) => why,
    );
    expect(unseen).toEqual([]);
  });
});
