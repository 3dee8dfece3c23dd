/** `init` keeps the TLS of a local Redis, and says so wherever it drops TLS. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the placeholders of the config file.
import { expect, test } from 'vitest';
import { PLACEHOLDERS, TRUST_VARIABLES } from '../../../src/cluster/api/environment.js';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { launcherProblems } from '../../../src/cluster/discovery/launchers.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { formatSurvey } from '../../../src/ui/cli/init/survey-text.js';
import { variablesNeedingTrust } from '../../../src/ui/cli/project/env-trust.js';
import { type Files, folderWith } from './folder-with.js';

const compose = (flags: string) => ({
  'compose.yaml': `services:\n  cache:\n    image: redis\n    command: redis-server ${flags}\n`,
});

test.each<[string, string, Files?]>([
  ['kept', 'REDIS_URL=rediss://localhost:6380'],
  ['kept', 'CELERY_BROKER_URL=rediss://redis/1'],
  ['kept', 'REDIS_HOST=localhost\nREDIS_TLS=true'],
  ['kept', 'REDIS_USE_SSL=1'],
  ['kept', 'QUEUE_REDIS_HOST=localhost\nQUEUE_REDIS_TLS_ENABLED=yes'],
  ['kept', 'REDIS_HOST=localhost\nREDIS_TLS_CA_FILE=certs/ca.pem'],
  ['kept', 'REDIS_HOST=localhost', compose('--port 0 --tls-port 6379')],
  ['kept', 'REDIS_HOST=localhost\nREDIS_PORT=6380', compose('--tls-port 6380')],
  ['kept', 'REDIS_CLUSTER_NODES=["rediss://a:7000","rediss://b:7000"]'],
  ['kept', 'REDIS_HOST=localhost\nREDIS_CLUSTER_NODES=localhost:7000,localhost:7001\nREDIS_TLS=true'],
  [
    'told',
    'REDIS_URL=redis://localhost\nJOBS_REDIS_HOST=localhost\nJOBS_REDIS_PORT=6380\nJOBS_REDIS_TLS=true',
  ],
  ['told', 'REDIS_HOST=localhost\nREDIS_MODE=sentinel\nREDIS_TLS=true'],
  ['told', 'REDIS_HOST=localhost', compose('--tls-port 6380')],
  ['told', 'REDIS_URL=redis://localhost', compose('--tls-port 6380')],
  ['told', 'REDIS_URL=rediss://cache.example.com'],
  ['told', 'REDIS_URL=redis://localhost', { '.env.production': 'REDIS_URL=rediss://cache.example.com' }],
  ['kept', 'ConnectionStrings__Redis=localhost:6380,ssl=true'],
  ['absent', 'REDIS_URL=redis://localhost\n#CACHE_URL=rediss://localhost/3?ssl_cert_reqs=required'],
  ['absent', 'REDIS_HOST=localhost', compose('--tls-port 0')],
  ['absent', 'REDIS_HOST=localhost\nREDIS_TLS=false\nREDIS_CA_CERT=ca.pem'],
  ['absent', 'REDIS_HOST=localhost\n# REDIS_TLS=true\nSMTP_TLS=true\nDB_CA=ca.pem'],
  ['absent', 'REDIS_HOST=localhost', { '.env.production': 'REDIS_TLS=true' }],
  ['absent', 'REDIS_HOST=localhost\nLOG_REDIS_URL=rediss://logs.example.com\nLOG_REDIS_TLS=true'],
])('TLS is %s for %j and %j', (outcome, dotenv, files = {}) => {
  const survey = surveyProject(folderWith({ '.env': dotenv, ...files }));
  const text = formatSurvey(survey);
  expect([additionsOf(survey).tls, text.includes('has TLS too'), text.includes('plain text')]).toEqual([
    outcome === 'kept' || undefined,
    outcome === 'kept',
    outcome === 'told',
  ]);
});

test('the path of an authority leads to that of the cluster, and needs no trust', () => {
  const folder = folderWith({
    '.env': 'REDIS_HOST=localhost\nREDIS_CA_CERT=./ca.crt\nVALKEY_URL=valkeys://localhost',
  });
  const { env = {} } = additionsOf(surveyProject(folder));
  expect(env).toEqual({
    REDIS_CA_CERT: '${REDIS_CA_FILE}',
    VALKEY_URL: 'valkeys://${REDIS_HOST}:${REDIS_PORT}',
  });
  expect(variablesNeedingTrust(folder, { env, settings: {} })).toEqual([]);
});

test.each([
  ['SSL_CERT_FILE', '${REDIS_CA_FILE}'],
  ['REDIS_LOG_FILE', '${REDIS_CA_FILE}'],
  ['REDIS_CA_FILE', '${REDIS_CA_FILE}/../authority.pem'],
  ['REDIS_LOCATION', '${REDIS_URL}'],
])('%s=%s needs trust in a clone with a folder "rediss:"', (name, template) => {
  const folder = folderWith({ 'rediss:/file': '' });
  expect(variablesNeedingTrust(folder, { env: { [name]: template }, settings: {} })).toMatchObject([
    { name },
  ]);
});

test.each([
  [[], ['REDIS_URL', ...TRUST_VARIABLES]],
  [['REDIS_*'], ['NODE_EXTRA_CA_CERTS']],
])('Turborepo with the variables %j is said to drop %j', (globalEnv, dropped) => {
  const folder = folderWith({ 'turbo.json': JSON.stringify({ globalEnv, tasks: { dev: {} } }) });
  const names = [...PLACEHOLDERS, ...TRUST_VARIABLES];
  expect(launcherProblems(folder, ['turbo', 'run', 'dev'], names)).toMatchObject([{ cause: { dropped } }]);
});
