/** Clients of Redis Cluster work on shards, and stay connected through a failover and a new node. */
import { expect, test } from 'vitest';
import { schemeOf } from '../../src/cluster/api/tls.js';
import { shardOfKey } from '../../src/contracts/shards/slots.js';
import { Cluster, hasProgram } from '../process/cluster.js';
import { IS_CAMPAIGN } from '../seed.js';
import { NPM_INSTALL, PROGRAMS, runToEnd, startRounds } from './programs.js';

const SHARDS = 8;
const PATIENCE = { timeout: 60_000, interval: 50 };
const HAS_CLIENTS = PROGRAMS.bullmq.isInstalled && PROGRAMS.RQ.isInstalled && hasProgram('redis-cli');

const keysOf = (prefix: string): string[] => Array.from({ length: 24 }, (_, at) => `${prefix}:${at}`).sort();
const NAMES = Array.from({ length: 1000 }, (_, at) => `tag${at}`);
const TAGS = [0, 1].map((shard) => NAMES.find((name) => shardOfKey(name, SHARDS) === shard));

test.skipIf(!HAS_CLIENTS).each([
  // A client of Redis Cluster finds the right node by itself, and only a redirection shows if it does not.
  ...(IS_CAMPAIGN
    ? [
        { mode: 'forward', flags: [] },
        { mode: 'redirect', flags: ['--redirects'] },
      ]
    : []),
  // Each redirection and each new node must be an address that the certificate names.
  { mode: 'redirect, with TLS', flags: ['--redirects', '--tls'] },
])(
  `cluster clients work on nodes that $mode (needs ${NPM_INSTALL}, python3-rq, redis-tools)`,
  async ({ flags }) => {
    // An election that a busy machine causes would move a shard in the middle of a scan.
    const timing = ['--election-timeout', '1500'];
    const cluster = await Cluster.up({ nodes: 3, flags: ['--shards', String(SHARDS), ...timing, ...flags] });
    const shards = async () => JSON.parse(await cluster.command('status', '--json')).shards;
    const isInPlace = ({
      isSettled,
      leader,
      planned,
    }: {
      isSettled: boolean;
      leader: string;
      planned: string[];
    }) => isSettled && leader === planned[0];
    const awaitPlannedLeaders = async (): Promise<void> => {
      await expect.poll(async () => (await shards()).every(isInPlace), PATIENCE).toBe(true);
    };
    // The first leader of a shard may be another replica, which soon hands over.
    await awaitPlannedLeaders();
    const victim = (await shards())[0].leader;
    const { clientPort } = cluster.member(cluster.others(victim)[0]!);
    const caFile = cluster.backend.tls?.caFile;
    const secure = caFile ? ['--tls', '--cacert', caFile] : [];
    const cli = async (...words: string[]) =>
      (await runToEnd('redis-cli', [...secure, '-p', String(clientPort), ...words])).stdout;
    const variables = {
      REDIS_URL: `${schemeOf(caFile)}://127.0.0.1:${clientPort}`,
      REDIS_CA_FILE: caFile,
      NODE_EXTRA_CA_CERTS: caFile,
      HASH_TAGS: JSON.stringify(TAGS),
    };
    const unsupported = cluster.followUnsupported();
    const clients = ['ioredis.js', 'node-redis.js', 'redis_py.py', 'bullmq.js'].map((file) =>
      startRounds(`cluster/${file}`, variables),
    );
    const allWork = async (value: string): Promise<void> => {
      await Promise.all(clients.map((client) => client.completeRound()));
      await expect.poll(() => cli('-c', 'set', TAGS[0]!, value), PATIENCE).toBe('OK\n');
      expect(await cli('-c', 'get', TAGS[0]!)).toBe(`${value}\n`);
    };

    await allWork('first');
    expect(await cli('get', TAGS[0]!)).toMatch(flags.length === 0 ? /^first/ : /^MOVED/);
    await cluster.signal(victim, 'SIGKILL');
    await allWork('after the failover');
    await cluster.start(victim);
    await cluster.command('node', 'add');
    await awaitPlannedLeaders();
    await allWork('with a new node');

    const masters = new Set((await shards()).map(({ leader }: { leader: string }) => leader)).size;
    expect(await Promise.all(clients.map((client) => client.report()))).toEqual([
      ...['ioredis', 'node-redis', 'redis-py'].map((name) => ({ masters, keys: keysOf(name) })),
      { states: ['completed'] },
    ]);
    expect(unsupported()).toEqual([]);
    expect(await cli('--cluster', 'check', `127.0.0.1:${clientPort}`)).toContain('All 16384 slots covered');
  },
  240_000,
);

test.skipIf(!PROGRAMS.bullmq.isInstalled)(
  `the scan of Valkey GLIDE finds all keys when it reads from replicas (needs ${NPM_INSTALL})`,
  async () => {
    const cluster = await Cluster.up({ nodes: 4, flags: ['--shards', '2', '--redirects'] });
    const { stderr, stdout } = await runToEnd('node', ['cluster/valkey-glide-scan.js'], {
      REDIS_URL: `redis://127.0.0.1:${cluster.member('n1').clientPort}`,
    });
    expect(stdout, stderr).toBe('{"found":30}');
  },
);
