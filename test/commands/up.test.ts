/** Every flag of `up`, on a computer in memory. */

import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ENDPOINT } from '../../src/cluster/local/registry/endpoint-file.js';
import { certify, saveCertified } from '../certificates.js';
import { dies, hangs, isDeaf, once } from '../cluster/local/memory/behaviours.js';
import { Desk, deskAfter, plainDeskAfter } from '../cluster/local/memory/desk.js';
import { temporaryFolder } from '../temporary-folder.js';
import { testFlagCoverage } from './flag-coverage.js';
import { testOperationFlags } from './operation-flags.js';

testFlagCoverage(['up']);
testOperationFlags('up');

function fileWith(text: string): string {
  const file = join(temporaryFolder(), 'file');
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}

test('up creates a cluster, leaves it alone, completes it, and restarts it with its data', async () => {
  const desk = new Desk();
  expect(await desk.output('up')).toMatch(
    /^Cluster "default" is up: 3 new nodes\.\n\n.*leader n1 +term 1 .* {3}quorum\n/,
  );
  const [first, pids] = [desk.record(), desk.pids()];
  expect(first).toMatchObject({ engine: 'raft', formed: true, ephemeral: false, portsFixed: false });
  await desk.ask('n1', 'SET', 'a', 'kept');
  expect(await desk.output('up')).toContain('Cluster "default" is already running.');
  expect(desk.pids()).toEqual(pids);
  desk.node('n3').signal('SIGKILL');
  expect(await desk.output('up')).toContain('Started n3; the rest');
  expect(await desk.output('down', 'up')).toContain('is up again, with its data');
  expect(desk.record()).toEqual({ ...first, runs: { n1: 2, n2: 2, n3: 3 } });
  expect(await desk.ask('n3', 'GET', 'a')).toBe('kept');
});

test.for([1, 2, 5])('up --nodes %i starts that many, which take a write', async (count) => {
  const desk = new Desk();
  expect((await desk.json(`up --nodes ${count}`)).nodes).toHaveLength(count);
  expect(desk.running()).toHaveLength(count);
  await desk.ask('n1', 'SET', 'a', '1');
});

test.for([
  ['--engine paxos', { engine: 'paxos' }],
  ['--shards 2', { sharding: { shards: 2, replicas: 3, redirects: false } }],
  ['--shards 2 --replicas 1 --redirects', { sharding: { shards: 2, replicas: 1, redirects: true } }],
  ['--ephemeral', { ephemeral: true }],
  ['--base-port 4000', { members: [{ clientPort: 4000, peerPort: 4100 }] }],
] as const)('up %s shapes a new cluster, and is refused for an existing one', async ([flags, expected]) => {
  const desk = await deskAfter(`up --nodes 1 ${flags}`, 'up --nodes 1 -c plain', 'down -c plain');
  expect(desk.record()).toMatchObject(expected);
  expect(desk.node('n1').configuration).toMatchObject(expected);
  await desk.fails(`up ${flags} -c plain`, 'CLUSTER_DIFFERS', 2);
  expect(desk.running('plain')).toEqual([]);
});

test.for([
  ['--heartbeat 20', { heartbeatMs: 20, electionTimeoutMs: 120 }],
  ['--election-timeout 80', { heartbeatMs: 40, electionTimeoutMs: 80 }],
  ['--tempo slow', { heartbeatMs: 1000, electionTimeoutMs: 5000, messageDelayMs: 500 }],
  ['--max-memory 2mb', { dataBytesMax: 2 * 2 ** 20 }],
  ['--notify-keyspace-events Ex', { keyspaceEvents: 'Ex' }],
  ['--no-sync', { sync: false }],
  ['--no-lease-reads', { leaseReads: false }],
  ['--no-adaptive-heartbeat', { adaptiveHeartbeat: false }],
  ['--no-keep-past', { keepsPast: false }],
] as const)(
  'up %s applies to a new or stopped cluster, but not to a running one',
  async ([flags, expected]) => {
    const desk = await deskAfter('up --nodes 1');
    await desk.fails(`up ${flags}`, 'CLUSTER_DIFFERS', 2);
    await desk.output('down', `up ${flags}`, `up --nodes 1 ${flags} -c new`);
    for (const cluster of ['default', 'new']) {
      expect(desk.record(cluster)).toMatchObject(expected);
      expect(desk.node('n1', cluster).configuration).toMatchObject(expected);
    }
  },
);

test('up turns on read leases and the adaptive heartbeat with --lease-reads and --adaptive-heartbeat, also in slow motion', async () => {
  const desk = await deskAfter('up --nodes 1 --tempo slow');
  expect(await desk.output('status')).toContain('mode no lease reads, no adaptive heartbeat');
  await desk.output('down', 'up --lease-reads --adaptive-heartbeat');
  expect(desk.node('n1').configuration).toMatchObject({ leaseReads: true, adaptiveHeartbeat: true });
});

test('up does not resize a cluster, and names the command that does', async () => {
  const desk = await deskAfter('up --nodes 2', 'up --nodes 2');
  expect((await desk.fails('up --nodes 5', 'CLUSTER_DIFFERS', 2)).hint).toMatch(/node add 3$/);
  expect((await desk.fails('up --nodes 1', 'CLUSTER_DIFFERS', 2)).hint).toMatch(/node remove n2$/);
});

test.each(['', ' --json'])('up%s says once that a setting has no effect on the engine', async (flag) => {
  const desk = new Desk();
  expect((await desk.type(`up --nodes 1 --engine paxos --lease-reads${flag}`)).stderr).toContain(
    'has no effect',
  );
  expect((await desk.type('up --lease-reads')).stderr).toBe('');
});

test.for([
  ['', true],
  [' --nodes 1', true],
  [' --engine paxos', true],
  [' --tempo slow', true],
  [' --base-port 9000', true],
  [' --shards 4', undefined],
] as const)(
  'after up%s, REDIS_URL names an endpoint that keeps its connections',
  async ([flags, standalone]) => {
    const desk = await plainDeskAfter();
    const { endpoint } = await desk.json(`up${flags}`);
    expect([endpoint?.reachable, endpoint?.standalone, endpoint?.proxy?.process]).toEqual([
      true,
      standalone,
      'running',
    ]);
    expect(await desk.json('env')).toMatchObject({ REDIS_URL: `redis://127.0.0.1:${endpoint?.port}` });
  },
);

test('a cluster remembers --no-endpoint and --no-standalone, also when its record is lost', async () => {
  const desk = await plainDeskAfter('up --nodes 1 --no-endpoint', 'down', 'up');
  expect(desk.running()).toEqual(['n1']);
  desk.files.remove(desk.home.recordFile('default'));
  await desk.findings('doctor --fix');
  expect((await desk.json('up')).endpoint).toBeUndefined();
  await desk.output('up --standalone', 'up --no-standalone', 'down');
  const { endpoint } = await desk.json('up');
  expect([endpoint?.reachable, endpoint?.standalone]).toEqual([true, undefined]);
  await desk.output('up --no-endpoint', 'down', 'up');
  expect(desk.running()).toEqual(['n1']);
});

test('up --no-wait does not wait for the proxy, and says how to get it', async () => {
  const desk = await plainDeskAfter();
  const { stderr, tookMs } = await desk.type('up --no-wait --tempo slow');
  expect(tookMs).toBeLessThan(desk.record().electionTimeoutMs);
  expect(stderr).toContain('keeps its connections only after: conclave up\n');
  expect(desk.running()).toEqual([ENDPOINT, 'n1', 'n2', 'n3']);
  expect(await desk.output('up')).toContain('now has a proxy');
});

test('up --endpoint, --port and --standalone change the endpoint until --no-endpoint', async () => {
  const desk = await deskAfter('up --nodes 1');
  expect(await desk.output('up --endpoint')).toContain('was started.');
  expect(desk.running()).toEqual([ENDPOINT, 'n1', 'p1']);
  expect(await desk.output('up --port 4000')).toMatch(/was restarted.*endpoint 127.0.0.1:4000 +running/s);
  await desk.output('up --standalone', 'down');
  expect((await desk.json('up')).endpoint).toMatchObject({ port: 4000, standalone: true, reachable: true });
  expect(await desk.output('up --no-standalone')).not.toContain('standalone');
  expect(await desk.output('up --no-endpoint')).toContain('was removed.');
  expect(desk.running()).toEqual(['n1']);
});

test('up --bind opens the endpoint only with a password', async () => {
  const desk = new Desk();
  expect(await desk.type('up --bind 0.0.0.0')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('password'),
  });
  expect(desk.clusters.names()).toEqual([]);
  expect(await desk.output(`up --nodes 1 --bind 0.0.0.0 --password-file ${fileWith('secret')}`)).toContain(
    'bound to 0.0.0.0',
  );
});

test('up --password-file sets the password, and replaces only that of a stopped cluster', async () => {
  const [first, second] = [
    `up --nodes 1 --password-file ${fileWith('first\n')}`,
    `up --password-file ${fileWith('second')}`,
  ];
  const desk = await deskAfter(first);
  expect(desk.node('n1').configuration.password).toBe('first');
  await desk.ask('n1', 'SET', 'a', 'kept');
  expect((await desk.fails(second, 'CLUSTER_DIFFERS', 2)).hint).toContain('conclave down');
  expect(await desk.output(first)).toMatch(/already running.* password\n.*--askpass/s);
  await desk.output('down', second, 'down', 'up');
  expect(desk.node('n1').configuration.password).toBe('second');
  expect(await desk.ask('n1', 'GET', 'a')).toBe('kept');
});

test('up refuses an empty password file, and warns of one that others can read', async () => {
  const [desk, file] = [new Desk(), fileWith('secret')];
  await desk.fails(`up --password-file ${fileWith('')}`, 'BAD_PASSWORD_FILE', 2);
  expect(desk.pids()).toEqual([]);
  expect(await desk.type(`up --nodes 1 --password-file ${file}`)).toMatchObject({ code: 0, stderr: '' });
  chmodSync(file, 0o644);
  expect(await desk.type(`up --password-file ${file}`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`Run: chmod 600 ${file}`),
  });
});

test('up takes only the settings of a new cluster from the environment', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('CONCLAVE_NODES', '1').stubEnv('CONCLAVE_PASSWORD_FILE', fileWith('secret'));
  const desk = await deskAfter('up');
  vi.stubEnv('CONCLAVE_NODES', '2').stubEnv('CONCLAVE_PASSWORD_FILE', '/nowhere');
  await desk.output('up');
  expect(desk.record()).toMatchObject({ password: 'secret', members: [{ id: 'n1' }] });
  expect((await desk.fails('up -c new', 'BAD_PASSWORD_FILE', 2)).message).toContain(
    '/nowhere cannot be read',
  );
});

test('up --dry-run lists the steps, such as the load of --data, and changes nothing', async () => {
  const desk = new Desk();
  expect(await desk.output('up --dry-run --nodes 2 --data /a.redis --data /b.redis')).toBe(
    '1. Create the raft cluster "default" with 2 nodes.\n2. Start n1, n2.\n3. Load /a.redis and /b.redis.\nNothing was changed.\n',
  );
  expect(desk.clusters.names()).toEqual([]);
  await desk.output('up --nodes 1');
  expect(await desk.type('up --dry-run --nodes 2')).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('--nodes would make the start fail'),
  });
});

test('up --data checks its files before a node starts', async () => {
  const desk = new Desk();
  desk.onNode = vi.fn(dies);
  expect(await desk.type(`up --data ${fileWith('NONSENSE a\n')}`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('NONSENSE'),
  });
  expect(desk.onNode).not.toHaveBeenCalled();
});

test('up --etcd-binary chooses the program of etcd', async () => {
  const desk = new Desk();
  expect((await desk.fails('up --engine etcd --etcd-binary /nowhere', 'ETCD_NOT_FOUND')).message).toContain(
    '/nowhere',
  );
  desk.onNode = hangs;
  await desk.output(`up --nodes 1 --engine etcd --no-wait --etcd-binary ${process.execPath}`);
  expect(desk.record().etcdProgram).toBe(process.execPath);
  await desk.output('down', 'up --no-wait --etcd-binary /bin/sh');
  expect(desk.record().etcdProgram).toBe('/bin/sh');
});

test('up --no-wait returns without a quorum, and the cluster becomes healthy later', async () => {
  const desk = new Desk();
  expect(await desk.json('up --no-wait --nodes 2')).toMatchObject({ quorum: false, leader: null });
  expect(desk.record().formed).toBe(false);
  await desk.output('wait --for healthy', 'down');
  expect(await desk.json('up --no-wait')).toMatchObject({ quorum: false, leader: null });
  await desk.output('wait --for healthy');
});

test('up --timeout limits the wait for a leader', async () => {
  const desk = new Desk();
  desk.onNode = isDeaf;
  expect((await desk.fails('up --nodes 2 --timeout 200ms', 'NO_LEADER')).tookMs).toBeLessThan(1000);
  expect(desk.pids()).toEqual([]);
});

test('up removes a new cluster whose node exits, unless --no-rollback keeps it', async () => {
  const desk = new Desk();
  desk.behave({ n2: dies });
  const { hint, message } = await desk.fails('up --endpoint', 'NODE_DID_NOT_START');
  expect(message).toMatch(/n2 exited during startup \(exit code 3\).*\n.*terribly wrong/);
  expect(hint).toContain('--no-rollback');
  expect([desk.pids(), desk.files.listFolder(desk.home.folder)]).toEqual([[], []]);
  await desk.fails('up --no-rollback', 'NODE_DID_NOT_START');
  expect(desk.running()).toEqual(['n1', 'n3']);
  expect(await desk.output('logs n2')).toContain('terribly wrong');
});

test('an interrupted up removes a new cluster', async () => {
  const desk = new Desk();
  desk.behave({ n1: hangs });
  expect(await desk.interrupt('up')).toMatchObject({
    code: 130,
    stderr: expect.stringContaining('rolled back'),
  });
  expect([desk.pids(), desk.files.listFolder(desk.home.folder)]).toEqual([[], []]);
});

test.for([
  ['down', []],
  ['node stop n2', ['n1']],
] as const)(
  'after %s, an interrupted up stops only what it has started, and keeps the data',
  async ([line, running]) => {
    const desk = await deskAfter('up --nodes 2');
    await desk.ask('n1', 'SET', 'a', 'kept');
    await desk.output(line);
    desk.behave({ n2: once(hangs) });
    expect((await desk.interrupt('up')).code).toBe(130);
    expect(desk.running()).toEqual(running);
    await desk.output('up');
    expect(await desk.ask('n2', 'GET', 'a')).toBe('kept');
  },
);

test('up --keep-connections adds the endpoint and a proxy, until it or the endpoint is turned off', async () => {
  const desk = await deskAfter('up --nodes 1');
  for (const [off, proxy] of [
    ['--no-keep-connections', 'p1'],
    ['--no-endpoint', 'p2'],
  ]) {
    expect(await desk.output('up --keep-connections --no-wait')).toContain('now has a proxy');
    // An earlier release would strike the proxy with its faults, so it must refuse the record.
    expect(desk.stored()).toMatchObject({ version: 6, proxy, learners: [proxy] });
    expect(await desk.output('down', 'up')).toMatch(/endpoint .* running .* keeps connections\n/);
    expect(await desk.output(`up ${off}`)).toContain('The proxy was removed');
    expect([desk.members(), desk.record().version]).toEqual([['n1'], 2]);
  }
  expect((await desk.fails('up --keep-connections --no-endpoint', 'USAGE', 2)).message).toContain('needs');
});

test('up --zones gives the nodes their zones in turn, and --zone-delay an election timeout that fits', async () => {
  const { electionTimeoutMs, nodes, zoneDelay } = await (
    await deskAfter('up --nodes 4 --zones a,b,c --zone-delay 70ms')
  ).json('status');
  expect([nodes.map(({ zone }) => zone).join(), zoneDelay, electionTimeoutMs]).toEqual([
    'a,b,c,a',
    '70ms',
    700,
  ]);
});

test('up --tls shows in status and env, earlier releases refuse it, and down --wipe deletes its keys', async () => {
  const desk = new Desk();
  const caFile = join(desk.home.clusterFolder('default'), '.tls/ca.pem');
  const version = () => JSON.parse(desk.home.machine.readText(desk.home.recordFile('default'))!).version;
  expect(await desk.output('up --tls')).toContain(`--tls --cacert ${caFile} get greeting`);
  expect(await desk.output('status')).toMatch(/^cluster .* TLS$/m);
  expect(await desk.json('status')).toMatchObject({ tls: true });
  expect(await desk.json('env')).toMatchObject({
    REDIS_URL: expect.stringMatching(/^rediss:/),
    REDIS_CA_FILE: caFile,
  });
  expect(version()).toBe(9);
  await desk.output('down', 'up --no-tls');
  expect(await desk.output('env')).not.toMatch(/rediss|REDIS_CA_FILE/);
  expect(desk.files.listFolder(join(caFile, '..'))).toContain('authority.pem');
  await desk.output('down --wipe --yes');
  expect(desk.files.listFolder(join(caFile, '..'))).toEqual([]);
});

test('up --tls-cert-file with --tls-key-file stops at a certificate that has expired, and doctor reports it', async () => {
  const folder = temporaryFolder();
  const desk = new Desk();
  const save = (days: number) => saveCertified(folder, certify('server', { days }));
  const [certificate, key] = save(1);
  desk.home.machine.wallMs = Date.now;
  await desk.output(`up --tls-cert-file ${certificate} --tls-key-file ${key}`, 'down');
  expect(await desk.findings()).toEqual([]);
  save(-1);
  expect(await desk.findings()).toMatchObject([{ kind: 'bad certificate', cluster: 'default' }]);
  await desk.fails('up', 'BAD_CERTIFICATE', 2);
  expect(desk.running()).toEqual([]);
});

test('up --tls-ca-cert-file asks clients for certificates, and --tls-ip-addresses decides the host in the URL', async () => {
  const [authority] = saveCertified(temporaryFolder(), certify('clients'));
  const desk = new Desk();
  desk.home.machine.wallMs = Date.now;
  const url = async () => (await desk.json<Record<string, string>>('env')).REDIS_URL;
  expect(await desk.output(`up --tls-ca-cert-file ${authority} --no-tls-ip-addresses`)).toContain(
    '--cert FILE',
  );
  expect(await url()).toMatch(/^rediss:..localhost:\d+$/);
  await desk.output('down', 'up --tls-ip-addresses');
  expect(await url()).toMatch(/^rediss:..127.0.0.1:\d+$/);
});
