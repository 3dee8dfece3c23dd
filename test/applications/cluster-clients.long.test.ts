/** Clients of Redis Cluster work on shards, and stay connected through a failover, a new node, a migration and the loss of a zone. */
import { expect, onTestFinished, test } from 'vitest';
import { connectSocket } from '../../src/base/system/secure-link.js';
import { schemeOf } from '../../src/cluster/api/tls.js';
import { shardOfKey } from '../../src/contracts/shards/slots.js';
import { senderTo } from '../cluster/transfer/redis/redis-servers.js';
import { Cluster, hasProgram } from '../process/cluster.js';
import { IS_CAMPAIGN } from '../seed.js';
import { CURRENT_PYTHON, NPM_INSTALL, PROGRAMS, runToEnd, startRounds } from './programs.js';

const SHARDS = 8;
const PATIENCE = { timeout: 60_000, interval: 50 };
const HAS_CLIENTS =
  PROGRAMS.bullmq.isInstalled && CURRENT_PYTHON.interpreter !== undefined && hasProgram('redis-cli');
const NEEDS = `${NPM_INSTALL}, ${CURRENT_PYTHON.needs}, redis-tools`;

const keysOf = (prefix: string): string[] => Array.from({ length: 24 }, (_, at) => `${prefix}:${at}`).sort();
const NAMES = Array.from({ length: 1000 }, (_, at) => `tag${at}`);
const tagOf = (shard: number, shards: number) => NAMES.find((name) => shardOfKey(name, shards) === shard);
const TAGS = [0, 1].map((shard) => tagOf(shard, SHARDS));
/** The libraries whose programs report the acknowledged writes that are lost. */
const LIBRARIES = ['ioredis', 'node-redis', 'redis-py'];
const ZONES = ['a', 'b', 'c'];

type Client = ReturnType<typeof startRounds>;

const startLibraries = (variables: NodeJS.ProcessEnv): Client[] => [
  startRounds('cluster/ioredis.js', variables),
  startRounds('cluster/node-redis.js', variables),
  startRounds('cluster/redis_py.py', variables, CURRENT_PYTHON.interpreter),
];

async function shardsOf(
  cluster: Cluster,
): Promise<{ isSettled: boolean; leader: string; planned: string[] }[]> {
  return JSON.parse(await cluster.command('status', '--json')).shards;
}

async function awaitPlannedLeaders(cluster: Cluster): Promise<void> {
  const areInPlace = async () =>
    (await shardsOf(cluster)).every(({ isSettled, leader, planned }) => isSettled && leader === planned[0]);
  await expect.poll(areInPlace, PATIENCE).toBe(true);
}

/** Migrates shard 0, in which `tag` is. `clients` are those of `LIBRARIES`. */
async function migrateUnder(
  cluster: Cluster,
  clients: readonly Client[],
  tag: string | undefined,
): Promise<void> {
  // This one does not end before the test does, and each new key gets ASK.
  const [, target = ''] =
    /--to (\w+)/.exec(await cluster.command('fault', 'migrate', '1h', '--shard', '0')) ?? [];
  let monitored = '';
  const { clientPort: port, host } = cluster.member(target);
  const monitor = connectSocket({ host, port, tls: cluster.backend.linkTls }).on('data', (chunk) => {
    monitored += chunk;
  });
  onTestFinished(() => void monitor.destroy());
  monitor.write('MONITOR\r\n');
  // The target runs such a write only after ASKING.
  for (const name of LIBRARIES)
    await expect.poll(() => monitored, PATIENCE).toContain(`"ledger:${name}:{${tag}}:`);
  monitor.destroy();
  await Promise.all(clients.map((client) => client.completeRound()));
  await cluster.command('fault', 'migrate', '2s', '--shard', '0', '--to', target);
  await expect.poll(async () => (await shardsOf(cluster))[0]?.leader, PATIENCE).toBe(target);
}

async function expectedReports(cluster: Cluster): Promise<object[]> {
  const masters = new Set((await shardsOf(cluster)).map(({ leader }) => leader)).size;
  return LIBRARIES.map((name) => ({ masters, keys: keysOf(name), lost: [] }));
}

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
  `cluster clients work on nodes that $mode (needs ${NEEDS})`,
  async ({ flags }) => {
    // An election that a busy machine causes would move a shard in the middle of a scan.
    const timing = ['--election-timeout', '1500'];
    const cluster = await Cluster.up({ nodes: 3, flags: ['--shards', String(SHARDS), ...timing, ...flags] });
    // The first leader of a shard may be another replica, which soon hands over.
    await awaitPlannedLeaders(cluster);
    const victim = (await shardsOf(cluster))[0]!.leader;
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
    const clients = [...startLibraries(variables), startRounds('cluster/bullmq.js', variables)];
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
    await awaitPlannedLeaders(cluster);
    await allWork('with a new node');
    if (flags.length > 0) {
      await migrateUnder(cluster, clients.slice(0, LIBRARIES.length), TAGS[0]);
      await allWork('after the migration');
    }

    expect(await Promise.all(clients.map((client) => client.report()))).toEqual([
      ...(await expectedReports(cluster)),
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

test.skipIf(!HAS_CLIENTS)(
  `cluster clients lose no write when any one zone is lost (needs ${NEEDS})`,
  async () => {
    const shards = 16;
    const flags = [
      '--shards',
      String(shards),
      '--redirects',
      '--zones',
      ZONES.join(),
      '--election-timeout',
      '1500',
    ];
    const cluster = await Cluster.up({ nodes: 6, flags });
    await awaitPlannedLeaders(cluster);
    const tags = Array.from({ length: shards }, (_, shard) => tagOf(shard, shards));
    const variables = {
      REDIS_URL: `redis://127.0.0.1:${cluster.member('n1').clientPort}`,
      HASH_TAGS: JSON.stringify(tags),
    };
    const clients = startLibraries(variables);
    const allWork = () => Promise.all(clients.map((client) => client.completeRound()));

    await allWork();
    for (const zone of ZONES) {
      await cluster.command('node', 'kill', `zone:${zone}`);
      await allWork();
      await cluster.command('node', 'start', `zone:${zone}`);
    }
    await awaitPlannedLeaders(cluster);
    await allWork();
    expect(await Promise.all(clients.map((client) => client.report()))).toEqual(
      await expectedReports(cluster),
    );
  },
  300_000,
);

test.skipIf(!PROGRAMS.bullmq.isInstalled)(
  `GLIDE with AZAffinity reads in its own zone (needs ${NPM_INSTALL})`,
  async () => {
    const flags = ['--shards', '2', '--redirects', '--zones', ZONES.join(), '--election-timeout', '1500'];
    const cluster = await Cluster.up({ nodes: 6, flags });
    await awaitPlannedLeaders(cluster);
    const infoOf = async (id: string) =>
      String(await senderTo(cluster.member(id).clientPort)(['INFO', 'all']));
    const zoneOf = (info: string) => /availability_zone:(\w+)/.exec(info)?.[1];
    // GLIDE prefers replicas to masters, so its zone must have a replica of each shard.
    const masters = await Promise.all((await shardsOf(cluster)).map(({ leader }) => infoOf(leader)));
    const zone = ZONES.find((each) => !masters.map(zoneOf).includes(each));
    const variables = { REDIS_URL: `redis://127.0.0.1:${cluster.member('n1').clientPort}`, ZONE: zone };
    const { code, stderr } = await runToEnd(process.execPath, ['cluster/valkey-glide.js'], variables);
    expect(code, stderr).toBe(0);
    const readers = (await Promise.all(cluster.ids.map(infoOf))).filter((info) =>
      info.includes('cmdstat_get:'),
    );
    expect(readers.map(zoneOf)).toEqual([zone, zone]);
  },
  240_000,
);
