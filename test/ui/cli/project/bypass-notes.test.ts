/** When `dev` says that it is bypassed, and when it stays silent. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the references of .env files.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { isListenedOn } from '../../../../src/base/process/connections.js';
import { noteBypasses } from '../../../../src/ui/cli/project/discovery/bypass-notes.js';
import { DEV_REACH } from '../../../../src/ui/cli/project/discovery/limits.js';
import { describeOtherRedis, findOtherRedis } from '../../../../src/ui/cli/project/discovery/other-redis.js';
import { ClusterInProcess } from '../../../cluster/api/in-process/cluster.js';
import { type Files, folderWith } from './folder-with.js';

const OWN = { REDIS_URL: 'redis://127.0.0.1:7404', REDIS_HOST: '127.0.0.1', REDIS_PORT: '7404' };

function lineFor(files: Files, inherited = {}, mapped = {}): string | null {
  const folder = folderWith(files);
  const variables = { ...OWN, ...mapped };
  const found = findOtherRedis({ folder, reach: DEV_REACH, inherited, variables, ports: [7404] });
  return (
    describeOtherRedis(found)?.replaceAll(new RegExp(`\\S*${folder.split('/').at(-1)}/`, 'g'), '') ?? null
  );
}

test('one line names the variables of another local Redis, and a replaced database', () => {
  const files = {
    '.env': 'REDIS_URL=redis://:secret@localhost/2\nJOBS_URL=redis://:secret@localhost',
    'apps/api/.env.local': 'KV_HOST=localhost\nKV_PORT=6379\nKV_PASSWORD=secret',
  };
  expect(lineFor(files, { CACHE_URL: 'redis://cache' })).toBe(
    'CACHE_URL, JOBS_URL in .env, KV_HOST in apps/api/.env.local and KV_PORT in apps/api/.env.local still point to another local Redis; REDIS_URL in .env has database 2, but gets database 0. To change that, use "env" in conclave.config.json. See: conclave init',
  );
});

test.each<[string, Files, object?, object?]>([
  [
    'dev sets them',
    { '.env': 'REDIS_URL=redis://localhost/0\nREDIS_HOST=redis\nREDIS_PORT=6379\nREDIS_AUTH=x' },
  ],
  ['they are mapped', { '.env': 'A=redis://localhost/1' }, {}, { A: `${OWN.REDIS_URL}/2` }],
  ['they follow those of dev', { '.env': 'REDIS_URL=redis://localhost\nA=${REDIS_URL}/1' }],
  ['they lead to the cluster', { '.env': 'A=redis://localhost:7404' }],
  ['the environment overrides them', { '.env': 'A=redis://localhost' }, { A: OWN.REDIS_URL }],
  ['a nearer file overrides them', { '.env': 'A=redis://localhost', '.env.local': 'A=amqp://localhost' }],
  ['they name another host', { '.env': 'A=redis://example.com' }],
  ['no program loads them', { '.env': '# A=redis://localhost', '.env.example': 'A=redis://localhost' }],
])('variables get no line if %s', (_, files, inherited, mapped) => {
  expect(lineFor(files, inherited, mapped)).toBeNull();
});

async function notesOf(
  backend: ClusterInProcess,
  files: Files,
  meanwhile: () => Promise<unknown>,
): Promise<string> {
  const run = {
    startedMs: Date.now(),
    backend,
    folder: folderWith(files),
    command: ['npm', 'start'],
    variables: OWN,
  };
  await meanwhile();
  const notes: string[] = [];
  await noteBypasses(run, (note) => notes.push(note), new AbortController().signal, 0);
  return notes.join('');
}

test('if only conclave has connected, a note gives the likely causes', async () => {
  const cluster = await ClusterInProcess.start();
  const text = await notesOf(
    cluster,
    { 'turbo.json': '', '.env': 'REDIS_URL=redis://localhost' },
    async () => {
      const keys = await cluster.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 5000 });
      await keys.put('a', '1').finally(() => keys.close());
    },
  );
  expect(text).toMatch(/no client has connected.*\n.*--env-mode=loose\n.*prefer REDIS_URL in \S*\.env to/);
});

test('a client that has come to any node and left again prevents the note', async () => {
  const cluster = await ClusterInProcess.start();
  const { clientPort: port, host } = cluster.node('n3');
  const visit = () => once(connect({ host, port }).end('PING\r\n').resume(), 'close');
  expect(await notesOf(cluster, {}, visit)).not.toContain('no client');
});

test('the end of the command ends the wait', async () => {
  const run = {
    startedMs: Date.now(),
    backend: await ClusterInProcess.start(),
    folder: folderWith({}),
    command: ['true'],
    variables: OWN,
  };
  const notes: string[] = [];
  await noteBypasses(run, (note) => notes.push(note), AbortSignal.abort(), 3_600_000);
  expect(notes.join()).not.toContain('no client');
});

test('a listener is found without a connection to it', async () => {
  let connections = 0;
  const server = createServer(() => (connections += 1)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await isListenedOn(port)).toBe(true);
  await once(server.close(), 'close');
  expect([await isListenedOn(port), connections]).toEqual([false, 0]);
});
