/** The way from a flag to what an application in Node.js sees, through real processes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const CLIENT = `const { hostname, port } = new URL(process.env.REDIS_URL);
const socket = require('node:tls').connect({ host: hostname, port, servername: process.argv[2] });
const finish = (text) => { console.log(text); socket.destroy(); };
socket.on('data', (reply) => finish(String(reply))).on('error', ({ code }) => finish(code)).write('GET a\\r\\n');`;

test('a restored cluster has TLS, its fault strikes an application, and only a real mistake gets a note', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const [backup, client] = ['backup', 'client.cjs'].map((name) => join(temporaryFolder(), name)) as [
    string,
    string,
  ];
  writeFileSync(client, CLIENT);
  const application = (...words: string[]) =>
    conclave.run(['dev', '-c', 'secure', '--', process.execPath, client, ...words]);
  await conclave.output('up', '--nodes', '1');
  await conclave.output('put', 'a', 'restored');
  await conclave.output('backup', backup);
  await conclave.output('restore', backup, '-c', 'secure', '--nodes', '1', '--tls');
  expect((await application()).stdout).toContain('restored');
  expect((await application('other.example')).stderr).toContain('hung up during the TLS handshake');
  await conclave.output('fault', 'certificate', 'expired', '-c', 'secure');
  const { stderr, stdout } = await application();
  expect(stdout).toContain('CERT_HAS_EXPIRED');
  expect(stderr).not.toContain('handshake');
});
