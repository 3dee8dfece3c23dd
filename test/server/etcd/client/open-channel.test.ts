/** Which certificates a channel accepts from a member that is addressed by its IP address. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { connectivityState } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../../src/base/system/programs.js';
import { openChannel } from '../../../../src/server/etcd/client/open-channel.js';
import { NEW_KEY } from '../secured-etcd.js';

/** A key, followed by a self-signed certificate for this name. */
function selfSigned(name: string): Buffer {
  const subject = ['-subj', '/CN=member', '-addext', `subjectAltName=${name}`];
  return execFileSync('openssl', ['req', '-x509', ...NEW_KEY, ...subject, '-nodes', '-keyout', '-'], {
    stdio: 'pipe',
  });
}

it.skipIf(findProgram('openssl', process.env) === null).each([
  ['IP:127.0.0.1', 'READY'],
  ['IP:127.0.0.2', 'TRANSIENT_FAILURE'],
  // The name that stands in for the address in the handshake.
  ['DNS:etcd.invalid', 'TRANSIENT_FAILURE'],
])('a trusted certificate for %s leads to %s', async (name, state) => {
  const pem = selfSigned(name);
  const server = createSecureServer({ cert: pem, key: pem });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const channel = openChannel(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, { ca: pem });
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  await expect.poll(() => connectivityState[channel.getConnectivityState(true)]).toBe(state);
});
