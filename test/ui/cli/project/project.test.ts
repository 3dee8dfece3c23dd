/** How a project's file is found, read and ranked among the other settings. */
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import Up from '../../../../commands/up.js';
import { clusterNameOf, findProject } from '../../../../src/cluster/local/settings/find-project.js';
import { PROJECT_KEYS, projectSchema, REFUSED_KEYS } from '../../../../src/ui/cli/project/project-keys.js';
import { projectRequest } from '../../../../src/ui/cli/project/project-request.js';
import { readProject } from '../../../../src/ui/cli/project/read-project.js';
import { collectingContext } from '../commands-in-process.js';
import { Checkout } from './checkout.js';

afterEach(() => void vi.unstubAllEnvs());

test('the schema in the package has the flags of up', async () => {
  expect([...PROJECT_KEYS.keys(), ...REFUSED_KEYS.keys()].sort()).toEqual(
    Object.keys({ ...Up.baseFlags, ...Up.flags }).sort(),
  );
  await expect(`${JSON.stringify(projectSchema(), null, 2)}\n`).toMatchFileSnapshot(
    '../../../../conclave.schema.json',
  );
});

test('the name of a checkout never changes, and is valid for any folder', () => {
  expect(clusterNameOf('/src/My Café')).toBe('my-cafe-fca90e36');
  expect(clusterNameOf('/店')).toMatch(/^project-\w{8}$/);
  expect(clusterNameOf(`/${'a'.repeat(200)}`)).toHaveLength(33);
});

test('the nearest file is found from below, and through a link', () => {
  const { cluster, file, folder } = new Checkout({});
  mkdirSync(join(folder, 'a/b'), { recursive: true });
  symlinkSync(join(folder, 'a/b'), join(folder, '../link'));
  expect(findProject(join(folder, '..')).project).toBeNull();
  writeFileSync(join(folder, '../conclave.config.json'), '{}');
  expect(findProject(join(folder, '../link')).project).toEqual({ cluster, file, folder });
});

test('comments, trailing commas, units and links within the project work', async () => {
  const checkout = new Checkout(
    '\ufeff{ // One\r\n"$schema": "x", "heartbeat": "1s", /* two */ "max-memory": "1mb", "data": ["link",], }',
  );
  writeFileSync(join(checkout.folder, '..keys'), '');
  symlinkSync('..keys', join(checkout.folder, 'link'));
  expect(await readProject(checkout)).toEqual({
    heartbeat: 1000,
    'max-memory': 2 ** 20,
    data: [join(checkout.folder, '..keys')],
  });
});

test.each([
  ['"node": 3', 'Did you mean nodes?'],
  ['"maxMemory": "1gb"', 'Did you mean max-memory?'],
  ['"__proto__": {}', 'no key "__proto__"'],
  ['"engine": "rafd"', 'Did you mean raft?'],
  ['"nodes": 12', '"nodes": "12" is not a whole number from 1 to 9'],
  ['"nodes": [3]', 'must be a number'],
  ['"nodes": 1, "nodes": 3', 'set twice'],
  ['"nodes": 1 "port": 7000', 'comma expected'],
  ['"standalone": "false"', 'true or false'],
  ['"replicas": 2', '"replicas" needs "shards"'],
  ['"shards": 2, "standalone": true', 'cannot be standalone'],
  ['"cluster": "default"', 'cannot set "cluster"'],
  ['"etcd-binary": "etcd"', 'cannot set "etcd-binary"'],
  ['"ephemeral": true', 'cannot set "ephemeral"'],
  ['"bind": "0.0.0.0"', 'cannot set "bind"'],
  ['"data": ["../secret"]', 'is outside the project'],
  ['"data": ["/secret"]', 'not a relative path'],
  ['"data": ["~/secret"]', 'not a relative path'],
  ['"data": ["up/secret"]', 'through a symbolic link'],
  ['"password-file": "up/secret"', 'through a symbolic link'],
  ['"password-file": "-"', 'does not exist'],
  ['"data": "pipe"', 'not a regular file'],
])('%s is refused with its line', async (line, problem) => {
  const checkout = new Checkout(`{\n${line}\n}`);
  writeFileSync(join(checkout.folder, '../secret'), 'x');
  symlinkSync('..', join(checkout.folder, 'up'));
  execFileSync('mkfifo', [join(checkout.folder, 'pipe')]);
  const { code, stderr } = await checkout.run('config list');
  expect(stderr).toContain(`${checkout.file}, line 2: `);
  expect(stderr).toContain(problem);
  expect(code).toBe(2);
});

test('the file is limited in size and depth, and cannot be a link out of the project', async () => {
  expect(await readProject(new Checkout('{}'.padEnd(65_536)))).toEqual({});
  await expect(readProject(new Checkout('{}'.padEnd(65_537)))).rejects.toThrow('longer than 64 KiB');
  await expect(readProject(new Checkout('['.repeat(65_000)))).rejects.toMatchObject({
    code: 'BAD_PROJECT_FILE',
  });
  const checkout = new Checkout({});
  rmSync(checkout.file);
  symlinkSync(new Checkout({}).file, checkout.file);
  await expect(readProject(checkout)).rejects.toThrow('through a symbolic link');
});

test.skipIf(process.getuid?.() !== 0)('the file of another user is not used', async () => {
  const checkout = new Checkout({ nodes: 5 });
  chownSync(checkout.file, 12_345, 12_345);
  expect(await checkout.run('config get', 'nodes')).toMatchObject({
    stdout: '3\n',
    stderr: expect.stringContaining('belongs to another user'),
  });
});

test('the file ranks between the environment and the configuration', async () => {
  const checkout = new Checkout({ nodes: 5, engine: 'paxos', standalone: true });
  await checkout.run('config set', 'nodes', '7');
  await checkout.run('config set', 'tempo', 'slow');
  vi.stubEnv('CONCLAVE_ENGINE', 'raft');
  const table = (await checkout.run('config list')).stdout.replaceAll(/ +/g, ' ');
  for (const row of [
    `cluster ${checkout.cluster} project`,
    'nodes 5 project',
    'engine raft environment',
    'tempo slow configuration',
    'standalone true project',
  ])
    expect(table).toContain(row);
});

test('a flag overrides its key, and those that would contradict it', async () => {
  const checkout = new Checkout({ nodes: 5, engine: 'paxos', standalone: true, port: 7000 });
  const flags = { nodes: 1, endpoint: false };
  const project = { ...checkout, settings: await readProject(checkout) };
  const request = await projectRequest(project, flags, flags, collectingContext(checkout.clusters).context);
  expect(request).toMatchObject({ ...flags, engine: 'paxos', standalone: undefined, port: undefined });
});

test('only a CONCLAVE_CLUSTER that overrides the file causes a warning', async () => {
  const checkout = new Checkout({});
  vi.stubEnv('CONCLAVE_CLUSTER', 'other');
  expect((await checkout.run('down')).stderr.match(/CONCLAVE_CLUSTER overrides/g)).toHaveLength(1);
  expect((await checkout.run('status', '-c', 'other')).stderr).not.toContain('Warning');
  vi.stubEnv('CONCLAVE_CLUSTER', checkout.cluster);
  expect((await checkout.run('status')).stderr).toMatch(/^Error: The project in .* has no cluster yet/);
});
