/** Runs programs with real clients, whose first reply is lost. A comment at the end of a line names each expected place. */
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { controlOf } from '../../../src/cluster/api/backend.js';
import { beginFault } from '../../../src/cluster/api/faults/begin-fault.js';
import { adapterEnvironment } from '../../../src/verify/explore/adapters/environment.js';
import { PLACES_VARIABLE, WAITS_VARIABLE } from '../../../src/verify/explore/adapters/protocol.js';
import type { Frame } from '../../../src/verify/explore/exploration.js';
import { placesIn } from '../../../src/verify/explore/suite/places.js';
import { CURRENT_PYTHON, NPM_INSTALL, NPM_PACKAGES } from '../../applications/programs.js';
import { Cluster, hasProgram } from '../../process/cluster.js';
import { temporaryFolder } from '../../temporary-folder.js';

const TIMEOUT_MS = 60_000;
const RESENT = ['count first', 'again', 'count second'];
const BATCHES = ['transaction', 'pipeline', 'pipeline'];
const IOREDIS = [...RESENT, ...BATCHES, 'script', 'flushed', 'again'];
const NODE_REDIS = ['count first', 'count second', ...BATCHES, 'flushed', 'again'];
const PYTHON = [...RESENT, ...BATCHES, 'flushed', 'again'];

let cluster: Cluster;
beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 1 });
});
afterAll(() => cluster.close());

function namesOf(frames: readonly Frame[]): string {
  const lines = frames.map(({ file, line }) => readFileSync(file, 'utf8').split('\n')[line - 1]!);
  return lines.flatMap((line) => / (?:#|\/\/) (\w+)$/.exec(line)?.[1] ?? []).join(' ');
}

/** The place of each request before the one in which the program hangs. */
async function placesOf(
  [program, ...words]: string[],
  packages = resolve('node_modules'),
): Promise<string[]> {
  const cwd = temporaryFolder();
  const file = join(cwd, 'places');
  cpSync('test/verify/explore/fixtures/places', cwd, { recursive: true });
  symlinkSync(packages, join(cwd, 'node_modules'));
  writeFileSync(file, '');
  const { backend, members } = cluster;
  const recorder = await controlOf(backend).record(
    { notesRequests: true, keepsClients: false },
    { timeoutMs: TIMEOUT_MS },
  );
  await beginFault(backend, ['command', '@write', 'lose-reply', '--times', '1'], TIMEOUT_MS);
  const env = adapterEnvironment({
    PATH: process.env.PATH,
    TMPDIR: temporaryFolder(),
    REDIS_URL: `redis://127.0.0.1:${members[0]!.clientPort}`,
    [PLACES_VARIABLE]: file,
    [WAITS_VARIABLE]: '1',
  });
  const child = execa(program!, words, { cwd, env, extendEnv: false, reject: false, stderr: 'inherit' });
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await child;
  });
  const waiting = (): string => namesOf(placesIn(readFileSync(file, 'utf8'), []).waiting);
  await expect.poll(waiting, { timeout: TIMEOUT_MS }).toBe('hang');
  const requests = recorder.read().requests.filter(({ commands }) => commands[0]?.name !== 'BLPOP');
  const { calls } = placesIn(readFileSync(file, 'utf8'), requests);
  const all = requests.map((request) => calls.get(request));
  return all.map((call, at) => (call && all.indexOf(call) < at ? 'again' : namesOf(call?.frames ?? [])));
}

/** A folder of packages in which `name` is the one that is installed as `installed`. */
function packagesWith(name: string, installed: string): string {
  const folder = temporaryFolder();
  symlinkSync(resolve('node_modules', installed), join(folder, name));
  return folder;
}

test.each(['ioredis-5', 'ioredis'])(
  '%s, whose first command waits in the offline queue',
  async (installed) => {
    expect(await placesOf([process.execPath, 'ioredis.cjs'], packagesWith('ioredis', installed))).toEqual(
      IOREDIS,
    );
  },
);

test.each(['redis-5', 'redis'])('node-%s', async (installed) => {
  expect(await placesOf([process.execPath, 'node-redis.cjs'], packagesWith('redis', installed))).toEqual(
    NODE_REDIS,
  );
});

test.skipIf(!existsSync(NPM_PACKAGES))(`ioredis in the sandbox of Jest (needs ${NPM_INSTALL})`, async () => {
  const config = JSON.stringify({ testRegex: 'ioredis.cjs', transform: {} });
  expect(await placesOf(['node_modules/.bin/jest', '-i', '--config', config], NPM_PACKAGES)).toEqual(IOREDIS);
});

test('compiled code with an inline source map', async () => {
  expect(await placesOf([process.execPath, 'compiled.cjs'])).toEqual(IOREDIS);
});

test('TypeScript under Vitest', async () => {
  expect(await placesOf(['node_modules/.bin/vitest', 'run'])).toEqual(RESENT);
});

for (const file of ['blocking.py', 'awaiting.py']) {
  test.skipIf(!CURRENT_PYTHON.interpreter)(`${file} (needs ${CURRENT_PYTHON.needs})`, async () => {
    expect(await placesOf([CURRENT_PYTHON.interpreter!, file])).toEqual(PYTHON);
  });

  test.skipIf(!['redis', 'coverage'].every((name) => existsSync(`/usr/lib/python3/dist-packages/${name}`)))(
    `${file} under coverage.py (needs python3-redis and python3-coverage)`,
    async () => {
      expect(await placesOf(['/usr/bin/python3', '-m', 'coverage', 'run', file])).toEqual(PYTHON);
    },
  );
}

test.skipIf(!hasProgram('ruby'))('redis-rb (needs ruby-redis)', async () => {
  expect(await placesOf(['ruby', 'client.rb'])).toEqual([...RESENT, ...BATCHES, 'script']);
});
