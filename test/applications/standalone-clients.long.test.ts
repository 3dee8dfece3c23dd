/** Clients of a single Redis work at a standalone endpoint with their default settings, also while leaders are killed. */
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../process/cluster.js';
import { IS_CAMPAIGN } from '../seed.js';
import { CURRENT_PYTHON, NPM_INSTALL, PROGRAMS, startRounds } from './programs.js';

const PYTHON = CURRENT_PYTHON.interpreter;
const FROM_NPM = { needs: NPM_INSTALL, isInstalled: PROGRAMS.bullmq.isInstalled };
const succeeds = (program: string, ...words: string[]) => spawnSync(program, words).status === 0;

let cluster: Cluster;
let unsupported: () => string[];
beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 3, timing: 'default', flags: ['--standalone'] });
  unsupported = cluster.followUnsupported();
});
afterAll(() => cluster.close());

test.for([
  { ...FROM_NPM, file: 'node-redis-cache.js', failovers: 2, report: { hits: 1 } },
  { ...FROM_NPM, file: 'valkey-glide.js', failovers: IS_CAMPAIGN ? 10 : 3, report: { role: 'master' } },
  {
    needs: CURRENT_PYTHON.needs,
    isInstalled: PYTHON !== undefined,
    file: 'redis_py.py',
    failovers: 1,
    report: { clusterEnabled: 0, visitors: 2, masters: 1 },
  },
  {
    needs: 'php-cli, php-redis',
    isInstalled: succeeds('php', '--ri', 'redis'),
    file: 'php_redis.php',
    failovers: 1,
    report: { sorted: ['2', '3', '10'], deleted: 2 },
  },
  {
    needs: 'ruby-redis',
    isInstalled: succeeds('ruby', '-e', 'require "redis"'),
    file: 'ruby_redis.rb',
    failovers: 1,
    report: { mode: 'standalone', keys: ['ruby:a', 'ruby:b'] },
  },
])(
  '$file works through failovers (needs $needs)',
  { timeout: 180_000 },
  async ({ isInstalled, file, failovers, report }, { skip }) => {
    skip(!isInstalled);
    await cluster.command('up');
    await cluster.healthy();
    const { REDIS_URL } = JSON.parse(await cluster.command('env', '--json'));
    const follower = cluster.member(cluster.others((await cluster.leader()).id)[0]!);
    const variables = { REDIS_URL, NODE_URL: `redis://127.0.0.1:${follower.clientPort}` };
    const client = startRounds(`standalone/${file}`, variables, file.endsWith('.py') ? PYTHON : undefined);

    await client.completeRound();
    for (let failover = 1; failover <= failovers; failover += 1) {
      const { id } = await cluster.leader();
      await cluster.signal(id, 'SIGKILL');
      await client.completeRound();
      if (failover < failovers) await cluster.revive(id);
    }
    expect(await client.report()).toEqual(report);
  },
);

test('none of them would get a note on an unsupported command', () => {
  expect(unsupported()).toEqual([]);
});
