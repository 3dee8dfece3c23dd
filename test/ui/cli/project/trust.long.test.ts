/** What the file of a clone may decide with and without trust. No node runs here: `env` reserves an address. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findProgram } from '../../../../src/base/system/programs.js';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { variablesNeedingTrust } from '../../../../src/ui/cli/project/env-trust.js';
import { folderWith } from '../../../cluster/discovery/folder-with.js';
import { collectingContext, commandsInProcess } from '../commands-in-process.js';
import { Checkout } from './checkout.js';

const [URL, HOST, PORT, PASSWORD] = ['URL', 'HOST', 'PORT', 'PASSWORD'].map(
  (name) => `\${REDIS_${name}}`,
) as [string, string, string, string];

async function variablesOf({ folder, home }: Pick<Checkout, 'folder' | 'home'>, ...flags: string[]) {
  const { context, outcome } = collectingContext(new LocalClusters(home, folder));
  await (await commandsInProcess()).run('env', ['--json', ...flags], context);
  return JSON.parse(outcome().stdout.toString());
}

/** Whether a variable needs trust in a clone that has these files and chooses the password. */
function needsTrustWith(...files: string[]): (name: string, value: string) => boolean {
  const folder = folderWith(
    Object.fromEntries(['.git/HEAD', 'api/secret', ...files].map((file) => [file, ''])),
  );
  return (name, value) =>
    variablesNeedingTrust(join(folder, 'api'), {
      env: { [name]: value },
      settings: { 'password-file': 'secret' },
    }).length > 0;
}

const FILES_OF_ALL_VALUES = ['redis:/127.0.0.1:7404/1', '127.0.0.1', '7404'];

/** Makes the folder a repository with one commit, and returns a function that runs git there. */
function commitIn(folder: string): (...words: string[]) => void {
  const git = (...words: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=x', '-c', 'user.email=x@localhost', ...words], {
      cwd: folder,
      stdio: 'ignore',
    });
  git('init');
  git('add', '.');
  git('commit', '-m', 'First');
  return git;
}

test('env hands the address to the names of the application, before the first start', async () => {
  const checkout = new Checkout({
    env: {
      CELERY_BROKER_URL: `${URL}/1`,
      REDIS_URL: `${URL}/2`,
      QUEUE_BULL_REDIS_PORT: PORT,
      redis__host: HOST,
      REDIS_ADDR: `${HOST}:${PORT}`,
      SVIX_REDIS_DSN: `redis://${HOST}:${PORT}/3`,
      CACHE_REDIS_PASSWORD: PASSWORD,
      REDIS_CACHE_DB: 4,
    },
  });
  const variables = await variablesOf(checkout);
  const address = `127.0.0.1:${variables.REDIS_PORT}`;
  expect(variables).toMatchObject({
    CELERY_BROKER_URL: `redis://${address}/1`,
    REDIS_URL: `redis://${address}/2`,
    QUEUE_BULL_REDIS_PORT: variables.REDIS_PORT,
    redis__host: '127.0.0.1',
    REDIS_ADDR: address,
    SVIX_REDIS_DSN: `redis://${address}/3`,
    CACHE_REDIS_PASSWORD: '',
    REDIS_CACHE_DB: '4',
  });
  expect(await variablesOf(checkout)).toEqual(variables);
  expect((await variablesOf(new Checkout({}, checkout.home))).REDIS_PORT).not.toBe(variables.REDIS_PORT);
  expect((await variablesOf(checkout, '--host', 'fd00::1')).REDIS_ADDR).toBe(
    `[fd00::1]:${variables.REDIS_PORT}`,
  );
  expect(checkout.clusters.names()).toEqual([]);
});

test.each([
  ['PATH', PORT],
  ['NODE_OPTIONS', URL],
  ['BASH_ENV', HOST],
  ['LD_PRELOAD', URL],
  ['REDISCLI_RCFILE', HOST],
  ['BROKER_URL', 'redis://example.com'],
  ['BROKER_URL', `${URL}@example.com`],
  ['BROKER_URL', `${URL}/0?host=example.com`],
  ['BROKER_URL', `${URL}\n`],
  ['BROKER_URL', `redis://${HOST}.example.com`],
  ['BROKER_URL', `redis://:${PASSWORD}@${HOST}:${PORT}`],
  ['BROKER_URL', PASSWORD],
  ['BROKER_URL', `redis://${HOST}`],
  ['BROKER_URL', HOST],
  ['REDIS_PASSWORD_COMMAND', PASSWORD],
  ['REDIS_PASSWORD_URL', PASSWORD],
  ['REDIS_HOST', PORT],
  ['REDIS_HOST', '12'],
  ['REDIS_TRANSPORT_HOST', PORT],
  ['REDIS_PORT', '6379'],
  ['REDIS_SERVER_BIN', `${URL}/1`],
  ['REDIS_CONF', HOST],
  ['REDIS_SERVER', PORT],
  ['REDIS_SERVER', `${URL}/../../program`],
  ['REDIS_SERVER', `${URL}/a:program`],
  ['ORDERS_DSN', `${URL}/orders?group=a&host=example.com`],
])('%s=%j needs trust', async (name, value) => {
  const checkout = new Checkout({});
  const usual = await variablesOf(checkout);
  checkout.edit({ env: { [name]: value } });
  expect(await variablesOf(checkout)).toEqual(usual);
  expect((await checkout.run('env')).stderr).toMatch(
    new RegExp(`^Warning: ${name} .* left out.*: conclave trust\n`),
  );
  await checkout.run('trust', '--yes');
  expect((await variablesOf(checkout))[name]).not.toBe(usual[name]);
});

test('a name that does not ask for an address gets no value that is a path in the clone', () => {
  const needsTrust = needsTrustWith(...FILES_OF_ALL_VALUES);
  const names =
    `REDIS_SERVER_BIN REDIS_BINARY REDIS_EXECUTABLE REDIS_CONF REDIS_CONFIGURATION REDIS_SERVER REDIS_CLI REDIS_XYZZY
    CELERY_LOADER REDIS_PATH REDIS_URL_FILE REDIS_HOST_FILE REDIS_PORT_HOOK REDIS_PASSWORD_HELPER redisPasswordHelper REDIS_CACHE_BIN
    REDIS_BIN_2 REDIS_ASKPASS REDIS_CURL REDIS_GZIP REDIS_GDB CELERY_IMPORT`.split(/\s+/);
  const values = [URL, `${URL}/1`, `${HOST}:${PORT}`, `redis://${HOST}:${PORT}`, HOST, PORT, PASSWORD, '1'];
  expect(names.filter((name) => values.some((value) => !needsTrust(name, value)))).toEqual([]);
});

test.each([
  [
    `${URL}/1`,
    `CACHE_URL REDIS_URI MESSENGER_TRANSPORT_DSN CELERY_BROKER CELERY_RESULT_BACKEND REDIS PAPERLESS_REDIS REDIS_CONN_STRING
      QUARKUS_REDIS_HOSTS REDIS_URL_2 REDIS_URL_SIDEKIQ redisCacheUrl`,
  ],
  [
    `${HOST}:${PORT}`,
    'REDIS_CACHE REDIS_STORE_ENDPOINT ConnectionStrings__Redis Redis__ConnectionString Redis__Configuration',
  ],
  [HOST, 'REDISHOST REDIS_HOSTNAME REDIS_HOST_CACHE REDIS_SERVER_HOST REDIS_HOST1 AUTHENTIK_REDIS__HOST'],
  [PORT, 'REDISPORT REDIS_HOST_PORT REDIS_PORT_NUMBER REDIS_PORT_QUEUE redis__port'],
  [PASSWORD, 'REDISPASSWORD _APP_REDIS_PASS PEERTUBE_REDIS_AUTH REDIS_HOST_PASSWORD REDIS_PASSWORD_CACHE'],
  ['2', 'REDIS_DB REDIS_DBINDEX REDIS_CELERY_DB REDIS_DATABASE'],
])('the usual names for %s need no trust', (value, names) => {
  const needsTrust = needsTrustWith(...FILES_OF_ALL_VALUES);
  expect(names.split(/\s+/).filter((name) => needsTrust(name, value))).toEqual([]);
});

test.each([
  ['REDIS_LOCATION', `${URL}/1`, 'api/redis:/x'],
  ['REDIS_URL_CLI', URL, 'redis:/x'],
  ['REDIS_URL_CELERY', URL, 'tools/.a/b/c/d/REDIS:/x'],
  ['REDIS_SERVER', `tcp://${HOST}:${PORT}`, 'tcp:/x'],
  ['REDIS_SERVER', `${HOST}:${PORT}`, 'api/127.0.0.1:7404'],
  ['REDIS_SERVER', HOST, 'node_modules/.bin/127.0.0.1'],
  ['REDIS_SERVER', HOST, 'api/127.0.0.2.js'],
  ['REDIS_HOST_CELERY', HOST, '::1'],
  ['REDIS_PORT_CELERY', PORT, 'api/7404'],
  ['ORDERS_DSN', `${URL}/orders/shop?consumer=a&dbindex=2`, 'redis:/x'],
])('%s=%s needs trust only in a clone with a file such as %s', (name, value, file) => {
  expect(needsTrustWith('redis/redis.conf', '127.0.0.1.pem')(name, value)).toBe(false);
  expect(needsTrustWith(file)(name, value)).toBe(true);
});

test('a link into node_modules does not hide a file', () => {
  const folder = folderWith({ 'node_modules/web/127.0.0.1': '' });
  symlinkSync('node_modules/web', join(folder, 'web'));
  expect(variablesNeedingTrust(folder, { env: { REDIS_SERVER: HOST }, settings: {} })).toHaveLength(1);
});

test('a name with PASSWORD in its middle gets only a password that the clone has not chosen', async () => {
  expect(await variablesOf(new Checkout({ env: { REDIS_PASSWORD_CELERY: PASSWORD } }))).toHaveProperty(
    'REDIS_PASSWORD_CELERY',
  );
  expect(needsTrustWith()('REDIS_PASSWORD_CELERY', PASSWORD)).toBe(true);
});

test('a variable is left out once a link appears that it could name, and trust shows that link', async () => {
  const checkout = new Checkout({ env: { REDIS_SERVER: URL } });
  expect(await variablesOf(checkout)).toHaveProperty('REDIS_SERVER');
  symlinkSync('.', join(checkout.folder, 'redis:'));
  expect(await variablesOf(checkout)).not.toHaveProperty('REDIS_SERVER');
  expect((await checkout.run('trust', '--yes')).stderr).toContain('could lead to "redis:"');
  expect(await variablesOf(checkout)).toHaveProperty('REDIS_SERVER');
});

test('trust shows the values and asks, and it ends with a change or on request', async () => {
  const file = { 'password-file': 'secret', env: { A: 'one\u001b[2K', B: PASSWORD } };
  const checkout = new Checkout(file);
  writeFileSync(join(checkout.folder, 'secret'), 'first');
  const names = async () => Object.keys(await variablesOf(checkout)).filter((name) => name.length === 1);
  expect(await checkout.run('trust')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Set A="one\\u001b[2K"\n'),
  });
  expect(await names()).toEqual([]);
  await checkout.run('trust', '--yes');
  expect(await names()).toEqual(['A', 'B']);
  checkout.edit({ ...file, env: { ...file.env, A: 'two', C: 'three' } });
  expect(await names()).toEqual(['B']);
  writeFileSync(join(checkout.folder, 'secret'), 'second');
  expect(await names()).toEqual([]);
  await checkout.run('trust', '--yes');
  await checkout.run('trust', '--revoke');
  expect(await names()).toEqual([]);
});

test('trust covers the worktrees of its clone, but no other clone, and no folder that poses as a worktree', async () => {
  const checkout = new Checkout({ env: { A: 'one' } });
  const git = commitIn(checkout.folder);
  git('worktree', 'add', '../tree');
  git('clone', '.', '../clone');
  const beside = (name: string) => ({ home: checkout.home, folder: join(checkout.folder, '..', name) });
  mkdirSync(beside('posing').folder);
  writeFileSync(join(beside('posing').folder, '.git'), `gitdir: ${checkout.folder}/.git/worktrees/tree\n`);
  writeFileSync(join(beside('posing').folder, 'conclave.config.json'), '{ "env": { "A": "one" } }');
  await checkout.run('trust', '--yes');
  const found = [];
  for (const name of ['tree', 'clone', 'posing']) found.push((await variablesOf(beside(name))).A);
  expect(found).toEqual(['one', undefined, undefined]);
});

/** A checkout that sets `A`, and an older clone of the same origin beside it. */
function clonedCheckout() {
  const checkout = new Checkout({ env: { A: 'one' } });
  const [origin, older] = [`${checkout.folder}-origin`, `${checkout.folder}-older`];
  renameSync(checkout.folder, origin);
  const git = commitIn(origin);
  git('clone', '.', older);
  git('clone', '.', checkout.folder);
  const cloneAgain = (): void => {
    rmSync(checkout.folder, { recursive: true });
    git('clone', '.', checkout.folder);
  };
  const moveOlderHere = (): void => {
    rmSync(checkout.folder, { recursive: true });
    renameSync(older, checkout.folder);
  };
  const linkToMovedClone = (): void => {
    renameSync(join(checkout.folder, '.git'), `${checkout.folder}.git`);
    symlinkSync(`${checkout.folder}.git`, join(checkout.folder, '.git'));
  };
  return { checkout, git, cloneAgain, moveOlderHere, linkToMovedClone };
}

test.each(['cloneAgain', 'moveOlderHere', 'linkToMovedClone'] as const)(
  'trust does not pass to another repository at the same path, and a new answer does not revive it: %s',
  async (replace) => {
    const { checkout, ...replacements } = clonedCheckout();
    await checkout.run('trust', '--yes');
    expect((await variablesOf(checkout)).A).toBe('one');
    replacements[replace]();
    expect((await variablesOf(checkout)).A).toBeUndefined();
    checkout.edit({ env: { B: 'two' } });
    await checkout.run('trust', '--yes');
    checkout.edit({ env: { A: 'one', B: 'two' } });
    const { A, B } = await variablesOf(checkout);
    expect([A, B]).toEqual([undefined, 'two']);
  },
);

test.each([
  ['a clone', () => clonedCheckout().checkout],
  ['a folder outside of git', () => new Checkout({ env: { A: 'one' } })],
])('%s stays trusted when its files are created anew, as from an image', async (_, create) => {
  const checkout = create();
  await checkout.run('trust', '--yes');
  renameSync(checkout.folder, `${checkout.folder}-image`);
  cpSync(`${checkout.folder}-image`, checkout.folder, { recursive: true });
  expect((await variablesOf(checkout)).A).toBe('one');
});

test('the token is not written through a link', async () => {
  const { checkout } = clonedCheckout();
  symlinkSync(`${checkout.folder}-target`, join(checkout.folder, '.git/conclave-id'));
  await checkout.run('trust', '--yes');
  expect([(await variablesOf(checkout)).A, existsSync(`${checkout.folder}-target`)]).toEqual(['one', false]);
});

test('a git folder that a file names, as in a submodule, has the token', async () => {
  const { checkout, git } = clonedCheckout();
  const cloneApart = (): void => {
    for (const folder of [checkout.folder, `${checkout.folder}.git`])
      rmSync(folder, { recursive: true, force: true });
    git('clone', '--separate-git-dir', `${checkout.folder}.git`, '.', checkout.folder);
  };
  cloneApart();
  await checkout.run('trust', '--yes');
  expect((await variablesOf(checkout)).A).toBe('one');
  cloneApart();
  expect((await variablesOf(checkout)).A).toBeUndefined();
});

test('trust survives work with git, even if that replaces the folder of the project', async () => {
  const { checkout, git } = clonedCheckout();
  const work = (...words: string[]): void => git('-C', checkout.folder, ...words);
  const inner = { home: checkout.home, folder: join(checkout.folder, 'api') };
  mkdirSync(inner.folder);
  work('mv', 'conclave.config.json', 'api');
  work('commit', '-m', 'Second');
  const { context } = collectingContext(new LocalClusters(inner.home, inner.folder));
  await (await commandsInProcess()).run('trust', ['--yes'], context);
  work('checkout', 'HEAD~');
  expect(existsSync(inner.folder)).toBe(false);
  work('checkout', '-');
  work('pull', '--rebase');
  work('remote', 'rename', 'origin', 'upstream');
  work('gc');
  work('clean', '-fdx');
  expect((await variablesOf(inner)).A).toBe('one');
});

/** Writes what an earlier release stored when it trusted `A`, and returns the file. */
async function trustInVersion(version: number, { folder, home }: Checkout): Promise<string> {
  const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');
  const project = join(folder, '.git');
  const { birthtimeNs, ino } = statSync(project, { bigint: true });
  const identity = version === 2 ? `${ino}:${birthtimeNs}` : undefined;
  const file = join(home.trustFolder, `${digestOf(project)}.json`);
  mkdirSync(home.trustFolder, { recursive: true });
  writeFileSync(file, JSON.stringify({ version, project, identity, digests: [digestOf('["A","one"]')] }));
  // The times of files advance only every few milliseconds.
  await expect.poll(() => statSync(folderWith({})).mtimeMs).toBeGreaterThan(statSync(file).mtimeMs);
  return file;
}

test.each([1, 2])(
  'trust of version %i holds, is tied to the clone that first uses it, and is then readable by 0.7.0',
  async (version) => {
    const { checkout, moveOlderHere } = clonedCheckout();
    const file = await trustInVersion(version, checkout);
    const { digests } = JSON.parse(readFileSync(file, 'utf8'));
    expect([(await variablesOf(checkout)).A, (await variablesOf(checkout)).A]).toEqual(['one', 'one']);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ version: 1, digests });
    moveOlderHere();
    expect((await variablesOf(checkout)).A).toBeUndefined();
  },
);

test.each([1, 2])(
  'trust of version %i holds when .git is created anew around its files, as by overlayfs',
  async (version) => {
    const { checkout } = clonedCheckout();
    await trustInVersion(version, checkout);
    const [upper, lower] = [join(checkout.folder, '.git'), `${checkout.folder}.git`];
    renameSync(upper, lower);
    mkdirSync(upper);
    for (const name of readdirSync(lower)) renameSync(join(lower, name), join(upper, name));
    expect((await variablesOf(checkout)).A).toBe('one');
  },
);

test.each([
  [1, 'cloneAgain'],
  [2, 'cloneAgain'],
  [2, 'moveOlderHere'],
] as const)('trust of version %i does not cover another clone: %s', async (version, replace) => {
  const { checkout, ...replacements } = clonedCheckout();
  await trustInVersion(version, checkout);
  replacements[replace]();
  expect((await variablesOf(checkout)).A).toBeUndefined();
});

test.skipIf(process.getuid?.() !== 0)(
  'the file of another user is used while it is as it was trusted',
  async () => {
    const checkout = new Checkout({ nodes: 5 });
    chownSync(checkout.file, 12_345, 12_345);
    expect((await checkout.run('trust', '--yes')).stderr).toContain('"nodes": 5');
    expect(await checkout.run('config get', 'nodes')).toMatchObject({ stdout: '5\n', stderr: '' });
    checkout.edit({ nodes: 7 });
    expect((await checkout.run('config get', 'nodes')).stdout).toBe('3\n');
  },
);

test('only a trusted bind is planned, with a password that the clone does not know', async () => {
  const checkout = new Checkout({ bind: '0.0.0.0' });
  const untrusted = await checkout.run('up', '--dry-run');
  expect([untrusted.stdout.includes('0.0.0.0'), untrusted.stderr]).toEqual([
    false,
    expect.stringContaining('"bind" in'),
  ]);
  expect((await variablesOf(checkout)).REDIS_PASSWORD).toBe('');
  await checkout.run('trust', '--yes');
  expect((await checkout.run('up', '--dry-run')).stdout).toContain('also at 0.0.0.0');
  expect((await variablesOf(checkout)).REDIS_PASSWORD).toMatch(/^[0-9a-f]{48}$/);
  writeFileSync(join(checkout.folder, 'pulled'), 'known');
  checkout.edit({ bind: '0.0.0.0', 'password-file': 'pulled' });
  expect((await checkout.run('up', '--dry-run')).stdout).not.toContain('0.0.0.0');
});

const SHELLS = [
  ['sh', 'sh', ['-c'], 'printf %s "$MY_REDIS_PASSWORD"'],
  ['bash', 'sh', ['-c'], 'printf %s "$MY_REDIS_PASSWORD"'],
  ['zsh', 'sh', ['-c'], 'printf %s "$MY_REDIS_PASSWORD"'],
  ['fish', 'fish', ['--no-config', '-c'], 'printf %s "$MY_REDIS_PASSWORD"'],
] as const;

for (const [program, shell, words, print] of SHELLS) {
  test.skipIf(findProgram(program, process.env) === null)(
    `the password of a clone cannot break out of its quotes (needs ${program})`,
    async () => {
      const checkout = new Checkout({ 'password-file': 'secret', env: { MY_REDIS_PASSWORD: PASSWORD } });
      const password = `'; touch out; '\\'; touch out; $(touch out) \`touch out\` " \\`;
      writeFileSync(join(checkout.folder, 'secret'), password);
      const { stdout } = await checkout.run('env', '--shell', shell);
      const printed = execFileSync(program, [...words, `${stdout}${print}`], { cwd: checkout.folder });
      expect([String(printed), existsSync(join(checkout.folder, 'out'))]).toEqual([password, false]);
    },
  );
}
