/** How `init` recognises Redis Cluster, and what it gives the variables with the seed nodes. */

import { expect, test } from 'vitest';
import { environmentOf } from '../../../src/cluster/api/environment.js';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { variablesNeedingTrust } from '../../../src/ui/cli/project/env-trust.js';
import { checkTemplate } from '../../../src/ui/cli/project/project-env.js';
import { type Files, folderWith } from './folder-with.js';

const placeholder = (name: string) => `\${${name}}`;
const NODES = placeholder('CONCLAVE_NODES');
const URLS = placeholder('CONCLAVE_NODE_URLS');
const URL = placeholder('REDIS_URL');
const HOST = placeholder('REDIS_HOST');
const PORT = placeholder('REDIS_PORT');
const PASSWORD = placeholder('REDIS_PASSWORD');
const SEEDS = 'REDIS_CLUSTER_NODES=localhost:7000,localhost:7001';

const filesOf = (given: string | Files): Files => (typeof given === 'string' ? { '.env': given } : given);
const compose = (...services: string[]) => ({
  'compose.yml': `services:\n${services.map((fields, at) => `  r${at}: { ${fields} }\n`).join('')}`,
});
const NODE = 'image: redis, command: redis-server --cluster-enabled yes';

test.each<[string | Files, object | undefined]>([
  [SEEDS, { REDIS_CLUSTER_NODES: NODES }],
  ['SPRING_DATA_REDIS_CLUSTER_NODES=redis:7000', { SPRING_DATA_REDIS_CLUSTER_NODES: NODES }],
  ['VALKEY_ADDRS=a:6379, b:6379', { VALKEY_ADDRS: NODES }],
  ['REDIS_URL=redis://:secret@a:7000,redis://:secret@b:7000', { REDIS_URL: URLS }],
  ['REDIS_NODES="a:7000 b:7000"', { REDIS_NODES: `${HOST}:${PORT}` }],
  ['REDIS_URI=redis://a:7000,b:7000', { REDIS_URI: URL }],
  ['REDIS_SEEDS=["a:7000","b:7000"]', { REDIS_SEEDS: `["${HOST}:${PORT}"]` }],
  ['REDIS_CLUSTER=[{"host":"a","port":7000}]', { REDIS_CLUSTER: `[{"host":"${HOST}","port":${PORT}}]` }],
  [`${SEEDS}\nREDIS_CLUSTER_PASSWORD=x`, { REDIS_CLUSTER_NODES: NODES, REDIS_CLUSTER_PASSWORD: PASSWORD }],
  [
    'REDIS_CLUSTER_HOST=localhost\nREDIS_CLUSTER_PORT=7000',
    { REDIS_CLUSTER_HOST: HOST, REDIS_CLUSTER_PORT: PORT },
  ],
  [
    'REDIS_CLUSTER_URL_1=redis://a:7000\nREDIS_CLUSTER_URL_2=redis://a:7001',
    { REDIS_CLUSTER_URL_1: URL, REDIS_CLUSTER_URL_2: URL },
  ],
  [`${SEEDS}\nREDIS_URL=redis://127.0.0.1:7001`, { REDIS_CLUSTER_NODES: NODES }],
  [`${SEEDS}\nREDIS_URL=redis://localhost:6379`, { REDIS_CLUSTER_NODES: NODES, REDIS_URL: null }],
  [`${SEEDS}\nJOBS_REDIS_NODES=localhost:8000,localhost:8001`, { REDIS_CLUSTER_NODES: NODES }],
  ['REDIS_URL=redis://localhost\nREDIS_CLUSTER_ENABLED=true', undefined],
  ['REDIS_MODE=cluster', undefined],
  [compose('image: grokzen/redis-cluster:7.0.10'), undefined],
  [compose('image: bitnami/valkey-cluster'), undefined],
  [
    { ...compose(NODE, NODE), '.env': 'A_URL=redis://r0\nB_URL=redis://r1' },
    { A_URL: URL, B_URL: URL },
  ],
  [{ ...compose('image: redis, volumes: ["./r.conf:/r.conf"]'), 'r.conf': 'cluster-enabled yes' }, undefined],
])('%j gets shards, and needs no trust', (given, env) => {
  const folder = folderWith(filesOf(given));
  const additions = additionsOf(surveyProject(folder));
  expect(additions).toEqual({ shards: 3, redirects: true, env });
  for (const template of Object.values(additions.env ?? {})) checkTemplate(template ?? '');
  expect(variablesNeedingTrust(folder, { env: additions.env ?? {}, settings: {} })).toEqual([]);
});

test.each<string | Files>([
  'REDIS_CLUSTER=redis\nREDIS_HOST=localhost',
  `${SEEDS}\nREDIS_CLUSTER_PASSWORD=x\nREDIS_CLUSTER_ENABLED=false`,
  `# ${SEEDS}\nREDIS_URL=redis://localhost`,
  'REDIS_CLUSTER_NODES=\nREDIS_CLUSTER_PASSWORD=',
  'REDIS_CLUSTER_NODES=localhost:7000,a.example.com:7000\nREDIS_CLUSTER_PASSWORD=x',
  'REDIS_NODES=a:26379,b:26379',
  'REDIS_NODES=a:5000,b:5000\nREDIS_MODE=sentinel',
  'REDLOCK_URLS=redis://a,redis://b',
  'REDIS_URLS=redis://a/1,redis://a/2',
  'KAFKA_CLUSTER_NODES=localhost:9092,localhost:9093\nCLUSTER_MODE=true',
  { '.env': 'REDIS_URL=redis://localhost', '.env.production': `${SEEDS}\nREDIS_CLUSTER=true` },
  { ...compose('image: redis', NODE), '.env': 'REDIS_URL=redis://r0' },
  { ...compose('image: redis, volumes: ["./r.conf:/r.conf"]'), 'r.conf': '# cluster-enabled yes' },
])('%j is no evidence of a cluster', (given) => {
  expect(additionsOf(surveyProject(folderWith(filesOf(given))))).toEqual({});
});

const ACCESS = 'REDIS_AUTH=x\nREDIS_TLS_ENABLED=true\nREDIS_TLS_CA_FILE=ca.pem';

test.each([
  'REDIS_HOST=localhost\nREDIS_PORT=6379\nREDIS_MODE=cluster',
  'REDIS_HOST=localhost\nREDIS_USE_CLUSTERS=true',
  'REDIS_URL=redis://localhost\nUSE_REDIS_CLUSTER=true',
  'JOBS_URL=redis://localhost/1\nREDIS_HOST=localhost\nREDIS_CLUSTER_ENABLED=true\nREDIS_SENTINELS=a:26379',
])('beside %j, a cluster keeps its TLS and its password', (unused) => {
  const { env, tls } = additionsOf(surveyProject(folderWith({ '.env': `${unused}\n${SEEDS}\n${ACCESS}` })));
  expect([tls, env]).toEqual([
    true,
    { REDIS_CLUSTER_NODES: NODES, REDIS_AUTH: PASSWORD, REDIS_TLS_CA_FILE: placeholder('REDIS_CA_FILE') },
  ]);
});

test('a switch does not take the address of another client, or one with a database, for that of the cluster', () => {
  const text = `${SEEDS}\nREDIS_MODE=cluster\nJOBS_REDIS_HOST=localhost\nREDIS_URL=redis://localhost/1`;
  const { env } = additionsOf(surveyProject(folderWith({ '.env': text })));
  expect(env).toEqual({ REDIS_CLUSTER_NODES: NODES, REDIS_URL: null });
});

test.each([
  ['REDIS_MODE=sentinel', true],
  ['REDIS_USE_SENTINEL=true', true],
  ['REDIS_SENTINELS=a:26379', true],
  ['REDIS_SENTINELS=', false],
  ['# REDIS_SENTINEL_ENABLED=true', false],
  ['REDIS_SENTINEL_ENABLED=false\nREDIS_SENTINEL_NODES=a:26379', false],
  ['REDIS_MODE=standalone\nREDIS_SENTINELS=a:26379', false],
  ['JOBS_REDIS_SENTINELS=a:26379', false],
])("with %j, the password and the authority stay those of the sentinels' Redis: %s", (text, stays) => {
  const { env } = additionsOf(
    surveyProject(folderWith({ '.env': `REDIS_HOST=localhost\n${ACCESS}\n${text}` })),
  );
  expect(env).toEqual(
    stays
      ? { REDIS_HOST: null, REDIS_PORT: null, REDIS_PASSWORD: null }
      : { REDIS_AUTH: PASSWORD, REDIS_TLS_CA_FILE: placeholder('REDIS_CA_FILE') },
  );
});

test.each<[string, string, Files]>([
  ['NODE_OPTIONS', NODES, {}],
  ['REDIS_SERVER_BIN', NODES, {}],
  ['REDIS_NODES', `${NODES},example.com:6379`, {}],
  ['REDIS_NODES', NODES, { '127.0.0.1:7401,127.0.0.1:7402': '' }],
  ['REDIS_NODES', URLS, { 'redis:/127.0.0.1:7401': '' }],
  ['REDIS_NODES', `["${HOST}:${PORT}"]`, { '["127.0.0.1:7404"]': '' }],
])('%s=%s needs trust beside %j', (name, template, files) => {
  const content = { env: { [name]: template }, settings: {} };
  expect(variablesNeedingTrust(folderWith(files), content)).toMatchObject([{ name }]);
});

test('the lists have the nodes without the proxy, and before the first start the endpoint', () => {
  const nodes = (['voter', 'learner', 'proxy'] as const).map((role, at) => ({
    id: `m${at}`,
    role,
    host: '127.0.0.1',
    clientPort: 7401 + at,
  }));
  const cluster = { name: 'a', endpointHost: '::1', endpointPort: 7410, password: 'a,b', nodes };
  expect(environmentOf(cluster, '', { A: NODES, B: URLS })).toMatchObject({
    A: '127.0.0.1:7401,127.0.0.1:7402',
    B: 'redis://default:a%2cb@127.0.0.1:7401,redis://default:a%2cb@127.0.0.1:7402',
  });
  expect(environmentOf({ ...cluster, nodes: [] }, '', { A: NODES }).A).toBe('[::1]:7410');
});
