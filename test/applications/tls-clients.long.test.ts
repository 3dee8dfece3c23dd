/** Clients verify the certificate, and work once they trust its authority. `cluster-clients.long.test.ts` has those of Redis Cluster. */
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connect } from '../../src/cluster/library/index.js';
import { Cluster, hasProgram } from '../process/cluster.js';
import { NPM_INSTALL, PROGRAMS, runToEnd } from './programs.js';

const PYTHON =
  'import os, redis; print(redis.from_url(os.environ["REDIS_URL"], ssl_ca_certs=os.getenv("REDIS_CA_FILE")).ping())';
const RUBY = 'require "redis"; puts Redis.new(ssl_params: { ca_file: ENV["REDIS_CA_FILE"] }).ping';
const UNKNOWN_AUTHORITY = 'UNABLE_TO_VERIFY_LEAF_SIGNATURE';
/** All that ioredis says, also on hosted services. */
const NO_SLOTS = 'Failed to refresh slots cache.';

let cluster: Cluster;
let REDIS_URL: string;
let REDIS_CA_FILE: string;
beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 1, flags: ['--no-tls-ip-addresses'] });
  ({ REDIS_CA_FILE, REDIS_URL } = JSON.parse(await cluster.command('env', '--json')));
});
afterAll(() => cluster.close());

test.skipIf(!PROGRAMS.bullmq.isInstalled)(
  `without IP addresses in the certificate, only a cluster client fails (needs ${NPM_INSTALL})`,
  async () => {
    const outcomes = async (variables: NodeJS.ProcessEnv) =>
      JSON.parse((await runToEnd('node', ['tls-clients.js'], { REDIS_URL, ...variables })).stdout);
    expect(await outcomes({})).toEqual([UNKNOWN_AUTHORITY, UNKNOWN_AUTHORITY, NO_SLOTS]);
    const trusting = await outcomes({ NODE_EXTRA_CA_CERTS: REDIS_CA_FILE });
    expect(trusting).toEqual(['PONG', 'PONG', NO_SLOTS]);
  },
);

test('the library says what to do about an address whose certificate it does not trust', async () => {
  await expect(connect(REDIS_URL)).rejects.toMatchObject({
    code: 'UNREACHABLE',
    hint: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
  });
});

test.for([
  {
    needs: 'redis-tools',
    isInstalled: hasProgram('redis-cli'),
    words: [
      'sh',
      '-c',
      'redis-cli -u "$REDIS_URL" $(test -z "$REDIS_CA_FILE" || echo --cacert "$REDIS_CA_FILE") ping',
    ],
    answer: 'PONG\n',
  },
  {
    needs: 'python3-rq',
    isInstalled: PROGRAMS.RQ.isInstalled,
    words: ['/usr/bin/python3', '-c', PYTHON],
    answer: 'True\n',
  },
  {
    needs: 'ruby-redis',
    isInstalled: spawnSync('ruby', ['-e', 'require "redis"']).status === 0,
    words: ['ruby', '-e', RUBY],
    answer: 'PONG\n',
  },
])(
  'a client works only if it is given the authority (needs $needs)',
  async ({ answer, isInstalled, words: [program, ...words] }, { skip }) => {
    skip(!isInstalled);
    expect((await runToEnd(program!, words, { REDIS_URL })).stderr).toContain('certificate verify failed');
    expect(await runToEnd(program!, words, { REDIS_URL, REDIS_CA_FILE })).toMatchObject({
      code: 0,
      stdout: answer,
    });
  },
);
