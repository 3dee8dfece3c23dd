/** An application and its tests find their clusters through the project's file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ROOT } from '../examples/pages.js';
import { Checkout } from '../ui/cli/project/checkout.js';
import { Conclave } from './conclave.js';

const SELF = [process.execPath, join(ROOT, 'bin/run.js')];
const ENV = { CELERY_BROKER_URL: `\${REDIS_URL}/1` };

let conclave: Conclave;
beforeEach(() => {
  conclave = new Conclave();
});
afterEach(() => conclave.remove());

const jsonOf = async (checkout: Checkout, command: string) =>
  JSON.parse((await checkout.run(command, '--json')).stdout);

test('dev keeps the address that env has promised, with the password and the notifications of the file', async () => {
  const file = { nodes: 1, env: ENV, 'password-file': 'committed', 'notify-keyspace-events': 'Ex' };
  const checkout = new Checkout(file, conclave.home);
  writeFileSync(join(checkout.folder, 'committed'), 'secret\n', { mode: 0o644 });
  const { CELERY_BROKER_URL } = await jsonOf(checkout, 'env');
  expect(CELERY_BROKER_URL).toMatch(/^redis:\/\/default:secret@127.0.0.1:\d+\/1$/);
  const { stderr, stdout } = await conclave.run(['dev', '--', 'sh', '-c', 'echo $CELERY_BROKER_URL'], {
    cwd: checkout.folder,
  });
  expect(stdout).toBe(`${CELERY_BROKER_URL}\n`);
  expect(stderr).not.toContain('Warning');
  expect((await checkout.run('exec', '--', 'CONFIG', 'GET', 'notify-keyspace-events')).stdout).toContain(
    ': xE',
  );
});

test('run --project has the shape, variables and data of the file, and leaves its cluster alone', async () => {
  const checkout = new Checkout({ nodes: 1, standalone: true }, conclave.home);
  const { port } = (await jsonOf(checkout, 'up')).endpoint;
  await checkout.run('put', 'mine', 'kept');
  writeFileSync(join(checkout.folder, 'keys.redis'), 'SET fixture loaded\n');
  checkout.edit({ nodes: 2, port, env: ENV, data: 'keys.redis' });
  const script =
    'echo "$CELERY_BROKER_URL $REDIS_URL $CONCLAVE_NODES $("$@" get fixture)"; "$@" exec -- FLUSHALL';
  const run = (...flags: string[]) =>
    conclave.run(['run', ...flags, '--', 'sh', '-c', script, 'sh', ...SELF], { cwd: checkout.folder });
  const [broker, url, nodes, value] = (await run('--project')).stdout.split(/\s/);
  expect([broker, nodes!.split(',').length, value]).toEqual([`${url}/1`, 2, 'loaded']);
  expect(url).not.toContain(`:${port}`);
  expect((await run('--nodes', '1')).stdout).toMatch(/^ redis:\S+ [^,\s]+ \n/);
  expect((await checkout.run('get', 'mine')).stdout).toBe('kept');
  expect(await conclave.failure('run', '--project', '--', 'true')).toMatchObject({
    exit: 2,
    code: 'NO_PROJECT',
  });
});

test('explore --project sets the variables in every run', async () => {
  const checkout = new Checkout({ env: ENV }, conclave.home);
  const script = 'test "$CELERY_BROKER_URL" = "$REDIS_URL/1" || exit 1; echo run >> runs';
  await conclave.run(['explore', '--project', '--', 'sh', '-c', script], { cwd: checkout.folder });
  expect(readFileSync(join(checkout.folder, 'runs'), 'utf8')).toMatch(/^(run\n)+$/);
});

test('a trusted bind opens only with a generated password, and closes when the trust ends', async () => {
  const checkout = new Checkout({ nodes: 1, standalone: true, 'password-file': 'committed' }, conclave.home);
  writeFileSync(join(checkout.folder, 'committed'), 'known');
  const password = () => checkout.clusters.open(checkout.cluster).password;
  await checkout.run('up');
  checkout.edit({ nodes: 1, standalone: true });
  await checkout.run('up');
  checkout.edit({ nodes: 1, standalone: true, bind: '0.0.0.0' });
  await checkout.run('trust', '--yes');
  const running = await jsonOf(checkout, 'up');
  expect([running.endpoint.bind, running.unapplied]).toEqual([
    undefined,
    [
      expect.objectContaining({ key: 'password-file', isRemoved: true }),
      expect.objectContaining({ key: 'bind' }),
    ],
  ]);

  await checkout.run('down');
  expect((await checkout.run('env')).stderr).toContain('the cluster has not followed yet');
  expect((await jsonOf(checkout, 'up')).endpoint.bind).toBe('0.0.0.0');
  const generated = password();
  expect(generated).toMatch(/^[0-9a-f]{48}$/);
  expect(await jsonOf(checkout, 'up')).toMatchObject({ endpoint: { bind: '0.0.0.0' }, unapplied: [] });

  expect((await checkout.run('env')).stderr).toBe('');

  await checkout.run('trust', '--revoke');
  await checkout.run('down');
  expect((await checkout.run('up', '--timeout', '1ms')).code).toBe(1);
  await checkout.run('node start', 'all');
  expect((await jsonOf(checkout, 'status')).endpoint.process).toBe('stopped');
  const closed = await jsonOf(checkout, 'up');
  expect([closed.endpoint.bind, closed.unapplied, password()]).toEqual([undefined, [], generated]);
});

test('tests that reach the cluster of the checkout are warned of, and their flush can be undone', async () => {
  const checkout = new Checkout({ nodes: 1, standalone: true }, conclave.home);
  const { port } = (await jsonOf(checkout, 'up')).endpoint;
  await checkout.run('put', 'mine', 'kept');
  checkout.edit({ nodes: 1, standalone: true, port });
  const script = `require('net').connect(${port}, '127.0.0.1').on('data', () => process.exit(3)).write('FLUSHDB\\r\\n')`;
  const { code, stderr } = await conclave.run(['run', '--project', '--', process.execPath, '-e', script], {
    cwd: checkout.folder,
  });
  expect(code).toBe(3);
  expect(stderr).toContain(`the cluster of this checkout runs on port ${port}`);
  const [, undo = ''] = /was flushed.*\n {2}conclave (.*)/.exec(stderr) ?? [];
  await conclave.output(...undo.split(' '), '--yes');
  expect((await checkout.run('get', 'mine')).stdout).toBe('kept');
});
