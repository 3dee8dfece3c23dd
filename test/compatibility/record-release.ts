/** Has an earlier commit store everything that it can, and packs the results. See `record.js`. */
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { Redis } from 'ioredis';
import { buildRelease } from './build-release.js';
import { type Phase, withClient, writeSampleKeys } from './sample-keys.js';
import { writeNewerSamples } from './sample-newer.js';
import { writeLargeCollections } from './sample-parts.js';
import { dumpKeys, writeKeysOfPoint, writeLaterKeys } from './sample-past.js';
import { writeIdentifiedSamples } from './sample-receipts.js';
import {
  COMMAND_FAULT,
  LONG_FAULT,
  LONG_FAULT_MATCHES,
  meetCommandFault,
  writeSampleStructures,
  writeVisitors,
} from './sample-structures.js';
import { pack, readJson } from './stored-folder.js';

const commit = process.argv[2];
if (commit === undefined) throw new Error('usage: node test/compatibility/record.js COMMIT');
const release = await buildRelease(commit);
/** It has no etcd, password, backup, torture, lasting faults or changes of members. */
const isFirst = !existsSync(join(release, 'commands/backup.ts'));
/** Collections, scripts, locks and shards came in the same release. */
const hasStructures = existsSync(join(release, 'commands/lock.ts'));
/** HyperLogLog, runs in the log and the standalone endpoint came with them. */
const hasCommandFaults = existsSync(join(release, 'commands/fault/command.ts'));
/** Files of accepted findings, journals in segments, `silence` and `--bind` came with them. */
const hasScenarios = existsSync(join(release, 'commands/play.ts'));
/** The harms and effects between two requests came with the lessons that have start states. */
const hasRaces = existsSync(join(release, 'examples/scenarios/04a-figure-7.txt'));
/** Exports, `forget-scripts` and the places of accepted findings came with them. */
const hasProjects = existsSync(join(release, 'commands/init.ts'));
/** Trust, reservations, `--no-sync` and half-done calls came with it. */
const hasPast = existsSync(join(release, 'commands/rewind.ts'));
/** Clock notes, the adaptive heartbeat and version 2 of trust came with them. */
const hasStages = ['data', 'in-place'].some((folder) =>
  existsSync(join(release, 'src/cluster/transfer', folder, 'stage-rewind.ts')),
);
/** Pinned history came with them, which the killed rewind of `recordStages` leaves behind. */
const hasParts = existsSync(join(release, 'src/server/etcd/parts'));
/** Geo keys, noted consumers and the present spelling of fractions came with them. */
const hasExpiringFields = existsSync(join(release, 'src/base/resp/catalog/field-expiry.ts'));
/** The even placement of shards and the workload `failover` came with them. */
const hasReceipts = existsSync(join(release, 'src/server/store/receipts'));
/** The workload `connections` came with it. */
const hasProxy = existsSync(join(release, 'src/cluster/local/members/proxy-node.ts'));
/** TLS, the rewind of one database, the sockets of etcd and the proxy of every engine came with them. */
const hasZones = existsSync(join(release, 'commands/fault/certificate.ts'));

/** By the name of the fixture, the flags of a cluster that has a proxy. */
const SETUPS = {
  zones: '--nodes 4 --shards 4 --zones a,b,c --zone-delay 1ms --endpoint',
  tls: '--tls --standalone',
  'tls-zones': '--engine paxos --tls --zones a,b,c --standalone',
  sockets: '--engine etcd --standalone',
};

/** The first step of a rewind begins its stage, and the second adds a part. */
const KILL_AFTER_FIRST_PART = `import { subscribe } from 'node:diagnostics_channel';
let steps = 0;
subscribe('conclave:step', () => ++steps === 2 && process.kill(process.pid, 'SIGKILL'));`;

const PROJECT_FILE = `{
  // The release allows comments, and a comma after the last item.
  "nodes": 1,
  "engine": "raft",
  "standalone": true,
  "bind": "127.0.0.1",
  "election-timeout": "3s",
  "heartbeat": 200,
  "max-memory": "64MB",
  "password-file": "password",
  "data": ["fixtures/keys.redis"],
}
`;

/** Its address and its variable need trust, and its password is generated. */
const TRUSTED_PROJECT_FILE = `{
  "nodes": 1,
  "bind": "0.0.0.0",
  "sync": false,
  "lease-reads": true,
  "env": { "QUEUE_PORT": "\${REDIS_PORT}" }
}
`;

/** Gives its counter a time to live in a second request, which `explore` finds. */
const EXPIRING_APPLICATION = `const { hostname, port } = new URL(process.env.REDIS_URL);
const socket = require('node:net').connect(port, hostname, () => socket.write('INCR visits\\r\\n'));
socket.once('data', (count) => {
  if (!count.includes(':1')) process.exit();
  socket.once('data', () => process.exit()).write('EXPIRE visits 60\\r\\n');
});`;

/** Sends its write again if the reply is lost, which `explore` finds. */
const RETRYING_APPLICATION = `const { hostname, port } = new URL(process.env.REDIS_URL);
(function send() {
  const socket = require('node:net').connect(port, hostname);
  socket.on('data', () => process.exit()).on('error', () => {}).on('close', send).write('INCR order:17\\r\\n');
})();`;

/** Has the flaw of `EXPIRING_APPLICATION`, with a client library that tells `explore` the place. */
const PLACED_APPLICATION = `const redis = new (require('ioredis'))(process.env.REDIS_URL);
(async function countVisit() {
  if ((await redis.incr('visits')) === 1) await redis.expire('visits', 60);
})().finally(() => process.exit());`;

/** An error of its second write leaves the first one in place, which `explore` lists as half done. */
const TRANSFERRING_APPLICATION = `exports.transfer = async function transfer(redis) {
  await redis.decrby('from', 30);
  await redis.incrby('to', 30);
};`;

const TRANSFERRING_TEST = `const { after, test } = require('node:test');
const redis = new (require('ioredis'))(process.env.REDIS_URL, { maxRetriesPerRequest: 0 }).on('error', () => {});
after(() => redis.disconnect());
test('moves money', async () => {
  await redis.flushdb();
  await require('./bank.cjs').transfer(redis);
});`;

async function run(home: string, line: string, build = release): Promise<string> {
  const options = {
    cwd: home,
    env: { CONCLAVE_HOME: home, CONCLAVE_CLUSTER: 'default', NODE_PATH: join(build, 'node_modules') },
  };
  return (await execa('node', [join(build, 'bin/run.js'), ...line.split(' ')], options)).stdout;
}

async function inHome(work: (home: string) => Promise<void>): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'conclave-release-'));
  try {
    await work(home);
  } finally {
    if (existsSync(join(home, 'clusters/default'))) await run(home, 'down');
    rmSync(home, { recursive: true });
  }
}

/** Runs the nodes with a low threshold, since the first release takes a snapshot only after 64 MiB of log. */
async function takeSnapshots(home: string): Promise<void> {
  await run(home, 'down');
  const folders = ['n1', 'n2', 'n3'].map((id) => join(home, 'clusters/default', id));
  const nodes = folders.map((folder) => {
    const file = join(folder, 'node.json');
    const configuration = readJson(file);
    configuration.limits.snapshotLogBytes = 1024;
    writeFileSync(file, JSON.stringify(configuration));
    return execa('node', [join(release, 'dist/node/main.js'), file], { reject: false });
  });
  const hasSnapshot = (folder: string): boolean =>
    readdirSync(join(folder, 'data/snapshots')).some((name) => name.endsWith('.snapshot'));
  await withClient(home, async (client) => {
    // It connects again until the node listens.
    client.on('error', () => undefined);
    while (!folders.every(hasSnapshot))
      await Promise.allSettled([client.set('deleted', 'x'.repeat(500)), sleep(50)]);
  });
  for (const node of nodes) node.kill();
  await Promise.all(nodes);
  await run(home, 'up');
}

async function writeSamples(home: string, phase: Phase, engine = 'raft'): Promise<void> {
  await writeSampleKeys(home, phase);
  if (hasStructures) await writeSampleStructures(home, phase);
  if (hasCommandFaults) await writeVisitors(home, phase);
  if (hasExpiringFields) await writeNewerSamples(home, phase, engine);
  if (!hasReceipts || engine !== 'raft') return;
  await writeIdentifiedSamples(home, phase, (line) => run(home, line));
}

async function fillJournal(home: string): Promise<void> {
  await run(home, LONG_FAULT);
  await withClient(home, (client) =>
    client.pipeline(Array.from({ length: LONG_FAULT_MATCHES }, () => ['llen', 'a'])).exec(),
  );
}

async function recordCluster(home: string, engine: string): Promise<void> {
  // Members of etcd store each other's ports, so only a single one can move to the ports of a test.
  const nodes = engine === 'etcd' ? 1 : 3;
  if (!isFirst) writeFileSync(join(home, 'password'), 'open sesame', { mode: 0o600 });
  await run(home, `up --engine ${engine} --nodes ${nodes}${isFirst ? '' : ' --password-file password'}`);
  await writeSamples(home, 'early', engine);
  if (nodes > 1) await takeSnapshots(home);
  if (nodes > 1 && !isFirst) {
    await run(home, 'node replace n2 --name spare');
    await run(home, 'fault delay 1ms --from n3');
  }
  await writeSamples(home, 'late', engine);
  if (hasParts && engine === 'etcd') await writeLargeCollections(home);
  if (!isFirst) await run(home, 'backup keys.backup');
  if (hasProjects && engine === 'raft') await run(home, 'export keys.redis.gz');
  if (hasCommandFaults && engine === 'raft') {
    await run(home, `up --standalone${hasScenarios ? ' --bind 127.0.0.1' : ''}`);
    await run(home, COMMAND_FAULT);
    await meetCommandFault(home);
    if (hasScenarios) await fillJournal(home);
    if (hasRaces) await run(home, 'fault command GETRANGE expire --times 1');
    if (hasProjects) await run(home, 'fault command EVALSHA forget-scripts --key forgetful --times 1');
  }
  if (nodes > 1) await run(home, 'node stop n3');
  await run(home, 'node kill all');
  if (hasZones && engine === 'raft') await run(home, 'node kill p1');
  pack(home, `${commit}-${engine}`);
  if (!isFirst) return;
  // The next release could not open this cluster, but changed its files at each attempt.
  const next = await buildRelease('7a08f8db');
  for (const line of ['up', 'up', 'down']) await run(home, line, next).catch(() => undefined);
  pack(home, `${commit}-${engine}-touched`);
}

/** Only 7c832f9b let the release before it open a cluster with parts. The files that it saved through that gateway have only the heads. */
async function recordHeads(home: string): Promise<void> {
  await run(home, 'up --engine etcd --nodes 1');
  await writeLargeCollections(home);
  for (const line of ['put greeting hello', 'down']) await run(home, line);
  await run(home, 'up', await buildRelease('db357d01'));
  for (const line of ['backup keys.backup', 'export keys.redis', 'down --wipe --yes']) await run(home, line);
  pack(home, `${commit}-heads`);
}

/** No node has every shard, and replicas have moved. */
async function recordShards(home: string): Promise<void> {
  await run(home, 'up --nodes 4 --shards 4 --endpoint');
  await writeSamples(home, 'early');
  await run(home, 'node replace n2 --name spare');
  await run(home, 'snapshot all');
  await writeSamples(home, 'late');
  await run(home, 'backup keys.backup');
  await run(home, 'node stop n3');
  await run(home, 'node kill all');
  if (hasZones) await run(home, 'node kill p1');
  pack(home, `${commit}-shards`);
}

/** The proxy has a snapshot and a log, and has forwarded a write. The endpoint has given it up once, and so has raised a generation. */
async function recordProxy(home: string, hasShards: boolean): Promise<void> {
  await run(home, `up --keep-connections ${hasShards ? '--endpoint --shards 4' : '--standalone'}`);
  await writeSamples(home, 'early');
  for (const line of ['snapshot all', 'snapshot p1']) await run(home, line);
  await writeSamples(home, 'late');
  const client = new Redis(JSON.parse(await run(home, 'env --json')).REDIS_URL, { retryStrategy: null });
  await client.multi().set('forwarded', 'once').del('forwarded').exec();
  await Promise.all([once(client, 'end'), run(home, 'node pause p1')]);
  for (const line of ['node kill all', 'node kill p1']) await run(home, line);
  pack(home, `${commit}-${hasShards ? 'sharded-' : ''}proxy`);
}

/** With TLS, a fault of the certificate is in force. Under Raft without shards, the log ends with the rewind of one database. */
async function recordSetup(home: string, name: string, flags: string): Promise<void> {
  await run(home, `up ${flags}`);
  await writeSampleKeys(home, 'early');
  if (!flags.includes('--engine')) await run(home, 'snapshot all');
  await writeSampleKeys(home, 'late');
  if (name === 'tls') {
    const { until } = JSON.parse(await run(home, 'revisions --json'));
    for (const line of ['put rewound away --db 3', `rewind ${until.revision} --db 3 --yes`])
      await run(home, line);
  }
  if (flags.includes('--tls')) await run(home, 'fault certificate expired');
  writeFileSync(join(home, 'status.json'), await run(home, 'status --json'));
  for (const line of ['node kill all', 'node kill p1']) await run(home, line);
  pack(home, `${commit}-${name}`);
}

/** The cluster rests after `dev`, and has a key that its file of data lacks. The folder's name is not valid for a cluster. */
async function recordProject(home: string): Promise<void> {
  const cwd = join(home, 'Café Shop');
  mkdirSync(join(cwd, 'fixtures'), { recursive: true });
  writeFileSync(join(cwd, 'conclave.config.json'), PROJECT_FILE);
  writeFileSync(join(cwd, 'password'), 'open sesame', { mode: 0o600 });
  writeFileSync(join(cwd, 'fixtures/keys.redis'), '# The first user.\nSET user:1 "Ada Lovelace"\n');
  const program = join(release, 'bin/run.js');
  await execa('node', [program, 'dev', '--', 'node', program, 'put', 'user:2', 'Grace'], {
    cwd,
    env: { CONCLAVE_HOME: home, CONCLAVE_CLUSTER: undefined },
  });
  pack(home, `${commit}-project`);
}

/** The project is trusted and has never been started, so the address that `env` has printed is only reserved. */
async function recordTrust(home: string): Promise<void> {
  const cwd = join(home, 'Café Shop');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'conclave.config.json'), TRUSTED_PROJECT_FILE);
  const options = { cwd, env: { CONCLAVE_HOME: home, CONCLAVE_CLUSTER: undefined } };
  await execa('node', [join(release, 'bin/run.js'), 'trust', '--yes'], options);
  const { stdout } = await execa('node', [join(release, 'bin/run.js'), 'env', '--json'], options);
  writeFileSync(join(home, 'env.json'), stdout);
  pack(home, `${commit}-trust`);
}

/** The cluster does not wait for syncs. The first changes of `greeting` are only in the files of the past. */
async function recordUnsynced(home: string): Promise<void> {
  await run(home, 'up --no-sync --lease-reads');
  await writeSamples(home, 'early');
  for (const line of ['snapshot all', 'put greeting first', 'put greeting second', 'snapshot all'])
    await run(home, line);
  await run(home, 'del greeting');
  await writeSamples(home, 'late');
  writeFileSync(join(home, 'revisions.json'), await run(home, 'revisions greeting --json'));
  await run(home, 'node kill all');
  pack(home, `${commit}-unsynced`);
}

/** The rewind is killed while a stream consists of placeholders, and before it has reached all other keys. */
async function recordRewind(home: string): Promise<void> {
  await run(home, 'up');
  await writeKeysOfPoint(home);
  const point = await dumpKeys(home);
  const { until } = JSON.parse(await run(home, 'revisions --json'));
  await writeLaterKeys(home);
  writeFileSync(join(home, 'keys.json'), JSON.stringify({ point, later: await dumpKeys(home) }));
  const rewind = execa('node', [join(release, 'bin/run.js'), 'rewind', String(until.revision), '--yes'], {
    env: { CONCLAVE_HOME: home, CONCLAVE_CLUSTER: 'default' },
    reject: false,
  });
  await withClient(home, async (client) => {
    while (rewind.nodeChildProcess.exitCode === null && (await client.xlen('jobs')) < 2) await sleep(1);
    rewind.kill('SIGKILL');
    await rewind;
    const [first] = await client.xrange('jobs', '-', '+', 'COUNT', 1);
    if (first?.[1][0] !== '') throw new Error('The rewind was not killed half way. Record it again.');
  });
  await run(home, 'node kill all');
  pack(home, `${commit}-rewind`);
}

/** The log has a whole rewind, and the stage of a killed one. The leader's clock was ahead for the last write. */
async function recordStages(home: string): Promise<void> {
  await run(home, 'up --adaptive-heartbeat --election-timeout 3s');
  await writeKeysOfPoint(home);
  const point = await dumpKeys(home);
  const { until } = JSON.parse(await run(home, 'revisions --json'));
  await writeLaterKeys(home);
  const later = await dumpKeys(home);
  const { undo } = JSON.parse(await run(home, `rewind ${until.revision} --yes --json`));
  const preload = `--import=data:text/javascript,${encodeURIComponent(KILL_AFTER_FIRST_PART)}`;
  const { signal } = await execa(
    'node',
    [preload, join(release, 'bin/run.js'), ...undo.split(' ').slice(1), '--yes'],
    { env: { CONCLAVE_HOME: home }, reject: false },
  );
  if (signal !== 'SIGKILL') throw new Error('The second rewind was not killed.');
  for (const line of ['snapshot n1', 'fault clock leader +10s', 'put kept before', 'fault heal'])
    await run(home, line);
  const { revisions } = JSON.parse(await run(home, 'revisions kept --json'));
  writeFileSync(join(home, 'keys.json'), JSON.stringify({ point, later, undo, revisions }));
  await run(home, 'node kill all');
  pack(home, `${commit}-stages`);
}

async function recordFiles(home: string): Promise<void> {
  await run(home, 'config set nodes 5');
  await run(home, 'config set engine paxos');
  writeFileSync(join(home, 'ring.json'), await run(home, 'ring show --nodes a,b,c:2 --json'));
  const bugs: readonly { name: string; seed?: number }[] = JSON.parse(await run(home, 'sim bugs --json'));
  // Releases before 0.4.0 do not list their seeds.
  const shrink = (bug: string, formerSeed: number, file: string): Promise<string> => {
    const seed = bugs.find(({ name }) => name === bug)?.seed ?? formerSeed;
    return run(home, `sim shrink ${seed} --bug ${bug} --output ${file}`);
  };
  await shrink('acknowledge-before-fsync', 1, 'raft-plan.json');
  await shrink('promise-not-persisted', 1, 'paxos-plan.json');
  if (hasStructures)
    await run(home, 'sim shrink 1 --shards 4 --bug acknowledge-before-fsync --output shards-plan.json');
  if (hasCommandFaults) await shrink('cut-off-node-keeps-caches', 7, 'cache-plan.json');
  if (hasExpiringFields)
    await run(
      home,
      'sim shrink 1 --workload expiry --bug acknowledge-before-fsync --output expiry-plan.json',
    );
  if (hasReceipts) await shrink('forward-again-unseen', 18, 'failover-plan.json');
  if (hasProxy)
    await run(
      home,
      'sim shrink 1 --workload connections --bug acknowledge-before-fsync --output connections-plan.json',
    );
  if (hasZones)
    await run(home, 'sim shrink 1 --zones a,b,c --bug acknowledge-before-fsync --output zones-plan.json');
  if (!isFirst) {
    await run(
      home,
      'torture --engine raft --nodes 3 --time 5s --rate 20 --faults kill --seed 1 --output runs',
    );
    rmSync(join(home, 'runs/latest'));
  }
  if (hasScenarios) {
    for (const folder of ['examples/scenarios', 'test/verify/sim/scenario/bugs'])
      cpSync(join(release, folder), join(home, 'scenarios'), { recursive: true });
    writeFileSync(join(home, 'application.cjs'), RETRYING_APPLICATION);
    await run(home, 'explore --effects lose-reply --accept Harmless. -- node application.cjs');
    if (hasRaces) {
      writeFileSync(join(home, 'limiter.cjs'), EXPIRING_APPLICATION);
      await run(home, 'explore --effects cut-off --accepted limiter.json --accept Rare. -- node limiter.cjs');
    }
    if (hasProjects) {
      writeFileSync(join(home, 'visits.cjs'), PLACED_APPLICATION);
      await run(home, 'explore --effects cut-off --accepted visits.json --accept Rare. -- node visits.cjs');
    }
    if (hasPast) {
      writeFileSync(join(home, 'bank.cjs'), TRANSFERRING_APPLICATION);
      writeFileSync(join(home, 'bank.test.cjs'), TRANSFERRING_TEST);
      await run(
        home,
        'explore --engine raft --nodes 1 --effects lose-request --accepted bank.json --accept Audited. -- node bank.test.cjs',
      );
    }
    rmSync(join(home, 'explorations'), { recursive: true, force: true });
  }
  pack(home, `${commit}-files`);
}

await inHome(recordFiles);
for (const engine of isFirst ? ['raft', 'paxos'] : ['raft', 'paxos', 'etcd']) {
  await inHome((home) => recordCluster(home, engine));
}
if (hasStructures) await inHome(recordShards);
if (hasProxy) for (const hasShards of [false, true]) await inHome((home) => recordProxy(home, hasShards));
if (hasZones)
  for (const [name, flags] of Object.entries(SETUPS)) await inHome((home) => recordSetup(home, name, flags));
if (commit === '7c832f9b') await inHome(recordHeads);
if (hasProjects) await inHome(recordProject);
if (hasPast)
  for (const record of [recordTrust, recordUnsynced, hasStages ? recordStages : recordRewind])
    await inHome(record);
