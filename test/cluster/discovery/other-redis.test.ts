/** What `dev` and `run --project` learn from the settings of a project before their command starts. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the references of .env files.

import { expect, test } from 'vitest';
import { DEV_REACH } from '../../../src/cluster/discovery/limits.js';
import { findOtherRedis, type OtherRedis } from '../../../src/cluster/discovery/other-redis.js';
import type { Use } from '../../../src/cluster/discovery/settings-files.js';
import { describeOtherRedis, listedSources } from '../../../src/ui/cli/notes/other-redis-text.js';
import { type Files, folderWith } from './folder-with.js';

const OWN = { REDIS_URL: 'redis://127.0.0.1:7404', REDIS_HOST: '127.0.0.1', REDIS_PORT: '7404' };

function otherRedis(files: Files, inherited = {}, mapped = {}, use: Use = 'dev'): OtherRedis {
  const variables = { ...OWN, ...mapped };
  return findOtherRedis({
    folder: folderWith(files),
    reach: DEV_REACH,
    use,
    inherited,
    variables,
    ports: [7404],
  });
}

/** Paths start at the working directory, and so lead through the temporary folder. */
const withinProject = (text: string): string => text.replaceAll(/\S*\/conclave-[^/]*\//g, '');

function lineFor(...situation: Parameters<typeof otherRedis>): string | null {
  const line = describeOtherRedis(otherRedis(...situation));
  return line && withinProject(line);
}

test('an address that would lose its options gets a note', () => {
  expect(lineFor({ '.env': 'REDIS_URL=redis://localhost?keyPrefix=shop:&password=secret' })).toContain(
    'REDIS_URL in .env has ?keyPrefix=shop:, but gets an address without it',
  );
});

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

test('tests and dev each load their own files, in the order of the loaders', () => {
  const files = {
    '.env': 'A=redis://localhost\nB=redis://localhost',
    '.env.local': 'C=redis://localhost',
    '.env.development': 'D=redis://localhost',
    '.env.development.local': 'C=redis://example.com',
    '.env.test': 'A=redis://example.com\nE=redis://localhost\nF=redis://localhost',
    '.env.test.local': 'F=redis://example.com',
    '.env.test.example': 'G=redis://localhost',
    'api/.env.testing': 'H=redis://localhost',
  };
  const remaining = (use: Use) =>
    otherRedis(files, {}, {}, use)
      .remaining.map((one) => withinProject(listedSources([one])))
      .sort();
  expect(remaining('dev')).toEqual(['A in .env', 'B in .env', 'D in .env.development']);
  expect(remaining('tests')).toEqual([
    'B in .env',
    'C in .env.local',
    'E in .env.test',
    'H in api/.env.testing',
  ]);
});

test('tests get no advice to put their database number into the file that dev uses too', () => {
  expect(lineFor({ '.env.test': 'REDIS_URL=redis://localhost/9' }, {}, {}, 'tests')).toBeNull();
});

test('each local port that the settings call a Redis is watched', () => {
  const files = {
    '.env':
      'REDIS_URL=redis://localhost:6390\nKV_REDIS_HOST=localhost\nKV_REDIS_PORT=7001\nFAR=redis://example.com:7002\nOWN=redis://localhost:7404',
    '.env.example': 'OUTER=7005\nB=redis://localhost:7006',
    'compose.yml':
      'services: { a: { image: redis/redis-stack, ports: ["127.0.0.1:${OUTER:-7004}:6379", "8001:8001"] }, web: { ports: ["80:80"] } }',
  };
  const { ports } = otherRedis(files, { CACHE_URL: 'redis://127.0.0.1:7003' });
  expect([...ports].sort()).toEqual([6390, 7001, 7003, 7004, 7006]);
});

test('a map that leads two servers to the cluster gets a warning', () => {
  const files = { '.env': 'A=redis://localhost:6379/0\nB=redis://localhost:6380/0' };
  const lineWith = (B: string) => lineFor(files, {}, { A: `${OWN.REDIS_URL}/0`, B });
  for (const merged of [OWN.REDIS_URL, `${OWN.REDIS_URL}/5`])
    expect(lineWith(merged)).toMatch(/^A and B name different Redis servers, but share the cluster/);
  expect(lineWith('redis://localhost:6380')).toBeNull();
});

test('a map that drops the name of a stream gets a warning', () => {
  const lineWith = (A: string) => lineFor({ '.env': 'A=redis://localhost/orders' }, {}, { A });
  expect(lineWith(OWN.REDIS_URL)).toContain('has /orders, but gets an address without it');
  expect(lineWith(`${OWN.REDIS_URL}/orders`)).toBeNull();
});

test('two hosts that share the cluster get a warning, whatever their databases', () => {
  const files = { 'app.env': 'REDIS_HOST=one\nB_REDIS_HOST=two\nB_REDIS_DB=0' };
  const mapped = { B_REDIS_HOST: OWN.REDIS_HOST };
  for (const env of [mapped, { ...mapped, B_REDIS_DB: '1' }])
    expect(lineFor(files, {}, env)).toMatch(/^REDIS_HOST and B_REDIS_HOST name different/);
});

test('a reference is resolved in the other files that are loaded', () => {
  expect(lineFor({ '.env': 'H=example.com', '.env.local': 'A=redis://${H}:6379' })).toBeNull();
});

test.each<[Files, readonly string[], object?, object?]>([
  [{ '.env': 'A=rediss://:x@cache.example.com', '.env.test': 'B=redis://[2001:db8::1]/2' }, ['B', 'A']],
  [{ '.env': 'A_REDIS_HOST=192.0.2.1\nA_REDIS_PORT=6379\nA_REDIS_PASSWORD=x.y' }, ['A_REDIS_HOST']],
  [
    { '.env': 'REDIS_SENTINELS=one:26379,b.example.com:26379\nA=redis+cluster://:x@example.com' },
    ['REDIS_SENTINELS', 'A'],
  ],
  [{ '.env': 'KV_REST_API_URL=https://example.com\nKV_REST_API_TOKEN=a.b' }, ['KV_REST_API_URL']],
  [{}, ['B', 'A'], { A: 'redis://example.com' }, { B: 'redis://example.com' }],
  [{ '.env': 'REDIS_URL=redis://example.com\nA=${REDIS_URL}/1\nB=redis://example.com' }, [], { B: '' }],
  [{ '.env': 'A=redis://example.com', '.env.test': 'A=redis://cache.localhost' }, []],
  [{ '.env.production': 'A=redis://example.com', '.env.example': 'B=redis://example.com' }, []],
  [{ '.env': 'DB_URL=postgres://example.com\nREDIS_VERSION=7.2\nREDIS_NODES=3\nREDIS_HOSTS=a,b' }, []],
])('with %j, tests reach another machine through %j', (files, names, inherited, mapped) => {
  expect(otherRedis(files, inherited, mapped, 'tests').remote.map(({ name }) => name)).toEqual(names);
});
