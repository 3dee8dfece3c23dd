/** `init`, `dev` and the clusters of projects, with real processes. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { identityOf } from '../../src/base/process/process-identity.js';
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
  expect(conclave.pids()).toHaveLength(2);
});

test('up applies what it can of a changed file, and its advice for the rest keeps the data', async () => {
  const checkout = new Checkout({ nodes: 1, tempo: 'normal' }, conclave.home);
  const up = async () => JSON.parse((await checkout.run('up', '--json')).stdout);
  await up();
  await checkout.run('put', 'a', 'kept');
  writeFileSync(join(checkout.folder, 'keys.redis'), 'SET a replaced\n');
  const changed = { engine: 'paxos', standalone: true, 'max-memory': '64mb', data: ['keys.redis'] };
  checkout.edit({ ...changed, nodes: 2 });
  expect(await up()).toMatchObject({
    endpoint: { standalone: true },
    unapplied: ['tempo', 'data', 'nodes', 'engine', 'max-memory'].map((key) => ({ key })),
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
  expect((await checkout.run('config get', 'standalone')).stdout).toBe('true\n');
});
