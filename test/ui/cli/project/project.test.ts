/** How a project's file is found, read and ranked among the other settings. */
import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import Up from '../../../../commands/up.js';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { clusterNameOf, findProject } from '../../../../src/cluster/local/settings/find-project.js';
import { PROJECT_KEYS, projectSchema, REFUSED_KEYS } from '../../../../src/ui/cli/project/project-keys.js';
import { readProject } from '../../../../src/ui/cli/project/read-project.js';
import { wantedCluster } from '../../../../src/ui/cli/wanted-cluster.js';
import { clusterRecord } from '../../../cluster/local/cluster-record.js';
import { freePort } from '../../../cluster/local/free-ports.js';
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
  const { cluster, file, folder, home } = new Checkout({});
  mkdirSync(join(folder, 'a/b'), { recursive: true });
  symlinkSync(join(folder, 'a/b'), join(folder, '../link'));
  expect(findProject(join(folder, '..'), home).project).toBeNull();
  writeFileSync(join(folder, '../conclave.config.json'), '{}');
  expect(findProject(join(folder, '../link'), home).project).toEqual({ cluster, file, folder });
});

test('the search ends at a worktree or a clone within the checkout, but not at a submodule or a package', () => {
  const { folder, home } = new Checkout({});
  const git = (...words: string[]) =>
    execFileSync(
      'git',
      ['-c', 'user.name=x', '-c', 'user.email=x@localhost', '-c', 'protocol.file.allow=always', ...words],
      { cwd: folder, stdio: 'ignore' },
    );
  const found = (path: string) => {
    mkdirSync(join(folder, path), { recursive: true });
    return findProject(join(folder, path), home).project?.folder ?? null;
  };
  git('init', 'embedded');
  git('-C', 'embedded', 'commit', '--allow-empty', '-m', 'First');
  expect(found('embedded')).toBe(folder);
  git('init');
  git('commit', '--allow-empty', '-m', 'First');
  git('worktree', 'add', 'trees/old');
  git('clone', '.', 'clone');
  git('submodule', 'add', join(folder, 'embedded'), 'worktrees/module');
  git('submodule', 'add', join(folder, 'embedded'), 'embedded');
  expect(['trees/old', 'trees/old/src', 'clone/src'].map(found)).toEqual([null, null, null]);
  for (const path of ['worktrees/module', 'embedded', 'packages/web']) expect(found(path)).toBe(folder);
  writeFileSync(join(folder, 'trees/old/conclave.config.json'), '{}');
  expect(found('trees/old/src')).toBe(join(folder, 'trees/old'));
});

describe.each(['missing', 'foreign'])('with a %s file', (problem) => {
  const words = problem === 'missing' ? 'is missing, although its folder has' : 'belongs to another user';
  const maySetOwner = problem === 'missing' || process.getuid?.() === 0;
  let port: number;
  beforeAll(async () => {
    port = await freePort();
  });
  const checkout = () => {
    const made = new Checkout({});
    const members = [{ id: 'n1', host: '127.0.0.1', clientPort: port }];
    saveClusterRecord(made.home, clusterRecord(members, { name: made.cluster }));
    saveClusterRecord(made.home, clusterRecord(members));
    if (problem === 'missing') rmSync(made.file);
    else chownSync(made.file, 12_345, 12_345);
    return made;
  };

  test.runIf(maySetOwner).each([
    ['reset', '--yes'],
    ['import', 'keys.redis'],
    ['put', 'a', '1'],
    ['del', '--match', '*', '--yes'],
    ['exec', '--', 'FLUSHALL'],
    ['exec', '--', 'EVAL', 'return 1', '0'],
    ['repl', '-e', 'FLUSHALL'],
    ['dev', '--', 'true'],
    ['down', '--wipe', '--yes'],
    ['node kill', 'all'],
    ['up', '--no-endpoint'],
  ])('%s %s stops', async (command, ...rest) => {
    expect(await checkout().run(command, ...rest)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(`${words}.* unclear which cluster you mean. Nothing was done`),
    });
  });

  test.runIf(maySetOwner)('a harmless command warns, and a named cluster can be changed', async () => {
    const made = checkout();
    for (const command of ['status', 'down'])
      expect(await made.run(command)).toMatchObject({ code: 0, stderr: expect.stringContaining(words) });
    expect(await made.run('down', '--wipe', '--yes', '-c', 'default')).toMatchObject({ code: 0, stderr: '' });
    expect(made.clusters.names()).toEqual([made.cluster]);
  });
});

test('comments, trailing commas, units and links within the project work', async () => {
  const checkout = new Checkout(
    '\ufeff{ // One\r\n"$schema": "x", "heartbeat": "1s", /* two */ "max-memory": "1mb", "data": ["link",], }',
  );
  writeFileSync(join(checkout.folder, '..keys'), '');
  symlinkSync('..keys', join(checkout.folder, 'link'));
  expect((await readProject(checkout)).settings).toEqual({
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
  ['"standalone": "false"', 'true or false'],
  ['"replicas": 2', '"replicas" needs "shards"'],
  ['"shards": 2, "standalone": true', 'cannot be standalone'],
  ['"cluster": "default"', 'cannot set "cluster"'],
  ['"etcd-binary": "etcd"', 'cannot set "etcd-binary"'],
  ['"ephemeral": true', 'cannot set "ephemeral"'],
  ['"notify-keyspace-events": "all"', 'Example: KEA'],
  ['"env": ["REDIS_URL"]', '"env" must be an object'],
  ['"env": { "A_URL": "$REDIS_URL" }', `Did you mean \${REDIS_URL}?`],
  [`"env": { "A_URL": "\${REDIS_ULR}/1" }`, `Did you mean \${REDIS_URL}?`],
  [`"env": { "A_URL": "\${REDIS_URL" }`, 'no placeholder'],
  ['"env": { "A_URL": null }', 'must be text'],
  ['"env": { "A": "1", "A": "2" }', 'set twice'],
  ['"env": { "A": "\\u0000" }', 'zero byte'],
  ['"env": { "REDIS=1; touch x; A_URL": "" }', 'not the name of a variable'],
  ['"env": { "REDIS\\nA": "" }', 'not the name of a variable'],
  ['"env": { "CONCLAVE_HOME": "x" }', 'conclave itself reads'],
  ['"data": ["../secret"]', 'is outside the project'],
  ['"data": ["/secret"]', 'not a relative path'],
  ['"data": ["~/secret"]', 'not a relative path'],
  ['"data": ["up/secret"]', 'through a symbolic link'],
  ['"password-file": "up/secret"', 'through a symbolic link'],
  ['"tls-cert-file": "../secret"', 'is outside the project'],
  ['"tls-key-file": "up/secret"', 'through a symbolic link'],
  ['"tls-ca-cert-file": "/secret"', 'not a relative path'],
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

test('a mistake in JSON is refused with its place, and is not quoted', async () => {
  const checkout = new Checkout('{\n"env": { "A": sesame }\n}');
  await expect(readProject(checkout)).rejects.toMatchObject({
    code: 'BAD_PROJECT_FILE',
    message: `${checkout.file} is not JSON: invalid symbol in line 2, column 15.`,
  });
});

test('the file is limited in size and depth, and cannot be a link out of the project', async () => {
  expect((await readProject(new Checkout('{}'.padEnd(65_536)))).settings).toEqual({});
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

test('null keeps a variable of the cluster from being set, without trust', async () => {
  const checkout = new Checkout({
    env: { REDIS_HOST: null, A_URL: `redis://\${REDIS_HOST}:\${REDIS_PORT}` },
  });
  const { stdout, stderr } = await checkout.run('env', '--json');
  expect(stderr).not.toContain('trust');
  const variables = JSON.parse(stdout);
  expect(variables).not.toHaveProperty('REDIS_HOST');
  expect(variables.A_URL).toBe(variables.REDIS_URL);
});

test('a flag overrides its key, and those that would contradict it', async () => {
  const checkout = new Checkout({ nodes: 5, engine: 'paxos', standalone: true, port: 7000 });
  const flags = { nodes: 1, endpoint: false };
  const project = { ...checkout, ...(await readProject(checkout)), leftOut: [] };
  const request = await wantedCluster(project, flags, flags, collectingContext(checkout.clusters).context);
  expect(request.settings).toEqual({ ...flags, engine: 'paxos' });
});

test('only a CONCLAVE_CLUSTER that overrides the file causes a warning', async () => {
  const checkout = new Checkout({});
  vi.stubEnv('CONCLAVE_CLUSTER', 'other');
  expect((await checkout.run('down')).stderr.match(/CONCLAVE_CLUSTER overrides/g)).toHaveLength(1);
  expect((await checkout.run('status', '-c', 'other')).stderr).not.toContain('Warning');
  vi.stubEnv('CONCLAVE_CLUSTER', checkout.cluster);
  expect((await checkout.run('status')).stderr).toMatch(/^Error: The project in .* has no cluster yet/);
});

test('a config file whose name differs in letter case causes one warning, unless the cluster is named', async () => {
  const checkout = new Checkout({});
  const miscased = join(checkout.folder, 'Conclave.Config.JSON');
  const warnings = async (...words: [string, ...string[]]): Promise<number> =>
    (await checkout.run(...words)).stderr.split(`Warning: ${miscased} is not used`).length - 1;
  expect(await warnings('status')).toBe(0);
  renameSync(checkout.file, miscased);
  // A file system that ignores case still finds the file.
  const expected = existsSync(checkout.file) ? 0 : 1;
  expect([await warnings('status', '--json'), await warnings('trust')]).toEqual([expected, expected]);
  expect(await warnings('status', '-c', 'other')).toBe(0);
});
