/** What `init` finds in the files of a project. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the references of .env and Compose files.

import { expect, test } from 'vitest';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { describeFinding, formatNeededTrust, formatSurvey } from '../../../src/ui/cli/init/survey-text.js';
import { type Files, folderWith } from './folder-with.js';

const URL = '${REDIS_URL}';
const HOST = '${REDIS_HOST}';
const PORT = '${REDIS_PORT}';
const PASSWORD = '${REDIS_PASSWORD}';

const surveyOf = (files: Files) => surveyProject(folderWith(files));
const envOf = (files: Files) => additionsOf(surveyOf(files)).env ?? {};

test.each([
  ['A=redis://localhost', { A: URL }],
  ['export A = "rediss://user:p@s/s:w@127.0.0.1:6380/3" # note', { A: `${URL}/3` }],
  ["A='redis://[::1]:6379/0?timeout=5'", { A: `${URL}/0?timeout=5` }],
  ['A=redis://cache?db=4', { A: `${URL}/4` }],
  [
    'A=redis://localhost/orders\nB=redis://localhost/dead/shop/1',
    { A: `${URL}/orders`, B: `${URL}/dead/shop/1` },
  ],
  ['A=redis://localhost/orders?auth=secret&dbindex=2', { A: `${URL}/orders?dbindex=2` }],
  ['A=redis://localhost?stream=orders&group=shop', { A: `${URL}?stream=orders&group=shop` }],
  ['REDIS_URL=redis://localhost/0/cache', { REDIS_URL: `${URL}/0/cache` }],
  ['A=redis://localhost/1/', { A: `${URL}/1` }],
  ['A=redis://localhost./1', { A: `${URL}/1` }],
  ['REDIS_AUTH=word:1234', { REDIS_AUTH: PASSWORD }],
  ['A=redis://:6379/2', { A: `${URL}/2` }],
  ['A=valkeys://cache/2', { A: `valkeys://${HOST}:${PORT}/2` }],
  ['A=tcp://cache:6379', { A: `tcp://${HOST}:${PORT}` }],
  ['REDIS_URL=redis://redis:6379/2', { REDIS_URL: `${URL}/2` }],
  ['REDIS_ADDR=localhost:6390', { REDIS_ADDR: `${HOST}:${PORT}` }],
  ['ConnectionStrings__Redis=store,password=x', { ConnectionStrings__Redis: `${HOST}:${PORT}` }],
  ['# A=redis://localhost/1', { A: `${URL}/1` }],
  ['#A=redis://localhost/1\nA=redis://localhost/2', { A: `${URL}/2` }],
  ['A=redis://localhost/1\nA=redis://localhost/2', { A: `${URL}/2` }],
  ['N=5\nA=redis://${H:-${G:-cache}}:$REDIS_PORT/${N}', { A: `${URL}/5` }],
  ['A=${REDIS_URL}/1', { A: `${URL}/1` }],
  ['redis__host=db\nredis__port=7000', { redis__host: HOST, redis__port: PORT }],
  ['KV_HOST=localhost\nKV_PORT=6379\nKV_PASS=', { KV_HOST: HOST, KV_PORT: PORT, KV_PASS: PASSWORD }],
  ['JOBS_REDIS_HOST=redis', { JOBS_REDIS_HOST: HOST, JOBS_REDIS_PORT: PORT }],
  ['REDIS_HOST=redis\nREDIS_AUTH=secret', { REDIS_AUTH: PASSWORD }],
])('%j is mapped', (text, env) => {
  expect(envOf({ '.env': text })).toEqual(env);
});

test.each([
  'REDIS_URL=redis://localhost:6379/0\nREDIS_HOST=redis\nREDIS_PORT=6379\nREDIS_PASSWORD=null',
  'A=redis://cache.example.com\nB=redis://10.0.0.5\nC=redis://[2001:db8::1]\nD=redis://localhost@example.com',
  'A=redis://localhost/run/redis.sock\nB=redis://localhost/<stream>',
  'REDIS_PUBLISH_IP=127.0.0.1',
  'JOBS_REDIS_HOST=example.com\nJOBS_REDIS_PORT=6379\nJOBS_REDIS_PASSWORD=x',
  'BROKER_URL=amqp://rabbit\nCACHE_URL=memcached://cache\nDB_URL=postgres://redis\nREDIS_REST_URL=http://localhost',
  'CACHE_HOST=localhost\nCACHE_PORT=11211\nCACHE_PASSWORD=x\nHOST=localhost\nPORT=6379',
  'CACHE_DRIVER=redis\nREDIS_CLIENT=predis\nREDIS_AUTH=true\nREDIS_TTL=6379\nUSE_REDIS=1',
  'FORWARD_REDIS_PORT=6379\nREDIS_ADMIN_PORT=8001\nREDIS_SENTINEL_HOST=localhost\nWAIT_HOSTS=redis:6379',
  'REDIS_TAG=redis:7\nREDIS_KEY_PREFIX=shop:1\nREDIS_PORT=127.0.0.1:7654',
  'REDIS_SERVERS=one:26379,two:26379\nA=redis://one/1,redis://two/2',
  'BROKER_URL=amqp://rabbit\n# BROKER_URL=redis://localhost',
  '# Example: redis://localhost\nKEY="one\nA=redis://localhost\n"',
  'spring.redis.url=redis://localhost\nCONCLAVE_A=redis://localhost',
])('%j is left alone', (text) => {
  expect(envOf({ '.env': text })).toEqual({});
});

test('the files that programs load decide before examples, Compose files and deployments', () => {
  const files = {
    '.env.local': 'A=redis://localhost/1\nREMOTE=redis://example.com',
    '.env': 'A=redis://localhost/2\nB=redis://localhost/2',
    '.env.example':
      'B=redis://localhost/3\nC=redis://localhost/3\nREMOTE=redis://localhost\nD=redis://example.com',
    'compose.yaml': 'services: { web: { environment: [C=redis://redis/4, D=redis://redis/4] } }',
    '.env.production': 'D=redis://redis/5',
    '.env.test': 'REDIS_URL=redis://localhost/9',
  };
  expect(envOf(files)).toEqual({ A: `${URL}/1`, B: `${URL}/2`, C: `${URL}/3`, D: `${URL}/4` });
});

test('workspaces are searched, but not dependencies, other checkouts or what is too deep', () => {
  const paths = ['apps/api/.env.sample', '.devcontainer/backend.env', 'a/b/c/env.template'];
  const skipped = ['node_modules/x/.env', 'a/b/c/d/.env', 'other/.env', 'src/env.ts', 'examples/.env'];
  const files = [...paths, ...skipped].map((path, place) => [path, `V${place}=redis://localhost`]);
  const { findings } = surveyOf({ ...Object.fromEntries(files), 'other/.git': '' });
  expect(findings.map(({ file }) => file).sort()).toEqual(paths.sort());
});

test('a Compose file is read with its anchors, variables and env_file, and without its servers', () => {
  const survey = surveyOf({
    'docker/.env.example': 'NUMBER=7\nREDIS_OUTER_PORT=6379',
    'docker/settings/.web': 'FROM_FILE=redis://store/8',
    'docker/docker-compose.yml': `
x-shared: &shared
  JOBS_URL: redis://:\${SECRET:?}@store:6379/\${NUMBER:-1}
  REPLACED: redis://store
services:
  web:
    env_file: [{ path: settings/.web }, missing.env]
    ports: !reset []
    environment:
      <<: [*shared]
      REPLACED: amqp://rabbit
      CACHE_HOST: store
      CACHE_PORT: 6380
  worker:
    environment:
      - LOCKS=\${LOCKS:-redis://store/2}
      - PASSED_ON
  store:
    image: valkey/valkey:8
    command: [valkey-server, --notify-keyspace-events, Ex]
    ports: ["\${REDIS_OUTER_PORT}:6379"]
    environment: { REDIS_MASTER_HOST: store }
  metrics:
    image: someone/redis_exporter
    environment: { REDIS_ADDR: "store:6379" }
`,
  });
  expect(additionsOf(survey)).toEqual({
    'notify-keyspace-events': 'Ex',
    env: {
      JOBS_URL: `${URL}/7`,
      CACHE_HOST: HOST,
      CACHE_PORT: PORT,
      LOCKS: `${URL}/2`,
      FROM_FILE: `${URL}/8`,
    },
  });
  expect(formatSurvey(survey)).toMatch(/JOBS_URL +docker\/docker-compose.yml:3 /);
});

test('a name that means something else to another service is left alone', () => {
  const services =
    'services: { a: { environment: [DB_HOST=redis] }, b: { environment: [DB_HOST=postgres] } }';
  expect(surveyOf({ 'compose.yml': services }).findings).toMatchObject([{ name: 'DB_HOST', template: null }]);
});

test.each<[string, Files, object]>([
  [
    'a reference leads to another file of the folder',
    { '.env': 'N=3\nH=example.com', '.env.local': 'A=redis://localhost/${N}\nB=redis://${H}' },
    { A: `${URL}/3` },
  ],
  [
    'a reference means the value that wins',
    { '.env': 'N=1\nA=redis://localhost/${N}', '.env.local': 'N=2', '.env.development.local': 'N=3' },
    { A: `${URL}/3` },
  ],
  [
    'a workspace refers to the root, which has only an example',
    { '.env.example': 'N=3', 'apps/web/.env': 'A=redis://localhost/$N\nB=redis://localhost/${N:-4}' },
    { A: `${URL}/3`, B: `${URL}/4` },
  ],
  [
    'a local value replaces a remote one',
    { '.env': 'A=redis://a.b', '.env.local': 'A=redis://localhost' },
    { A: URL },
  ],
  [
    'the host is the machine around a container',
    { '.env': 'A=redis://host.docker.internal/1' },
    { A: `${URL}/1` },
  ],
  [
    'environment wins over env_file, and there the last file wins',
    {
      'a.env': 'A=redis://redis/1\nB=redis://redis/1\nC=redis://redis/1',
      'b.env': 'B=redis://redis/2',
      'compose.yml':
        'services: { web: { env_file: [a.env, b.env], environment: [A=redis://redis/3, C=amqp://mq] } }',
    },
    { A: `${URL}/3`, B: `${URL}/2` },
  ],
  [
    'an override and a second document replace values',
    {
      'compose.yml':
        'services: { web: { image: web, environment: [A=amqp://mq, B=redis://redis/1] }, old: { environment: [C=redis://redis] } }',
      'compose.override.yml':
        'services: { web: { environment: [A=redis://redis/2] } }\n---\nservices: { web: { environment: { B: redis://redis/3 } }, old: !reset null }',
      'docker-compose.yml': 'services: { old: { image: web, environment: [D=redis://redis] } }',
    },
    { A: `${URL}/2`, B: `${URL}/3` },
  ],
  [
    'COMPOSE_FILE names the files',
    {
      '.env': 'COMPOSE_FILE=compose.yml:ops/web.yml',
      'compose.yml': 'services: { web: { environment: [A=redis://redis/1] } }',
      'ops/web.yml': 'services: { web: { environment: [A=redis://redis/2] } }',
    },
    { A: `${URL}/2` },
  ],
  [
    'a variable is empty, but set',
    {
      '.env': 'E=',
      'compose.yml':
        'services: { web: { environment: ["A=redis://redis/${E-6}", "B=redis://redis/${E:-6}"] } }',
    },
    { A: URL, B: `${URL}/6` },
  ],
  [
    'a profile is inactive',
    {
      '.env': 'COMPOSE_PROFILES=on',
      'compose.yml':
        'services: { a: { profiles: [off], environment: [A=redis://redis/1, B=redis://redis] }, b: { profiles: [on], environment: [A=redis://redis/2] } }',
    },
    { A: `${URL}/2` },
  ],
  [
    'the whole application is in a profile',
    { 'compose.yml': 'services: { a: { profiles: [app], environment: [A=redis://redis] } }' },
    { A: URL },
  ],
  [
    'an image only sounds like a server or a tool',
    {
      'compose.yml':
        'services: { a: { image: acme/redis-worker, environment: [A=redis://redis] }, b: { image: acme/pdf-exporter, environment: [B=redis://redis] } }',
    },
    { A: URL, B: URL },
  ],
])('files are read as their tools do if %s', (_, files, env) => {
  expect(envOf(files)).toEqual(env);
});

test.each(['compose.override.yaml', 'compose.dev.yaml'])(
  'the flags of a Redis count in %s, without its image',
  (file) => {
    const { keyspaceEvents } = surveyOf({
      'compose.yaml': 'services: { cache: { image: "redis:7" } }',
      [file]: 'services: { cache: { command: --notify-keyspace-events Ex } }',
    });
    expect(keyspaceEvents).toEqual({ value: 'Ex', file });
  },
);

test('a reference that stays open gets a remark, unless it is a part of a password', () => {
  const { findings } = surveyOf({
    '.env':
      'A=redis://$H/${N}\nB=redis://:pa$word@localhost?password=$word\nREDIS_AUTH=pa$word\nC_REDIS_URL=$FAR',
  });
  expect(findings.map(describeFinding).map(({ remark }) => remark)).toEqual([
    'it refers to H and N, which no file sets',
    'without password',
    undefined,
    'it has no value; it refers to FAR, which no file sets',
  ]);
});

test('each variable of the tests is named, and their numbers never change what the application gets', () => {
  const survey = surveyOf({
    '.env': 'JOBS_URL=redis://localhost/1\nFAR=redis://example.com\n# OLD=redis://localhost/2',
    '.env.test':
      'REDIS_URL=redis://localhost/9\nJOBS_URL=redis://localhost/10\nCACHE_URL=redis://localhost/11\nTEST_URL=redis://localhost/12\nFAR=redis://localhost\nOLD=redis://localhost/13',
  });
  expect(additionsOf(survey).env).toEqual({
    JOBS_URL: `${URL}/1`,
    OLD: `${URL}/2`,
    CACHE_URL: URL,
    TEST_URL: `${URL}/12`,
  });
  for (const [line, name] of ['REDIS_URL', 'JOBS_URL', 'CACHE_URL', 'TEST_URL', 'FAR', 'OLD'].entries())
    expect(formatSurvey(survey)).toMatch(new RegExp(`^${name} .*\\.env\\.test:${line + 1}`, 'm'));
});

test.each([
  '# REDIS_SSL_CHECK_HOSTNAME=true',
  'REDIS_SSL_CHECK_HOSTNAME=',
  '# REDIS_USE_HOSTNAME=false',
  '# USE_REDIS_SERVER=yes',
  'USE_REDIS_SERVER=on',
  '# REDIS_MAX_HOSTS=3',
])('the switch %j is no host', (text) => {
  expect(surveyOf({ '.env': text })).toMatchObject({ findings: [], suggestions: {} });
});

test('if nothing leads to a local Redis, the address may be in the code', () => {
  const suggests = (text: string) => formatSurvey(surveyOf({ '.env': text })).includes('"port": 6379');
  expect(['', 'A=redis://example.com', 'A=redis://localhost'].map(suggests)).toEqual([true, true, false]);
});

test('a URL that is not one address is reported, and in an example it yields to a real one', () => {
  const { findings } = surveyOf({
    '.env.example': 'A=redis://<host>:<port>\nB=redis+socket:///run/redis.sock',
    'compose.yml': 'services:\n  web:\n    environment:\n      A:\u00a0redis://redis/1',
  });
  expect(findings.map(describeFinding)).toMatchObject([
    { name: 'A', template: `${URL}/1` },
    { name: 'B', template: null, remark: 'it is not the address of one server' },
  ]);
});

test('an existing entry counts as missing only if it lacks the database number', () => {
  const survey = surveyOf({ '.env': 'A=redis://redis/1\nB=redis://redis/1\nC=redis://redis/0' });
  const env = { A: URL, B: `${URL}/2`, C: URL };
  expect(additionsOf(survey, { env, settings: {} })).toEqual({ env: { A: `${URL}/1` } });
});

test('neither a password nor a control character reaches the output', () => {
  const survey = surveyOf({
    '.env.\u001b[2J':
      'A=redis://:hunter2@localhost/1?password=hunter2\nREDIS_AUTH=hunter2\nB=redis://hunter2@a.b',
    'compose.yml': 'services:\n  web: "hunter2\n',
  });
  expect(survey.findings).toHaveLength(3);
  expect(JSON.stringify(survey)).not.toContain('hunter2');
  expect(formatSurvey(survey)).not.toContain('\u001b');
});

test('other encodings and line ends give the same result', () => {
  const text = '# caf\u00e9\r\nA=redis://localhost/1\r\n';
  for (const bytes of [
    Buffer.from(`\ufeff${text}`),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    Buffer.from(text, 'latin1'),
  ])
    expect(surveyOf({ '.env': bytes }).findings.map(describeFinding)).toEqual([
      { name: 'A', template: `${URL}/1`, file: '.env', line: 2 },
    ]);
});

test('an entry that lacks its stream is missing, and init says if the stream needs trust', () => {
  const folder = folderWith({ '.env': 'A_DSN=redis://localhost/orders\nB_DSN=redis://localhost/shop:dead' });
  const missing = additionsOf(surveyProject(folder), { env: { A_DSN: URL, B_DSN: URL }, settings: {} });
  expect(missing.env).toEqual({ A_DSN: `${URL}/orders`, B_DSN: `${URL}/shop:dead` });
  expect(formatNeededTrust(folder, missing)).toContain('sets B_DSN only with your consent');
});

test.each([
  ['#SHOP_REDIS_URL=', { SHOP_REDIS_URL: URL }],
  ['## export SHOP_REDIS_DSN = "" # optional\r\n', { SHOP_REDIS_DSN: URL }],
  ['# SHOP_REDIS_URL\r\n', { SHOP_REDIS_URL: URL }],
  ['SHOP_REDIS_URL=', { SHOP_REDIS_URL: URL }],
  ['SHOP_REDIS_URL=<your url>', { SHOP_REDIS_URL: URL }],
  ['# JOBS=redis://:secret@example.com', { JOBS: URL }],
  ['# BROKER_URL=', { BROKER_URL: URL }],
  ['# A_REDIS_HOST=\n# A_REDIS_PORT=', { A_REDIS_HOST: HOST, A_REDIS_PORT: PORT }],
  ['# BROKER_URL=amqp://a\n# REDIS_TTL=\n# SITE_URL=\n# CACHE_URL=\nCACHE_URL=locmem://', {}],
])('for %j, init suggests %j, and the port only if it has nothing else', (text, suggestions) => {
  const survey = surveyOf({ '.env.example': text, 'compose.yaml': 'services: {cache: {image: redis}}' });
  expect([survey.suggestions, additionsOf(survey).env]).toEqual([suggestions, undefined]);
  const names = Object.keys(suggestions);
  for (const name of names) expect(formatSurvey(survey)).toContain(`"${name}": `);
  expect(formatSurvey(survey).includes('"port"')).toBe(names.length === 0);
});
