/** `init` keeps the options of an address, and a clone can smuggle nothing through them. */
import { expect, test } from 'vitest';
import { environmentOf } from '../../../src/cluster/api/environment.js';
import { additionsOf } from '../../../src/cluster/discovery/additions.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { describeFinding } from '../../../src/ui/cli/init/survey-text.js';
import { variablesNeedingTrust } from '../../../src/ui/cli/project/env-trust.js';
import { checkTemplate } from '../../../src/ui/cli/project/project-env.js';
import { folderWith } from './folder-with.js';

const [URL, HOST, PORT, CA] = ['URL', 'HOST', 'PORT', 'CA_FILE'].map((part) => `\${REDIS_${part}}`);

function needsTrust(name: string, template: string): boolean {
  return variablesNeedingTrust(folderWith({}), { env: { [name]: template }, settings: {} }).length > 0;
}

function outcomeOf(value: string, name = 'JOBS_REDIS_URL') {
  const [finding] = surveyProject(folderWith({ '.env': `${name}=${value}` })).findings;
  const { remark, template } = describeFinding(finding!);
  checkTemplate(template!);
  return { template, remark, needsTrust: needsTrust(name, template!) };
}

test.each([
  ['rediss://localhost/1?ssl_cert_reqs=none', `${URL}/1?ssl_cert_reqs=none`],
  [
    'rediss://localhost/1?ssl_cert_reqs=CERT_REQUIRED',
    `${URL}/1?ssl_cert_reqs=CERT_REQUIRED&ssl_ca_certs=${CA}`,
  ],
  [
    'rediss://localhost?ssl_ca_certs=%2Fca.pem&ssl_cert_reqs=required',
    `${URL}?ssl_ca_certs=${CA}&ssl_cert_reqs=required`,
  ],
  ['rediss://localhost?ssl_ca_path=/etc/ssl', `${URL}?ssl_ca_certs=${CA}`],
  ['rediss://localhost?ssl[cafile]=ca.pem', `${URL}?ssl[cafile]=${CA}`],
  ['redis://shop:secret@localhost/2?keyPrefix=shop:', `${URL}/2?keyPrefix=shop:`],
  ['redis://localhost/?socket_timeout=0.5&dial_timeout=3s', `${URL}?socket_timeout=0.5&dial_timeout=3s`],
  ['redis://localhost/0?db=4', `${URL}/0?db=4`],
  ['redis://localhost?db=4&protocol=3', `${URL}?db=4&protocol=3`],
  ['tcp://localhost:6379?database=2&prefix=a', `tcp://${HOST}:${PORT}?database=2&prefix=a`],
  [
    'localhost:6379,defaultDatabase=2,abortConnect=false',
    `${HOST}:${PORT},defaultDatabase=2,abortConnect=false`,
  ],
  ['a:7000,b:7000,ssl=true', `${HOST}:${PORT},ssl=true`],
  ['rediss://a:7000?ssl_cert_reqs=none,rediss://b:7000?ssl_cert_reqs=none', `${URL}?ssl_cert_reqs=none`],
])('%s keeps its options without trust', (value, template) => {
  expect(outcomeOf(value)).toEqual({ template, needsTrust: false });
});

test.each([
  ['?colour=red&timeout=5', '?colour=red&timeout=5', 'colour'],
  ['?quiet', '?quiet', 'quiet'],
  ['?mark=$$REDIS_URL', '?mark=%24REDIS_URL', 'mark'],
])('the unknown option in %s is kept and named, and needs trust', (written, kept, name) => {
  expect(outcomeOf(`redis://localhost${written}`)).toEqual({
    template: URL + kept,
    remark: `conclave does not know ${name}`,
    needsTrust: true,
  });
});

test.each([
  ['password=hunter&two', 'password'],
  ['username=shop&auth[pass]=hunter', 'username and auth[pass]'],
  ['host=example.com&port=1', 'host and port'],
  ['ssl_certfile=a.pem&ssl_keyfile=a.key', 'ssl_certfile and ssl_keyfile'],
  ['prefix=$UNSET', 'prefix'],
])('%s is left out and named', (options, names) => {
  expect(outcomeOf(`redis://localhost?timeout=5&${options}`)).toEqual({
    template: `${URL}?timeout=5`,
    remark: `without ${names}`,
    needsTrust: false,
  });
});

test.each([
  ['REDIS_URL', `${URL}?timeout=5&port=6380`],
  ['REDIS_URL', `${URL}?path=1`],
  ['REDIS_URL', `${URL}?connection_pool_class=1.5`],
  ['REDIS_URL', `${URL}?credential_provider=a.b`],
  ['REDIS_URL', `${URL}?ssl_ca_certs=ca.pem`],
  ['REDIS_URL', `${URL}?ssl_ca_certs=${CA}/../other.pem`],
  ['REDIS_URL', `${URL}?ssl_keyfile=${CA}`],
  ['REDIS_URL', `${URL}?a;redis://example.com/_cafile=${CA}`],
  ['REDIS_URL', `${URL}?prefix=a;redis://example.com`],
  ['REDIS_URL', `${URL}?prefix=a@example.com`],
  ['REDIS_URL', `${URL}?prefix=a%26host%3Dexample.com`],
  ['REDIS_URL', `${URL}?prefix=\${REDIS_PASSWORD}`],
  ['REDIS_URL', `${URL},name=a`],
  ['REDIS_HOST', `${HOST}?prefix=a`],
  ['REDIS_HOSTS', `${HOST}:${PORT},name=a.example.com`],
  ['REDIS_SERVER', `${HOST}:${PORT},name=a`],
  ['REDIS_SERVER', `${URL}?prefix=a:program`],
])('%s=%s needs trust', (name, template) => {
  expect(needsTrust(name, template)).toBe(true);
});

test('init names the options that an existing entry lacks', () => {
  const survey = surveyProject(
    folderWith({ '.env': 'A=redis://redis/1?prefix=a\nREDIS_URL=redis://redis?prefix=b' }),
  );
  expect(additionsOf(survey, { env: { A: `${URL}/1` }, settings: {} }).env).toEqual({
    A: `${URL}/1?prefix=a`,
    REDIS_URL: `${URL}?prefix=b`,
  });
});

test('the path of the authority is encoded in an option, and only there', () => {
  const tls = { caFile: '/a b&c/ca.pem', needsLocalhost: false };
  const cluster = { name: 'a', endpointHost: '127.0.0.1', endpointPort: 1, password: null, nodes: [], tls };
  expect(environmentOf(cluster, '', { A: `${URL}?ssl_ca_certs=${CA}`, B: `${CA}` })).toMatchObject({
    A: 'rediss://127.0.0.1:1?ssl_ca_certs=/a%20b%26c/ca.pem',
    B: tls.caFile,
  });
});
