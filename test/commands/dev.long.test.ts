/** `init`, `dev` and the clusters of projects, with real processes. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse as parseWithComments } from 'jsonc-parser';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { identityOf, signalProcess, stateOf } from '../../src/base/process/process-identity.js';
import { findProgram } from '../../src/base/system/programs.js';
import { userLock } from '../../src/cluster/local/lifetime/dev-users.js';
import { findNodeProcesses } from '../../src/cluster/local/processes/process-table.js';
import { ownIdentity } from '../../src/cluster/local/real-machine/processes.js';
import { readableRecords, readClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { takeFreeLock } from '../../src/cluster/local/registry/operation-lock.js';
import { saveClusterRecord } from '../../src/cluster/local/registry/registry.js';
import { clusterNameOf } from '../../src/cluster/local/settings/find-project.js';
import { folderWith } from '../cluster/discovery/folder-with.js';
import { eventually } from '../eventually.js';
import { ROOT } from '../examples/pages.js';
import { Checkout } from '../ui/cli/project/checkout.js';
import { Conclave } from './conclave.js';

const SELF = [process.execPath, join(ROOT, 'bin/run.js')];

let conclave: Conclave;
beforeEach(() => {
  conclave = new Conclave();
});
afterEach(() => conclave.remove());

/** The process that stops a cluster writes its record last, so a test may end only then. */
function allRest() {
  return eventually(() => {
    expect(readableRecords(conclave.home).filter(({ isResting }) => !isResting)).toEqual([]);
    expect(conclave.pids()).toEqual([]);
  });
}

/** Resolves once `dev` has written `sign` to standard error. */
async function startDev({ folder }: Checkout, args: readonly string[] = [], sign = /is ready/) {
  const started = conclave.start(['dev', ...args], { cwd: folder });
  onTestFinished(() => void started.child.kill('SIGKILL'));
  let text = '';
  started.child.stderr!.on('data', (chunk) => {
    text += chunk;
  });
  await eventually(() => expect(text).toMatch(sign));
  return { ...started, text };
}

test('two dev share one cluster and one load, and it stops when the last is killed', async () => {
  const checkout = new Checkout({ nodes: 1, data: ['keys.redis'] }, conclave.home);
  writeFileSync(join(checkout.folder, 'keys.redis'), 'INCR loads\n');
  const application = ['--', 'sh', '-c', 'echo "pid $$ $REDIS_URL" >&2; exec sleep 600'];
  const [first, last] = await Promise.all([startDev(checkout), startDev(checkout, application, /pid \d+ /)]);
  expect((first.text + last.text).match(/Loaded \S+keys.redis\./g)).toHaveLength(1);
  const [, pid, url] = /pid (\d+) (\S+)/.exec(last.text)!;
  first.child.kill('SIGTERM');
  expect((await first.outcome).code).toBe(143);
  expect((await checkout.run('incr', 'loads')).stdout.trim()).toBe('2');

  last.child.kill('SIGKILL');
  await eventually(() => expect([conclave.pids(), identityOf(Number(pid))]).toEqual([[], null]));
  const script = 'echo $REDIS_URL; "$@" get loads; exit 7';
  const again = await conclave.run(['dev', '--', 'sh', '-c', script, 'sh', ...SELF], {
    cwd: checkout.folder,
  });
  expect([again.stdout.trim(), again.code, conclave.pids()]).toEqual([`${url}\n2`, 7, []]);
  expect(again.stderr).not.toContain('Warning');
});

test('dev stops its cluster if a signal comes the moment that it is ready', async () => {
  const { child, outcome } = conclave.start(['dev', '--nodes', '1']);
  onTestFinished(() => void child.kill('SIGKILL'));
  child.stderr!.on('data', (chunk) => {
    if (chunk.includes('is ready')) child.kill('SIGTERM');
  });
  expect(await outcome).toMatchObject({ code: 143, stderr: expect.stringContaining('Stopped cluster') });
  expect(conclave.pids()).toEqual([]);
});

test('without a file, dev adds a standalone endpoint, and a cluster that up has asked for stays', async () => {
  const { stdout } = await conclave.run(['dev', '--nodes', '1', '--', ...SELF, 'up', '--json']);
  expect(JSON.parse(stdout)).toMatchObject({ cluster: 'default', endpoint: { standalone: true } });
  expect((await conclave.run(['dev', '--', 'no-such-program'])).code).toBe(127);
  expect(conclave.pids()).toHaveLength(3);
});

test('up applies what it can of a changed file, and its advice for the rest keeps the data', async () => {
  const checkout = new Checkout({ nodes: 1, heartbeat: 60 }, conclave.home);
  const up = async () => JSON.parse((await checkout.run('up', '--json')).stdout);
  await up();
  await checkout.run('put', 'a', 'kept');
  writeFileSync(join(checkout.folder, 'keys.redis'), 'SET a replaced\n');
  const changed = { engine: 'paxos', standalone: true, 'max-memory': '64mb', data: ['keys.redis'] };
  checkout.edit({ ...changed, nodes: 2 });
  expect(await up()).toMatchObject({
    endpoint: { standalone: true },
    unapplied: ['heartbeat', 'data', 'nodes', 'engine', 'max-memory'].map((key) => ({ key })),
  });
  expect((await checkout.run('up', '--nodes', '2')).code).toBe(2);
  checkout.edit('<<<<<<< HEAD');
  expect((await checkout.run('down')).code).toBe(0);
  checkout.edit({ ...changed, nodes: 1 });
  const { unapplied } = await up();
  expect(unapplied).toMatchObject([{ key: 'engine' }]);

  for (const step of unapplied[0].hint.split(/(?::| &&) conclave /).slice(1)) {
    const [command, ...words] = step
      .replace('--wipe', '--wipe --yes')
      .replace('keys.backup', join(checkout.folder, 'saved'))
      .split(' ');
    expect(await checkout.run(command, ...words)).toMatchObject({ code: 0 });
  }
  expect(await up()).toMatchObject({ engine: 'paxos', unapplied: [] });
  expect((await checkout.run('get', 'a')).stdout.trim()).toBe('kept');
});

test('commands on data wake a cluster that rests, and keep it only while they run', async () => {
  const checkout = new Checkout({ nodes: 1 }, conclave.home);
  const dev = await startDev(checkout);
  const repl = spawn(process.execPath, [SELF[1]!, 'repl'], {
    cwd: checkout.folder,
    env: { ...process.env, CONCLAVE_HOME: conclave.home.folder },
  });
  onTestFinished(() => void repl.kill('SIGKILL'));
  const type = async (line: string) => {
    repl.stdin.write(`${line}\n`);
    return String((await once(repl.stdout, 'data'))[0]).trim();
  };
  expect(await type('INCR a')).toContain('1');
  dev.child.kill('SIGTERM');
  await dev.outcome;
  expect(await type('INCR a')).toContain('2');
  repl.kill('SIGKILL');
  await eventually(() => expect(readClusterRecord(conclave.home, checkout.cluster)?.isResting).toBe(true));

  expect((await checkout.run('status')).stdout).toMatch(/engine raft {3}stopped\n/);
  expect((await checkout.run('ls')).stdout).toContain('stopped');
  expect((await checkout.run('wait', '--for', 'leader', '--timeout', '50ms')).stderr).toContain(
    '" is stopped.',
  );
  expect(conclave.pids()).toEqual([]);

  const together = await Promise.all(
    [1, 2, 3].map(() => conclave.run(['incr', 'a'], { cwd: checkout.folder })),
  );
  expect(together.map(({ stdout }) => stdout.trim()).sort()).toEqual(['3', '4', '5']);
  await checkout.run('export', join(checkout.folder, 'saved.redis'));
  expect(readFileSync(join(checkout.folder, 'saved.redis'), 'utf8')).toContain('SET a 5');
  expect(await checkout.run('reset', '--yes')).toMatchObject({ code: 0 });
  expect(conclave.pids()).toEqual([]);

  await checkout.run('down');
  expect(await checkout.run('get', 'a')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('" is stopped.'),
  });
  expect(conclave.pids()).toEqual([]);
});

test('after a crash of everything, commands that come together wake the cluster', async () => {
  const checkout = new Checkout({ nodes: 1 }, conclave.home);
  await conclave.run(['dev', '--', 'true'], { cwd: checkout.folder });
  expect((await checkout.run('node stop', 'nope')).code).toBe(2);
  const record = readClusterRecord(conclave.home, checkout.cluster)!;
  expect(record.isResting).toBe(true);
  saveClusterRecord(conclave.home, {
    ...record,
    isResting: undefined,
    dev: { users: [], stopsAfterLast: true },
  });
  const own = ownIdentity();
  takeFreeLock(conclave.home, userLock(checkout.cluster, 2), {
    process: { ...own, bootId: 'earlier' },
    operation: 'use',
  });
  takeFreeLock(conclave.home, userLock(checkout.cluster, own.pid), { process: own, operation: 'use' });
  expect(await conclave.run(['incr', 'a'], { cwd: checkout.folder })).toMatchObject({ code: 0 });
});

test.skipIf(findProgram('perl', process.env) === null)(
  'a daemon that sets its title keeps the cluster (needs perl)',
  async () => {
    const daemon = `use IO::Socket::INET; use POSIX; pipe R, W; if (fork) { close W; <R>; exit } setsid; $port = $ENV{REDIS_PORT}; $0 = "worker";
    $socket = IO::Socket::INET->new("127.0.0.1:$port"); print STDERR "pid $$ "; close $_ for W, STDOUT, STDERR; sleep 600`;
    const { stderr } = await conclave.run(['dev', '--nodes', '1', '--', 'perl', '-e', daemon]);
    const started = daemonIn(stderr);
    expect(stderr).toContain(`keeps running while process ${started.pid}`);
    signalProcess(started, 'SIGKILL');
    await allRest();
  },
);

test('nodes that the user has killed or stopped under dev stay down', async () => {
  const checkout = new Checkout({ nodes: 1 }, conclave.home);
  const dev = await startDev(checkout);
  await checkout.run('node kill', 'all');
  expect((await checkout.run('get', 'a')).stderr).toContain('n1 crashed');
  dev.child.kill('SIGTERM');
  await dev.outcome;
  expect((await checkout.run('get', 'a')).stderr).toContain('" is stopped.');
});

/** A command that leaves a process in a session of its own, prints its pid, and then runs `rest`. That process connects on SIGUSR2. */
function detaching(rest = '') {
  const daemon = `process.on('SIGUSR2', () => require('net').connect(process.env.REDIS_PORT, '127.0.0.1').on('error', () => {}));
    setTimeout(() => {}, 600_000); console.log()`;
  const script = `const child = require('child_process').spawn(process.execPath, ['-e', process.argv[1]], { detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
    child.stdout.once('data', () => { console.error('pid ' + child.pid + ' '); child.stdout.destroy(); child.unref(); ${rest} })`;
  return ['--', process.execPath, '-e', script, daemon];
}

function daemonIn(text: string) {
  const daemon = identityOf(Number(/pid (\d+) /.exec(text)![1]))!;
  onTestFinished(() => void signalProcess(daemon, 'SIGKILL'));
  return daemon;
}

test.each(['SIGINT', 'SIGKILL'] as const)(
  '%s spares what the command has detached, and stops the cluster',
  async (signal) => {
    const attached = `console.error('worker ' + require('child_process').spawn('sleep', ['600']).pid + ' ')`;
    const dev = await startDev(new Checkout({ nodes: 1 }, conclave.home), detaching(attached), /worker \d+ /);
    const daemon = daemonIn(dev.text);
    dev.child.kill(signal);
    await dev.outcome;
    await eventually(() =>
      expect([conclave.pids(), identityOf(Number(/worker (\d+)/.exec(dev.text)![1]))]).toEqual([[], null]),
    );
    await allRest();
    expect(stateOf(daemon)).toBe('running');
  },
);

test('a daemon keeps the cluster if it connects after dev has exited, and not otherwise', async () => {
  const leave = async () => {
    const checkout = new Checkout({ nodes: 1 }, conclave.home);
    const { code, stderr } = await conclave.run(['dev', ...detaching()], { cwd: checkout.folder });
    expect([code, stderr]).toEqual([0, expect.stringContaining('If it connects within 10 s')]);
    const isRunning = () =>
      findNodeProcesses(conclave.home).some(({ cluster }) => cluster === checkout.cluster);
    return { daemon: daemonIn(stderr), isRunning };
  };
  const server = await leave();
  signalProcess(server.daemon, 'SIGUSR2');
  const builder = await leave();
  await eventually(() => expect(builder.isRunning()).toBe(false));
  expect([server.isRunning(), stateOf(builder.daemon)]).toEqual([true, 'running']);
  signalProcess(server.daemon, 'SIGKILL');
  await allRest();
});

test('a start says that a file of data has changed, and nothing about a removed default', async () => {
  const checkout = new Checkout(
    { nodes: 1, engine: 'raft', tempo: 'normal', data: ['keys.redis'] },
    conclave.home,
  );
  const file = join(checkout.folder, 'keys.redis');
  const remarks = async (content: string) => {
    writeFileSync(file, content);
    return (await checkout.run('up')).stderr;
  };
  await remarks('SET a 1\n');
  checkout.edit({ nodes: 1, data: ['keys.redis'] });
  expect(await remarks('SET a 1\n')).toBe('');
  expect(await remarks('SET a 2\n')).toMatch(/^\S*keys.redis has changed since it was loaded\..*\n$/);
  await checkout.run('reset', '--yes');
  expect(await remarks('SET a 2\n')).toBe('');
  writeFileSync(file, 'SET a 3\n');
  await checkout.run('import', file, '--yes');
  checkout.edit({ data: ['keys.redis'] });
  expect(await remarks('SET a 3\n')).toMatch(/^Warning: "nodes" was removed .*\n.*node add 2 .*\n$/);
});

test("a project's file neither chooses nor replaces the password of an open endpoint", async () => {
  const checkout = new Checkout({ nodes: 1, 'password-file': 'pulled' }, conclave.home);
  for (const name of ['pulled', 'mine']) writeFileSync(join(checkout.folder, name), name, { mode: 0o600 });
  expect((await checkout.run('up', '--bind', '0.0.0.0')).stderr).toContain('cannot choose its password');
  await checkout.run('up', '--bind', '0.0.0.0', '--password-file', join(checkout.folder, 'mine'));
  await checkout.run('down');
  expect((await checkout.run('up')).stderr).toContain('cannot replace its password');
  expect(checkout.clusters.open(checkout.cluster).password).toBe('mine');
});

test('two checkouts run side by side, and one that is deleted keeps its data', async () => {
  const one = new Checkout({ nodes: 1, standalone: true }, conclave.home);
  const { port } = JSON.parse((await one.run('up', '--json')).stdout).endpoint;
  const other = new Checkout({ nodes: 1, port }, conclave.home);
  expect((await other.run('up')).stderr).toContain(`of the checkout ${one.folder}`);
  other.edit({ nodes: 1 });
  await other.run('up');
  await one.run('put', 'a', 'kept');
  expect((await other.run('get', 'a', '--json')).stdout).toContain('KEY_NOT_FOUND');
  await other.run('down');
  expect(await conclave.output('ls')).toContain(other.folder);

  rmSync(one.folder, { recursive: true });
  expect(JSON.parse((await conclave.run(['doctor', '--fix', '--json'])).stdout).findings).toContainEqual(
    expect.objectContaining({ kind: 'missing project', cluster: one.cluster, fixed: false }),
  );
  expect((await conclave.output('get', 'a', '-c', one.cluster)).trim()).toBe('kept');
});

test('in a project, commands under run reach the temporary cluster without a warning', async () => {
  const { clusters, folder: cwd } = new Checkout({ engine: 'paxos' }, conclave.home);
  const { stderr, stdout } = await conclave.run(['run', '--nodes', '1', '--', ...SELF, 'status', '--json'], {
    cwd,
  });
  expect(JSON.parse(stdout)).toMatchObject({ cluster: 'run', engine: 'raft' });
  expect([stderr, clusters.names()]).toEqual(['', []]);
});

test('the variables of env and dev reach neither the commands nor the programs of another project', async () => {
  const shop = new Checkout(
    { nodes: 1, tls: true, env: { JOBS_REDIS_URL: `\${REDIS_URL}/1` } },
    conclave.home,
  );
  const blog = new Checkout({ nodes: 1, env: { REDIS_URL: null } }, conclave.home);
  const library = `require(${JSON.stringify(join(ROOT, 'dist/library/index.js'))}).connect().then(async (keys) => { console.log(await keys.exec('GET', 'owner')); await keys.close(); })`;
  const script = `set -e
    conclave() { "$0" "$RUN" "$@"; }
    show='echo "$CONCLAVE_CLUSTER $JOBS_REDIS_URL$REDIS_URL$REDIS_CA_FILE"'
    eval "$(conclave env)"
    conclave run --nodes 1 -- sh -c 'echo "run $JOBS_REDIS_URL$REDIS_CA_FILE"'
    conclave dev -- sh -c 'cd "$BLOG"; "$0" "$RUN" dev -- sh -c "$1"' "$0" "$show"
    conclave dev -c "$CONCLAVE_CLUSTER" -- sh -c 'cd "$BLOG"; "$0" "$RUN" config get cluster' "$0"
    cd "$BLOG"
    conclave up >&2
    conclave repl -e 'SET owner blog' >&2
    conclave lock job -- sh -c "$show"
    "$0" -e "$1"`;
  const stdout = execFileSync('sh', ['-c', script, process.execPath, library], {
    cwd: shop.folder,
    env: { ...process.env, CONCLAVE_HOME: conclave.home.folder, RUN: SELF[1], BLOG: blog.folder },
    encoding: 'utf8',
    stdio: 'pipe',
  });
  expect(stdout.split('\n')).toEqual(['run ', `${blog.cluster} `, shop.cluster, ' ', 'blog', '']);
});

test('in a project, advice about the cluster "default" names it', async () => {
  const { stderr } = await conclave.run(['status', '-c', 'default'], { cwd: new Checkout({}).folder });
  expect(stderr).toContain('conclave up -c default');
});

test('init writes a valid file, and overwrites nothing', async () => {
  const checkout = new Checkout('mine');
  expect((await conclave.run(['init'], { cwd: checkout.folder })).code).toBe(1);
  expect(readFileSync(checkout.file, 'utf8')).toBe('mine');
  rmSync(checkout.file);
  await conclave.run(['init'], { cwd: checkout.folder });
  expect(JSON.parse((await checkout.run('config get', 'nodes', '--json')).stdout)).toMatchObject({
    value: 3,
    source: 'project',
  });
});

test('init warns if CONCLAVE_CLUSTER names another cluster than that of the project, also if the file exists', async () => {
  const cwd = folderWith({});
  const warns = async (CONCLAVE_CLUSTER: string) =>
    (await conclave.run(['init'], { cwd, env: { CONCLAVE_CLUSTER } })).stderr.includes(
      'unset CONCLAVE_CLUSTER',
    );
  const own = clusterNameOf(realpathSync(cwd));
  expect([await warns('default'), await warns('default'), await warns(own), await warns('')]).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test('where init suggests port 6379, it shows the test command with that port', async () => {
  const cwd = folderWith({ 'package.json': '{ "scripts": { "test": "vitest" } }' });
  expect((await conclave.run(['init'], { cwd })).stdout).toContain(
    'conclave run --project --port 6379 -- npm test',
  );
  writeFileSync(join(cwd, '.env'), 'REDIS_URL=redis://localhost');
  expect((await conclave.run(['init'], { cwd })).stdout).not.toContain('--port');
});

test('a new project has the safe defaults, and gets them back when a key is removed', async () => {
  const checkout = new Checkout({}, conclave.home);
  rmSync(checkout.file);
  const run = (...words: string[]) => conclave.run(words, { cwd: checkout.folder });
  await run('init');
  const script = [
    '--',
    'sh',
    '-c',
    '"$@" status; "$@" status --json; "$@" exec CONFIG GET appendfsync',
    'sh',
    ...SELF,
  ];
  const expectSafe = (stdout: string) => {
    expect(stdout).toMatch(/keeps connections$.*"leaseReads": ?true,\s*"adaptiveHeartbeat": ?true.*always/ms);
    expect(stdout).not.toMatch(/^mode|backgroundSync|skipsSync/m);
  };
  expectSafe((await run('dev', '--nodes', '1', ...script)).stdout);

  const temporary = (await run('run', '--project', '--nodes', '1', ...script)).stdout;
  expect(temporary).toMatch(/no disk sync$.*"leaseReads": ?true/ms);
  expect(temporary).not.toContain('proxy');

  checkout.edit({ nodes: 1, sync: false, 'lease-reads': false, 'keep-connections': false });
  const fast = (await run('dev', ...script)).stdout;
  expect(fast).toMatch(/^mode background sync, no kept connections, no lease reads$.*everysec/ms);
  expect(fast).not.toContain('proxy');
  checkout.edit({ nodes: 1 });
  expectSafe((await run('dev', ...script)).stdout);
});

test('a cluster that lacks background syncs and leases says so at its first start only', async () => {
  const { folder: cwd } = new Checkout({ nodes: 1, engine: 'paxos', sync: false, 'lease-reads': true });
  const start = () => conclave.run(['dev', '--', ...SELF, 'status'], { cwd });
  expect((await start()).stderr).toContain('Under paxos, "sync" and "lease-reads" have no effect');
  const { code, stderr, stdout } = await start();
  expect(code).toBe(0);
  expect(stdout + stderr).not.toMatch(/sync|lease/);
});

test('init maps the variables of a project, and later says what its file lacks', async () => {
  const cwd = folderWith({ '.env.example': 'JOBS_URL=redis://:secret@redis/1\nKV_HOST=redis', artisan: '' });
  const { stdout } = await conclave.run(['init'], { cwd });
  expect(stdout).toMatch(/JOBS_URL +.env.example:1 .*KV_HOST and KV_PORT.*conclave trust.*--no-reload/s);
  const written = readFileSync(join(cwd, 'conclave.config.json'), 'utf8');
  expect(Object.keys(parseWithComments(written).env)).toEqual(['JOBS_URL', 'KV_HOST', 'KV_PORT']);
  expect(stdout + written).not.toContain('secret');

  writeFileSync(join(cwd, '.env'), 'CACHE_URL=redis://localhost/2');
  const { code, stderr } = await conclave.run(['init'], { cwd });
  expect([code, stderr.match(/"\w+": ".*"/g)]).toEqual([1, [`"CACHE_URL": "\${REDIS_URL}/2"`]]);
  expect(readFileSync(join(cwd, 'conclave.config.json'), 'utf8')).toBe(written);
});

test('dev notes that it is bypassed, unless its notes are off', async () => {
  // Without "sync", a busy disk would add a note of its own.
  const checkout = new Checkout({ nodes: 1, sync: true }, conclave.home);
  writeFileSync(join(checkout.folder, '.env'), 'JOBS_URL=redis://localhost/1');
  const run = async () =>
    (await conclave.run(['dev', '--', ...SELF, 'put', 'own', 'connection'], { cwd: checkout.folder })).stderr;
  expect(await run()).toMatch(/Note: JOBS_URL in .env still points.*\nNote: no client has connected/);
  await checkout.run('config set', 'dev-notes', 'off');
  expect(await run()).not.toContain('Note');
});

/** A command that sends the lines as a pipeline, ignores the replies, and ends at once. */
function sending(...lines: string[]): string[] {
  const text = JSON.stringify([...lines, 'QUIT', ''].join('\r\n'));
  const script = `net.connect(process.env.REDIS_PORT, process.env.REDIS_HOST).resume().write(${text})`;
  return ['--', process.execPath, '-e', script];
}

test('dev notes the commands that conclave or its engine lacks, unless its notes are off', async () => {
  const checkout = new Checkout({ nodes: 1, engine: 'paxos', sync: false }, conclave.home);
  const command = sending(`EVAL "redis.pcall('dump', KEYS[1])" 1 a`, 'MULTI', 'GET a', 'EXEC');
  const run = () => conclave.run(['dev', ...command], { cwd: checkout.folder });
  const { code, stdout, stderr } = await run();
  expect([code, stdout, stderr.match(/(?<=a client sent )\w+/g)?.sort()]).toEqual([0, '', ['DUMP', 'MULTI']]);
  await checkout.run('config set', 'dev-notes', 'off');
  expect((await run()).stderr).not.toContain('Note');
});

test('run notes without a project that the keys of a script need a hash tag', async () => {
  const command = sending(`EVAL "redis.pcall('get', 'b')" 1 a`);
  const { code, stderr } = await conclave.run(['run', '--nodes', '1', '--shards', '2', ...command]);
  expect([code, stderr]).toEqual([0, expect.stringMatching(/GET failed.*hash tag/s)]);
});

test.runIf(process.platform === 'linux' && findProgram('perl', process.env) !== null).each([
  ['redis-server', /Stopped cluster/],
  ['worker', /A daemon has started on this machine/],
])('a daemon named %s that another shell starts is not blamed on the command', async (title, ending) => {
  const dev = await startDev(
    new Checkout({ nodes: 1 }, conclave.home),
    ['--', 'sh', '-c', 'trap "exit 0" USR1; echo "pid $$ " >&2; while sleep 0.1; do :; done'],
    /pid \d+ /,
  );
  const script = `exit if fork; setpgrp; $0 = "${title}"; print "pid $$ "; close STDOUT; close STDERR; sleep 600`;
  const daemon = daemonIn(execFileSync('perl', ['-e', script], { encoding: 'utf8' }));
  signalProcess(daemonIn(dev.text), 'SIGUSR1');
  const { stderr } = await dev.outcome;
  expect(stderr).not.toContain(`process ${daemon.pid}`);
  expect(stderr).toMatch(ending);
});
