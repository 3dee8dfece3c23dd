/** Libraries that were written for Redis run unchanged on a follower. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, hasProgram } from '../process/cluster.js';
import { type Node, PROGRAMS, runToEnd, testProgram } from './programs.js';

let cluster: Cluster;
let unsupported: () => string[];

beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 3 });
  unsupported = cluster.followUnsupported();
});

afterAll(() => cluster.close());

async function followers(): Promise<Node[]> {
  const { id } = await cluster.leader();
  return cluster.others(id).map((follower) => ({ id: follower, port: cluster.member(follower).clientPort }));
}

for (const name of Object.keys(PROGRAMS)) testProgram(name as keyof typeof PROGRAMS, followers);

test.skipIf(!hasProgram('redis-benchmark'))(
  'redis-benchmark runs its default tests (needs redis-tools)',
  async () => {
    const { port } = (await followers())[0]!;
    const words = ['-h', '127.0.0.1', '-p', String(port), '-n', '300', '--csv'];
    const { code, stdout, stderr } = await runToEnd('redis-benchmark', words);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const names = [...stdout.matchAll(/^"([A-Z_\d]+)/gm)].map(([, name]) => name).join(' ');
    expect(names).toBe(
      'PING_INLINE PING_MBULK SET GET INCR LPUSH RPUSH LPOP RPOP SADD HSET SPOP ZADD ZPOPMIN ' +
        'LPUSH LRANGE_100 LRANGE_300 LRANGE_500 LRANGE_600 MSET',
    );
    expect(await cluster.command('get', 'counter:__rand_int__')).toBe('300');
  },
);

test('after all of them, the replicas are equal', async () => {
  expect(await cluster.converged()).toHaveLength(3);
});

test('none of them would get a note on an unsupported command', () => {
  expect(unsupported()).toEqual([]);
});
