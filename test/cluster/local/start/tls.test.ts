/** What the commands do and say about TLS. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tlsAfter } from '../../../../src/cluster/api/tls.js';
import { planFault } from '../../../../src/contracts/faults/plan-fault.js';
import { certificateFaultIn, encodeFault } from '../../../../src/contracts/faults/saved-fault.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { Checkout } from '../../../ui/cli/project/checkout.js';
import { Desk } from '../memory/desk.js';

const OWN = { tls: true, tlsCertFile: '/crt', tlsKeyFile: '/key' };
const PAIR = { 'tls-cert-file': '/crt', 'tls-key-file': '/key' };

test.each([
  [{}, {}, {}],
  [{}, PAIR, OWN],
  [{}, { 'tls-ca-cert-file': '/ca' }, { tls: true, tlsCaCertFile: '/ca' }],
  [{}, { 'tls-ip-addresses': false }, { tls: true, tlsIpAddresses: false }],
  [{}, { 'tls-ip-addresses': true }, {}],
  [OWN, {}, OWN],
  [OWN, { tls: true }, OWN],
  [OWN, { ...PAIR, tls: false }, {}],
])('a cluster with %j and the choices %j has %j', (before, chosen, after) => {
  expect(tlsAfter(before, chosen)).toEqual(after);
});

test('half a pair is refused, and so are choices that contradict each other', () => {
  expect(() => tlsAfter({}, { 'tls-key-file': '/key' })).toThrow('needs both');
  expect(() => tlsAfter(OWN, { 'tls-ip-addresses': false })).toThrow('would present your own');
});

test('a start says that the password is readable on the network only when that begins', async () => {
  const desk = new Desk();
  const file = join(temporaryFolder(), 'password');
  writeFileSync(file, 'sesame', { mode: 0o600 });
  const said: boolean[] = [];
  for (const flags of [`--bind 0.0.0.0 --password-file ${file}`, '--wait', '--tls', '--no-tls']) {
    said.push((await desk.type(`up ${flags}`)).stderr.includes('readable on the network'));
    await desk.output('down');
  }
  expect(said).toEqual([true, false, false, true]);
});

test.each([true, false])('env knows the authority before a cluster with tls: %s exists', async (tls) => {
  const checkout = new Checkout({ tls, env: { QUEUE_REDIS_CA_CERT: `\${REDIS_CA_FILE}` } });
  const variables = JSON.parse((await checkout.run('env', '--json')).stdout);
  const caFile = tls ? join(checkout.home.clusterFolder(checkout.cluster), '.tls/ca.pem') : undefined;
  expect([variables.REDIS_CA_FILE, variables.QUEUE_REDIS_CA_CERT]).toEqual([caFile, caFile]);
  expect(variables.REDIS_URL.startsWith('rediss:')).toBe(tls);
});

test('the fault reaches every node, and is refused where it would show something else', async () => {
  const plan = (flaw: string, tls: { caFile?: string } | null) =>
    planFault(['certificate', flaw], {
      members: ['n1', 'n2', 'p1'],
      proxy: 'p1',
      resolve: async () => [],
      tls,
    });
  await expect(plan('expired', null)).rejects.toMatchObject({ hint: expect.stringContaining('--tls') });
  await expect(plan('expired', {})).rejects.toThrow('your own certificate');
  const { parts, slot, text } = await plan('unknown-authority', {});
  expect([...parts.keys()]).toEqual(['n1', 'n2', 'p1']);
  const saved = { id: 'f1', text, slot, sinceMs: 1, untilMs: null, parts: parts.get('p1') ?? [] };
  expect([certificateFaultIn([saved]), JSON.parse(encodeFault(saved)).version]).toEqual([
    'unknown-authority',
    6,
  ]);
});
