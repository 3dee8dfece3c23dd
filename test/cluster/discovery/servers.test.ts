/** `init` leads only one Redis server of a project to the cluster, and never parts the variables of one server. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the placeholders of the project's file.

import { expect, test } from 'vitest';
import { additionsOf, mergingEntries } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { describeFinding, formatSurvey } from '../../../src/ui/cli/init/survey-text.js';
import { type Files, folderWith } from './folder-with.js';

const URL = '${REDIS_URL}';

const surveyOf = (files: Files) => surveyProject(folderWith(files));
const compose = (services: object): Files => ({ 'compose.yml': JSON.stringify({ services }) });
const redis = (...ports: string[]) => ({ image: 'redis', ports });
const TWO_PORTS = { '.env': 'A=redis://localhost:6379/0\nB=redis://localhost:6380/0' };

test.each<[string, Files, object | undefined]>([
  ['ports', TWO_PORTS, { A: `${URL}/0` }],
  [
    'ports in two workspaces',
    { 'a/.env': 'A=redis://localhost', 'b/.env': 'B=redis://127.0.0.1:6380' },
    { A: URL },
  ],
  [
    'services',
    compose({
      one: redis(),
      two: redis(),
      a: { environment: ['A=redis://one'] },
      b: { environment: ['B=redis://two'] },
    }),
    { A: URL },
  ],
  [
    'a service and the port of another',
    {
      '.env': 'A=redis://localhost',
      ...compose({ one: redis('6379:6379'), two: redis(), b: { environment: ['B=redis://two'] } }),
    },
    { A: URL },
  ],
  [
    'names, with several databases each',
    {
      '.env':
        'A=redis://one/0\nB=redis://one/1\nC=redis://two/1\nD=redis://two/2\nE=redis://two/1\nF=redis://two',
    },
    { A: `${URL}/0`, B: `${URL}/1` },
  ],
  [
    'ports, where REDIS_URL comes last',
    { '.env': 'A=redis://localhost:6380\nREDIS_URL=redis://localhost' },
    undefined,
  ],
  [
    'hosts with variables for their databases',
    { '.env': 'REDIS_HOST=one\nREDIS_DB=0\nREDIS_LOCK_DB=1\nREDIS_CACHE_HOST=two\nREDIS_CACHE_DATABASE=0' },
    undefined,
  ],
  [
    'hosts whose numbers only Compose passes on',
    compose({ web: { environment: ['REDIS_HOST=one', 'B_REDIS_HOST=two', 'B_REDIS_DB=1'] } }),
    undefined,
  ],
  [
    'ports, in a URL and in an address',
    { '.env': 'A=redis://localhost\nB_REDIS_ADDR=localhost:6380' },
    { A: URL },
  ],
  [
    'ports, where a test uses the first',
    { ...TWO_PORTS, '.env.test': 'TEST_URL=redis://localhost:6379/1' },
    { A: `${URL}/0`, TEST_URL: `${URL}/1` },
  ],
  [
    'the services behind one alias',
    compose({
      one: redis(),
      two: redis(),
      a: { links: ['one:db'], environment: ['A=redis://db'] },
      b: { links: ['two:db'], environment: ['B=redis://db'] },
    }),
    { A: URL },
  ],
  [
    'services, of which one has an unknown image',
    compose({
      one: redis(),
      two: { image: 'store' },
      a: { environment: ['A=redis://one', 'B=redis://two'] },
    }),
    { A: URL },
  ],
  [
    'ports, where paths have names',
    {
      '.env':
        'A=redis://localhost/0/cache\nB=redis://localhost:6380/orders/shop/1\nC=redis://localhost:6381/dead?dbindex=0',
    },
    { A: `${URL}/0/cache` },
  ],
])('the second of two servers is left alone if they differ by %s', (_, files, env) => {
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
])('one server is replaced under %s', (_, files) => {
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
  const [one, two, other] = surveyOf(files).uses.map((use) => use.server);
  expect([one === two, two === other]).toEqual([false, true]);
  expect(additionsOf(surveyOf(files)).env).toEqual({ A: URL });
});

test('the table says why a server is left alone', () => {
  expect(formatSurvey(surveyOf(TWO_PORTS))).toMatch(/^B .*another Redis than A.*FLUSHALL/ms);
});

test('a second server is left alone, with all its parts', () => {
  const survey = surveyOf({
    '.env':
      'B_REDIS_HOST=localhost\nB_REDIS_PORT=6380\nB_REDIS_PASSWORD=x\nREDIS_HOST=localhost\nREDIS_PORT=6379',
  });
  expect(additionsOf(survey)).toEqual({});
  expect(survey.findings.map(describeFinding)[0]?.remark).toBe('it is another Redis than REDIS_HOST');
});

test('one name for two servers is left alone', () => {
  const files = compose({ a: { environment: ['A=redis://one'] }, b: { environment: ['A=redis://two'] } });
  expect(surveyOf(files).findings.map(describeFinding)[0]?.remark).toContain('has another Redis');
  expect(additionsOf(surveyOf(files))).toEqual({});
});

test('an existing map counts as wrong only if it merges two servers', () => {
  const mergingWith = (B: string) => mergingEntries(surveyOf(TWO_PORTS), { A: `${URL}/0`, B });
  expect(mergingWith(`${URL}/7`)).toEqual(['B']);
  expect(mergingWith('redis://localhost:6380')).toEqual([]);
});

const UNSET_HOST = { REDIS_HOST: null, REDIS_PORT: null, REDIS_PASSWORD: null };

test.each<[Files, object]>([
  [{ '.env': 'REDIS_URL=redis://localhost\nREDIS_HOST=localhost\nREDIS_PORT=6380' }, UNSET_HOST],
  [
    { 'a/.env': 'REDIS_URL=redis://localhost', 'b/.env': 'REDIS_URL=redis://localhost:6380' },
    { REDIS_URL: null },
  ],
  [
    { 'a/.env': 'REDIS_HOST=localhost\nREDIS_PORT=6379', 'b/.env': 'REDIS_HOST=localhost\nREDIS_PORT=6380' },
    UNSET_HOST,
  ],
])('the variables that dev sets by itself do not merge the servers of %j either', (files, env) => {
  const survey = surveyOf(files);
  expect(additionsOf(survey).env).toEqual(env);
  expect(formatSurvey(survey)).toMatch(/^REDIS_\w+ .* left alone: /m);
});

test('the port beside a URL and a host of two servers belongs to the host', () => {
  const files = { '.env': 'A_REDIS_URL=redis://localhost\nA_REDIS_HOST=localhost\nA_REDIS_PORT=6380' };
  expect(additionsOf(surveyOf(files)).env).toEqual({ A_REDIS_URL: URL });
});

test('a host that stands for two servers keeps its port too', () => {
  const withPort = (port: number) => `A_REDIS_HOST=localhost\nA_REDIS_PORT=${port}`;
  expect(additionsOf(surveyOf({ 'a/.env': withPort(6379), 'b/.env': withPort(6380) }))).toEqual({});
});
