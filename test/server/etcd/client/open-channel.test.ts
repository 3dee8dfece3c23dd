/** Which certificates a channel accepts from a member that is addressed by its IP address. */
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { connectivityState } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { openChannel } from '../../../../src/server/etcd/client/open-channel.js';
import { certify } from '../../../certificates.js';

it.each([
  ['127.0.0.1', 'READY'],
  ['127.0.0.2', 'TRANSIENT_FAILURE'],
  // The name that stands in for the address in the handshake.
  ['etcd.invalid', 'TRANSIENT_FAILURE'],
])('a trusted certificate for %s leads to %s', async (host, state) => {
  const { certificate, key } = certify('member', { host });
  const pem = Buffer.from(certificate);
  const server = createSecureServer({ cert: pem, key });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const channel = openChannel(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, { ca: pem });
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  await expect.poll(() => connectivityState[channel.getConnectivityState(true)]).toBe(state);
});
