/** What `init` makes of the words that stand in an example for a value. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the references of the project's file.
import { expect, test } from 'vitest';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { type Files, folderWith } from './folder-with.js';

const [URL, HOST, PORT, PASSWORD] = ['URL', 'HOST', 'PORT', 'PASSWORD'].map((part) => `\${REDIS_${part}}`);

function surveyOf(example: string, others: Files = {}) {
  const survey = surveyProject(folderWith({ '.env.example': example, ...others }));
  return { ...survey, env: additionsOf(survey).env ?? {} };
}

test.each([
  ...['your_redis_url', 'your-redis-url-here', 'YOUR_REDIS_HOST', 'yourRedisUrl', '"your redis url"'],
  ...['<your-redis-url>', '[redis url]', '{{REDIS_URL}}', '__REDIS__', 'your_host:your_port'],
  ...['changeme!', 'CHANGE_ME', 'replace-me', 'replace_with_redis', 'paste_here', 'placeholder'],
  ...['xxxx.', 'xxx', 'x.x.x.x', '***', '...', '…'],
  ...['TODO', 'TODO: ask Ann', 'redis_url', 'my-redis-connection-string'],
])('%s is neither a URL nor a host', (value) => {
  const { env, findings, suggestions } = surveyOf(
    ['REDIS_URL', 'CACHE_REDIS_URL', 'JOBS_REDIS_HOST'].map((name) => `${name}=${value}`).join('\n'),
  );
  expect(env).toEqual({});
  expect(findings.map(({ remarks }) => remarks)).toEqual(Array(3).fill([{ kind: 'placeholder' }]));
  expect(suggestions).toEqual({
    REDIS_URL: URL,
    CACHE_REDIS_URL: URL,
    JOBS_REDIS_HOST: HOST,
    JOBS_REDIS_PORT: PORT,
  });
});

test.each([
  'redis',
  'my-redis',
  'cache',
  'todo-redis',
  'yourls-redis',
  'airport',
  'exchange',
  'redis_host_1',
])('%s is a host', (host) => {
  expect(surveyOf(`JOBS_REDIS_HOST=${host}`).env).toEqual({ JOBS_REDIS_HOST: HOST, JOBS_REDIS_PORT: PORT });
});

test('the name of a Redis service is a host, whatever it looks like', () => {
  const compose = { 'compose.yml': 'services: { todo: { image: redis } }' };
  expect(surveyOf('KV_HOST=todo', compose).env).toEqual({ KV_HOST: HOST, KV_PORT: PORT });
});

test.each([
  ['localhost', 'your_redis_port'],
  ['redis', '<port>'],
  ['localhost', 'xxxx'],
  ['your_redis_host', '6379'],
  ['<host>', '6380'],
])('the host %s and the port %s lead to the cluster together', (host, port) => {
  const { env } = surveyOf(`JOBS_REDIS_HOST=${host}\nJOBS_REDIS_PORT=${port}\nJOBS_REDIS_PASSWORD=changeme`);
  expect(env).toEqual({ JOBS_REDIS_HOST: HOST, JOBS_REDIS_PORT: PORT, JOBS_REDIS_PASSWORD: PASSWORD });
});

test.each(['redis://<host>:<port>', 'rediss://default:xxx@your_host:your_port', 'redis://...'])(
  'the URL %s gets a suggestion',
  (url) => {
    expect(surveyOf(`STORE=${url}`)).toMatchObject({ env: {}, suggestions: { STORE: URL } });
  },
);

test('a URL keeps its database although it has placeholders', () => {
  expect(surveyOf('STORE=redis://:your_password@your_host:6379/2').env).toEqual({ STORE: `${URL}/2` });
});

test('a placeholder yields to the value of another file', () => {
  const example = 'CACHE_REDIS_URL=your_redis_url\nJOBS_REDIS_HOST=changeme\nJOBS_REDIS_PORT=6379';
  const { env } = surveyOf(example, {
    'compose.yml': 'services: { web: { environment: [CACHE_REDIS_URL=redis://redis/1] } }',
    '.env': 'JOBS_REDIS_HOST=redis.example.com\nJOBS_REDIS_PORT=6379',
  });
  expect(env).toEqual({ CACHE_REDIS_URL: `${URL}/1` });
});
