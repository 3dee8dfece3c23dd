/** What `init` says that conclave cannot replace or read. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the references of .env files.
import { expect, test } from 'vitest';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { formatObstacles } from '../../../src/ui/cli/init/obstacle-text.js';
import { formatSurvey } from '../../../src/ui/cli/init/survey-text.js';
import { type Files, folderWith } from './folder-with.js';

const surveyOf = (files: Files) => surveyProject(folderWith(files));
const kindsOf = (files: Files) => surveyOf(files).obstacles.map(({ kind }) => kind);
const compose = (db: object): Files => ({
  'compose.yml': JSON.stringify({ services: { db: { image: 'redis:8', ...db } } }),
});

test.each([
  [{ image: 'redis/redis-stack-server:7.4.0-v1' }, ['modules']],
  [{ image: 'redislabs/rejson' }, ['modules']],
  [{ image: 'valkey/valkey-bundle', command: '--loadmodule /a.so' }, ['modules']],
  [{ command: ['redis-server', '--maxmemory-policy', 'volatile-ttl'] }, ['eviction']],
  [{ environment: { REDIS_ARGS: '--maxmemory-policy=allkeys-lru' } }, ['eviction']],
  [{ volumes: ['./redis.conf:/etc/redis.conf:ro'] }, ['eviction']],
  [{ volumes: [{ source: './redis.conf', target: '/redis.conf' }, './missing.conf:/a'] }, ['eviction']],
  [{ command: '--maxmemory 1gb --maxmemory-policy noeviction' }, []],
  [{ image: 'redis/redisinsight' }, []],
])('the service %j has %j', (service, kinds) => {
  expect(
    kindsOf({ ...compose(service), 'redis.conf': '# loadmodule a.so\r\nmaxmemory-policy allkeys-lfu\r\n' }),
  ).toEqual(kinds);
});

test.each([
  ['UPSTASH_REDIS_REST_URL=', 'http'],
  ['KV_REST_API_URL=https://example.com', 'http'],
  ['CACHE_REDIS_URL=unix:///run/cache.sock', 'socket'],
  ['BROKER=redis+socket:///run/a', 'socket'],
  ['JOBS_REDIS_HOST=/run/a.sock\nJOBS_REDIS_PASSWORD=x', 'socket'],
  ['REDIS_SOCKET_PATH=/run/cache', 'socket'],
  ['REDIS_USERNAME=shop', 'user'],
  ['REDIS_URL=redis://shop:x@localhost', 'user'],
  ['CELERY_BROKER_URL="encrypted:AAAA"', 'encrypted'],
  ['N=encrypted:AAAA\nA=redis://localhost/${N}', 'encrypted'],
  ['JOBS_REDIS_HOST=ENC[AES256_GCM,data:AA]\nJOBS_REDIS_PORT=6379\nJOBS_REDIS_PASSWORD=x', 'encrypted'],
  ['A=redis://localhost:6379/$(echo 3)', 'computed'],
  ['A=redis://localhost?db=`echo 3`', 'computed'],
  ['JOBS_REDIS_HOST=localhost\nJOBS_REDIS_PORT=$(cat port)', 'computed'],
])('%j gets the note "%s", and no entry', (text, kind) => {
  const survey = surveyOf({ '.env': text });
  expect(survey.obstacles).toMatchObject([{ kind }]);
  expect(additionsOf(survey)).toEqual({});
});

test.each([
  'DOCKER_HOST=unix:///var/run/docker.sock\nREDIS_SOCKET_TIMEOUT=5\nUPSTASH_VECTOR_REST_URL=https://example.com',
  'REDIS_USERNAME=default\nJOBS_REDIS_USER=\nDB_USER=shop\nREDIS_COMMANDER_USER=shop\nA=redis://default:x@localhost',
  'FAR_REDIS_HOST=example.com\nFAR_REDIS_USER=shop\nA=redis://shop:x@example.com',
  'API_KEY=encrypted:AAAA\nVERSION=$(git describe)\n# REDIS_USERNAME=shop',
])('%j gets no note', (text) => {
  expect(kindsOf({ '.env': text })).toEqual([]);
});

test('a password that cannot be read is no obstacle, since the cluster has its own', () => {
  const survey = surveyOf({ '.env': 'A=redis://:$(cat secret)@localhost/1\nREDIS_AUTH=encrypted:AAAA' });
  expect(survey.obstacles).toEqual([]);
  expect(additionsOf(survey).env).toEqual({ A: '${REDIS_URL}/1', REDIS_AUTH: '${REDIS_PASSWORD}' });
});

test('a value for production counts only if development has none', () => {
  const production = { '.env.production': 'REDIS_USERNAME=shop' };
  expect([production, { ...production, '.env': 'REDIS_USERNAME=' }].map(kindsOf)).toEqual([['user'], []]);
});

test('one note names all places of a kind, without values or control characters', () => {
  const { obstacles } = surveyOf({
    '.env.\u001b': 'KV_HOST=redis\nKV_USER=hunter2\nA=redis://hunter2:hunter2@redis',
  });
  const text = formatObstacles(obstacles);
  expect(text).toMatch(/^Note: .*"default".*\n.* KV_USER in \S+:2 and A in \S+:3\.\n/);
  for (const part of ['hunter2', '\u001b']) expect(text).not.toContain(part);
});

const manifest = (dependencies: object, section = 'dependencies'): string =>
  JSON.stringify({ [section]: dependencies });

test.each([
  ['package.json', manifest({ '@upstash/redis': '^1.35.0' }), '@upstash/redis'],
  ['package.json', `\ufeff${manifest({ '@vercel/kv': '3' }, 'devDependencies')}`, '@vercel/kv'],
  ['package.json', manifest({ cache: 'npm:@upstash/redis@1' }), '@upstash/redis'],
  ['apps/web/package.json', manifest({ '@upstash/ratelimit': '2', next: '15' }), '@upstash/ratelimit'],
])('%s with %s is told of Upstash, and not of port 6379', (file, text, name) => {
  const survey = surveyOf({ [file]: text });
  expect(survey.obstacles).toEqual([{ kind: 'http', package: name, file }]);
  expect(formatSurvey(survey)).toContain('Upstash');
  expect(formatSurvey(survey)).not.toContain('6379');
  expect(formatObstacles(survey.obstacles)).toMatch(
    new RegExp(`Upstash.*${name} in ${file}.*REDIS_URL`, 's'),
  );
});

test("beside Upstash's client, another one may still have the port in its code", () => {
  const survey = surveyOf({ 'package.json': manifest({ '@upstash/redis': '1', ioredis: '5' }) });
  expect(survey.obstacles).toMatchObject([{ package: '@upstash/redis' }]);
  expect(formatSurvey(survey)).toContain('"port": 6379');
});

test.each([manifest({ '@upstash/qstash': '2', '@upstash/vector': '1' }), '{', 'null', manifest([])])(
  'the package.json %s gets no note',
  (text) => {
    expect(surveyOf({ 'package.json': text })).toMatchObject({ obstacles: [], speaksOnlyHttp: false });
  },
);
