/** The endpoint's side of a hand-over, on real sockets. The test plays the node. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { processHost } from '../../../src/base/system/process-host.js';
import { FirstBytes, HELD_BYTES_MAX } from '../../../src/cluster/endpoint/first-bytes.js';
import { Relay } from '../../../src/cluster/endpoint/relay.js';
import type { Router } from '../../../src/cluster/endpoint/router.js';
import { Signal, signalOfAge } from '../../../src/contracts/handover/handover.js';
import { eventually } from '../../eventually.js';

function owned(socket: Socket): Socket {
  onTestFinished(() => void socket.destroy());
  return socket.on('error', () => undefined);
}

async function listen(options = {}) {
  const server = createServer({ allowHalfOpen: true, ...options }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const accepted = once(server, 'connection').then(([socket]) => owned(socket));
  return { accepted, port: (server.address() as AddressInfo).port };
}

/** The node has received the greeting, and has not answered it. */
async function greeted(generation: number | null = 7) {
  const [node, endpoint] = [await listen(), await listen({ highWaterMark: HELD_BYTES_MAX })];
  const client = owned(connect({ port: endpoint.port, host: '127.0.0.1', allowHalfOpen: true }));
  const kept = await endpoint.accepted;
  const first = new FirstBytes(kept);
  const route = {
    check: { address: { host: '127.0.0.1', clientPort: node.port } },
    clients: new Set([kept]),
    handedOver: new WeakSet(),
    links: new Set(),
    generation,
    requests: { sent() {}, answered() {}, reported: vi.fn() },
  };
  const router = { assign: async () => route, cluster: { password: null } } as unknown as Router;
  const channel = { isOpen: true, send: vi.fn() };
  const incidents = { report() {}, wakeReader: vi.fn() };
  const relay = new Relay(processHost, router, incidents, () => channel);
  await relay.serve(kept, generation === null ? [Buffer.from('HELLO\r\n')] : [], first);
  const link = await node.accepted;
  await once(link, 'data');
  return { channel, client, first, incidents, kept, link, relay, route };
}

async function handedOver() {
  const parts = await greeted();
  parts.link.write('+OK\r\n');
  parts.client.write('GE\xff', 'latin1');
  await eventually(() => expect(parts.channel.send).toHaveBeenCalled());
  return parts;
}

test('a client is handed over with its first bytes, and the endpoint reads nothing behind them', async () => {
  const { channel, client, kept, link } = await handedOver();
  await new Promise((resolve) => client.write('T k\r\n', resolve));
  await nextTurn().then(() => nextTurn());
  const handover = { address: `127.0.0.1:${link.remotePort}`, generation: 7, first: 'GE\xff' };
  expect(channel.send).toHaveBeenCalledExactlyOnceWith(handover, kept);
  expect(kept.bytesRead).toBe(3);
});

test('a client that the node refuses gets the refusal, and is not handed over', async () => {
  const { channel, client, first, link } = await greeted();
  client.write('PING\r\n');
  await eventually(() => expect(first.bytes).toBeDefined());
  link.end('-ERR max number of clients reached\r\n');
  expect((await client.toArray()).join('')).toBe('-ERR max number of clients reached\r\n');
  expect(channel.send).not.toHaveBeenCalled();
});

test.each([
  ['its connection cannot be fenced', null, true],
  ['the channel has closed since it connected', 7, false],
])('a client is relayed if %s', async (_, generation, isOpen) => {
  const { channel, client, link } = await greeted(generation);
  channel.isOpen = isOpen;
  link.write('+OK\r\n');
  client.write('PING\r\n');
  expect(String(await once(link, 'data'))).toBe('PING\r\n');
  expect(channel.send).not.toHaveBeenCalled();
});

test('the signals of the node lead to checks, and never reach the client', async () => {
  const { client, incidents, kept, link, relay, route } = await handedOver();
  route.requests.reported.mockClear();
  link.end(Buffer.of(Signal.requests, signalOfAge(9000)));
  expect(await client.toArray()).toEqual([]);
  expect(route.requests.reported).toHaveBeenCalledOnce();
  expect(processHost.nowMs() - relay.readers.get(kept)!.sentMs).toBeGreaterThanOrEqual(9000);
  expect(incidents.wakeReader).toHaveBeenCalledOnce();
});

test('a client that has left by itself is no reason to look for an incident', async () => {
  const { client, incidents, link } = await handedOver();
  link.end(Buffer.of(Signal.clientLeft));
  await client.toArray();
  expect(incidents.wakeReader).not.toHaveBeenCalled();
});

test('a client that only writes can finish once its node is given up, and then learns of the end', async () => {
  const { client, link } = await handedOver();
  link.destroy();
  expect(await new Promise((resolve) => client.write(Buffer.alloc(16 * 1024 * 1024), resolve))).toBeFalsy();
  expect(await client.toArray()).toEqual([]);
});

test('if the fence has failed, the endpoint closes the socket without taking bytes from it', async () => {
  const { client, kept, link, route } = await handedOver();
  await new Promise((resolve) => client.write('T k\r\n', resolve));
  const resume = vi.spyOn(kept, 'resume');
  route.generation = null;
  link.destroy();
  await once(kept, 'close');
  expect(resume).not.toHaveBeenCalled();
});
