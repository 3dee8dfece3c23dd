/** `init` gives each Redis server of a project its own databases, and never parts the variables of one server. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the placeholders of the project's file.

import { expect, test } from 'vitest';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { describeFinding, formatSurvey } from '../../../src/ui/cli/init/survey-text.js';
import { type Files, folderWith } from './folder-with.js';

const URL = '${REDIS_URL}';
const HOST = '${REDIS_HOST}';
const PORT = '${REDIS_PORT}';

const surveyOf = (files: Files) => surveyProject(folderWith(files));
const compose = (services: object): Files => ({ 'compose.yml': JSON.stringify({ services }) });
const redis = (...ports: string[]) => ({ image: 'redis', ports });
const TWO_PORTS = { '.env': 'A=redis://localhost:6379/0\nB=redis://localhost:6380/0' };

test.each<[string, Files, object]>([
  ['ports', TWO_PORTS, { A: `${URL}/0`, B: `${URL}/1` }],
  [
    'ports in two workspaces',
    { 'a/.env': 'A=redis://localhost', 'b/.env': 'B=redis://127.0.0.1:6380' },
    { A: URL, B: `${URL}/1` },
  ],
  [
    'services',
    compose({
      one: redis(),
      two: redis(),
      a: { environment: ['A=redis://one'] },
      b: { environment: ['B=redis://two'] },
    }),
    { A: URL, B: `${URL}/1` },
  ],
  [
    'a service and the port of another',
    {
      '.env': 'A=redis://localhost',
      ...compose({ one: redis('6379:6379'), two: redis(), b: { environment: ['B=redis://two'] } }),
    },
    { A: URL, B: `${URL}/1` },
  ],
  [
    'names, with several databases each',
    {
      '.env':
        'A=redis://one/0\nB=redis://one/1\nC=redis://two/1\nD=redis://two/2\nE=redis://two/1\nF=redis://two',
    },
    { A: `${URL}/0`, B: `${URL}/1`, C: `${URL}/3`, D: `${URL}/2`, E: `${URL}/3`, F: `${URL}/4` },
  ],
  [
    'ports, where REDIS_URL comes last',
    { '.env': 'A=redis://localhost:6380\nREDIS_URL=redis://localhost' },
    { A: `${URL}/1` },
  ],
  [
    'hosts with variables for their databases',
    { '.env': 'REDIS_HOST=one\nREDIS_DB=0\nREDIS_LOCK_DB=1\nREDIS_CACHE_HOST=two\nREDIS_CACHE_DATABASE=0' },
    { REDIS_CACHE_HOST: HOST, REDIS_CACHE_PORT: PORT, REDIS_CACHE_DATABASE: '2' },
  ],
  [
    'hosts whose numbers only Compose passes on',
    compose({ web: { environment: ['REDIS_HOST=one', 'B_REDIS_HOST=two', 'B_REDIS_DB=1'] } }),
    { B_REDIS_HOST: HOST, B_REDIS_PORT: PORT, B_REDIS_DB: '1' },
  ],
  [
    'ports, where only the URL can have a number',
    { '.env': 'A=redis://localhost\nB_REDIS_ADDR=localhost:6380' },
    { A: `${URL}/1`, B_REDIS_ADDR: `${HOST}:${PORT}` },
  ],
  [
    'ports, where a test has the next number',
    { ...TWO_PORTS, '.env.test': 'TEST_URL=redis://localhost:6379/1' },
    { A: `${URL}/0`, B: `${URL}/1`, TEST_URL: `${URL}/2` },
  ],
  [
    'the services behind one alias',
    compose({
      one: redis(),
      two: redis(),
      a: { links: ['one:db'], environment: ['A=redis://db'] },
      b: { links: ['two:db'], environment: ['B=redis://db'] },
    }),
    { A: URL, B: `${URL}/1` },
  ],
  [
    'services, of which one has an unknown image',
    compose({
      one: redis(),
      two: { image: 'store' },
      a: { environment: ['A=redis://one', 'B=redis://two'] },
    }),
    { A: URL, B: `${URL}/1` },
  ],
  [
    'ports, where paths have names',
    {
      '.env':
        'A=redis://localhost/0/cache\nB=redis://localhost:6380/orders/shop/1\nC=redis://localhost:6381/dead?dbindex=0',
    },
    { A: `${URL}/1/cache`, B: `${URL}/orders/shop/1`, C: `${URL}/dead?dbindex=2` },
  ],
])('two servers get different databases if they differ by %s', (_, files, env) => {
  expect(additionsOf(surveyOf(files)).env).toEqual(env);
});

test.each<[string, Files]>([
  ['two names of this machine', { '.env': 'A=redis://localhost\nB=redis://host.docker.internal:6379' }],
  [
    'a name in one file and this machine in another',
    { '.env': 'A=redis://localhost:6380', 'app.env': 'B=redis://redis' },
  ],
  [
    'a service and its port',
    { '.env': 'A=redis://one\nB=redis://localhost:6380', ...compose({ one: redis('6380:6379') }) },
  ],
  [
    'the names of one service',
    {
      '.env': 'A=redis://box\nB=redis://alias',
      ...compose({
        one: { image: 'redis', container_name: 'box', networks: { default: { aliases: ['alias'] } } },
      }),
    },
  ],
  [
    'a personal port for what the example has as one',
    { '.env': 'A=redis://localhost:6380', '.env.example': 'A=redis://localhost\nB=redis://localhost' },
  ],
  ['the host that a comment shows', { '.env': 'A=redis://redis\n# B=redis://your-host' }],
  [
    'a name that Compose does not explain',
    { '.env': 'A=redis://one\nB=redis://queue', ...compose({ one: redis() }) },
  ],
  [
    'such a name and its port',
    { '.env': 'A=redis://localhost:6380\nB=redis://queue', ...compose({ one: redis('6380:6379') }) },
  ],
  [
    'names from an included file',
    { '.env': 'A=redis://one\nB=redis://queue', 'compose.yml': 'include: [store.yml]' },
  ],
])('one server keeps its database under %s', (_, files) => {
  expect(additionsOf(surveyOf(files)).env).toEqual({ A: URL, B: URL });
});

test.each<[string, object, object]>([
  ['queue', {}, { links: ['two:queue'] }],
  ['queue', { container_name: 'box' }, { external_links: ['box:queue'] }],
  ['queue', {}, { extra_hosts: ['queue:host-gateway'] }],
  ['queue', {}, { extra_hosts: { queue: 'host-gateway' } }],
  ['queue.local', { networks: { default: { aliases: ['queue.local'] } } }, {}],
  ['172.20.0.5', { networks: { default: { ipv4_address: '172.20.0.5' } } }, {}],
  ['web', { network_mode: 'service:web' }, {}],
  ['shop-two-1', {}, {}],
  ['TWO', {}, {}],
])('%s is the second of two servers, if that has %j and its client %j', (host, server, client) => {
  const environment = ['A=redis://one', 'B=redis://two', `C=redis://${host}`];
  const files = compose({
    one: redis(),
    two: { ...redis('6379:6379'), ...server },
    web: { ...client, environment },
  });
  expect(additionsOf(surveyOf(files)).env).toEqual({ A: URL, B: `${URL}/1`, C: `${URL}/1` });
});

test('the table says why a number has changed', () => {
  expect(formatSurvey(surveyOf(TWO_PORTS))).toMatch(/^B .*another Redis than A, so database 1 instead of 0/m);
});

test('a second server that cannot get a database of its own is left alone, with all its parts', () => {
  const survey = surveyOf({
    '.env':
      'B_REDIS_HOST=localhost\nB_REDIS_PORT=6380\nB_REDIS_PASSWORD=x\nREDIS_HOST=localhost\nREDIS_PORT=6379',
  });
  expect(additionsOf(survey)).toEqual({});
  expect(survey.findings.map(describeFinding)[0]?.remark).toBe(
    'it is another Redis than REDIS_HOST, and no variable chooses its database',
  );
  const many = Array.from({ length: 17 }, (_, n) => `V${n}=redis://localhost:${7000 + n}`).join('\n');
  expect(surveyOf({ '.env': many }).findings.slice(-2)).toMatchObject([
    { template: `${URL}/15` },
    { template: null },
  ]);
});

test('one name for two servers gets a remark', () => {
  const files = compose({ a: { environment: ['A=redis://one'] }, b: { environment: ['A=redis://two'] } });
  expect(surveyOf(files).findings.map(describeFinding)[0]?.remark).toContain('has another Redis');
});

test('an existing map counts as wrong only if it merges two servers', () => {
  const missingWith = (B: string) =>
    additionsOf(surveyOf(TWO_PORTS), { env: { A: `${URL}/0`, B }, settings: {} });
  expect(missingWith(`${URL}/0`)).toEqual({ env: { B: `${URL}/1` } });
  expect(missingWith(`${URL}/7`)).toEqual({});
});
