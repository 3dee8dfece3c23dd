import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Deadline } from '../../../src/base/system/poll.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { processScheduler, timeouts } from '../../../src/base/system/process-timeouts.js';
import { OpenRequests } from '../../../src/cluster/endpoint/open-requests.js';
import { Relay } from '../../../src/cluster/endpoint/relay.js';
import type { Router } from '../../../src/cluster/endpoint/router.js';
import { DRAIN_TIMES } from '../../../src/contracts/draining/draining.js';
import { awaitReaders } from '../../../src/contracts/draining/unread-replies.js';
import { IncidentFile } from '../../../src/contracts/journal/incident-file.js';
import { eventually } from '../../eventually.js';

async function listen() {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const accepted = once(server, 'connection').then(([socket]) => owned(socket));
  return { accepted, port: (server.address() as AddressInfo).port };
}

function owned(socket: Socket): Socket {
  onTestFinished(() => void socket.destroy());
  return socket.on('error', () => undefined);
}

async function relayedClient(allowHalfOpen: boolean) {
  const [node, endpoint] = [await listen(), await listen()];
  const client = owned(connect({ port: endpoint.port, host: '127.0.0.1', allowHalfOpen }));
  const relayed = await endpoint.accepted;
  const route = {
    check: { address: { host: '127.0.0.1', clientPort: node.port } },
    clients: new Set([relayed]),
    handedOver: new WeakSet(),
    links: new Set(),
    generation: null,
    requests: new OpenRequests(() => undefined),
  };
  const router = { assign: async () => route, cluster: { password: null } } as unknown as Router;
  const relay = new Relay(processHost, router, new IncidentFile('/nowhere', Date.now), () => undefined);
  await relay.serve(relayed, []);
  return { client, node, relay, relayed, route };
}

test('a client that only writes learns that its node has reset the connection', async () => {
  const { client, node, relayed } = await relayedClient(false);
  const bytes = Buffer.alloc(64 * 1024 * 1024);
  // These stand for the replies that the client has not read.
  relayed.write(bytes);
  client.write(bytes);
  (await node.accepted).resetAndDestroy();
  await eventually(() => expect(client.destroyed).toBe(true));
});

test('a client still gets the replies that had arrived when its node reset the connection', async () => {
  const { client, node, relayed } = await relayedClient(false);
  const link = await node.accepted;
  // The reply stays in the endpoint, as it does for a client that reads slowly.
  relayed.cork();
  link.write(':1\r\n');
  while (relayed.writableLength === 0) await nextTurn();
  link.resetAndDestroy();
  expect((await client.toArray()).join('')).toBe(':1\r\n');
});

test('what a client sends after its node has closed is dropped, and does not reset the connection', async () => {
  const { client, node, relayed } = await relayedClient(true);
  // The time for the client to close its side never ends.
  const linger = vi.spyOn(timeouts, 'start').mockReturnValue({ cancel: () => {}, restart: () => {} });
  onTestFinished(() => linger.mockRestore());
  (await node.accepted).resume().end(':1\r\n');
  await once(relayed, 'finish');
  expect(await new Promise((resolve) => client.write(Buffer.alloc(16 * 1024 * 1024), resolve))).toBeFalsy();
  expect(String(await once(client, 'data'))).toBe(':1\r\n');
  expect(linger.mock.calls.map(([timeoutMs]) => timeoutMs)).toEqual([DRAIN_TIMES.readMs]);
});

test('an endpoint that stops waits for a client that got a reply just before, until that closes', async () => {
  const NEVER = 3_600_000;
  const { client, node, relay, relayed } = await relayedClient(true);
  (await node.accepted).resume().end(':1\r\n');
  await once(relayed, 'finish');
  const readers = [relay.readers.get(relayed)!];
  await awaitReaders(readers, 0, new Deadline(NEVER), processScheduler);
  const done = awaitReaders(readers, NEVER, new Deadline(NEVER), processScheduler);
  expect(await Promise.race([done.then(() => 'done'), nextTurn()])).toBeUndefined();
  client.end();
  await done;
});

test('a client that has reset its connection still counts until the node has ended its last writes', async () => {
  const { client, node, route } = await relayedClient(false);
  const link = await node.accepted;
  client.write('SET k 1\r\n');
  await once(link, 'data');
  client.resetAndDestroy();
  await once(link, 'end');
  expect(route.clients.size).toBe(1);
  link.end('+OK\r\n');
  await eventually(() => expect(route.clients.size).toBe(0));
});
