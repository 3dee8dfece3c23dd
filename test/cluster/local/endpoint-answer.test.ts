/** What counts as an answer of the endpoint to its health check. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { healthReply } from '../../../src/cluster/endpoint/health-check.js';
import { isEndpointAnswering } from '../../../src/cluster/local/real-machine/network.js';

test.each([
  ['its pid', healthReply(7), true],
  ['the error of a node that got a late request', '-ERR syntax error\r\n', true],
  ['the pid of another endpoint', healthReply(8), false],
])('the reply is %s', async (_, reply, isAnswering) => {
  const server = createServer((socket) => socket.once('data', () => socket.end(reply))).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  expect(await isEndpointAnswering('127.0.0.1', (server.address() as AddressInfo).port, 7, 30_000)).toBe(
    isAnswering,
  );
});
