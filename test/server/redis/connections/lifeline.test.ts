/** The node's side of a hand-over. The test plays the endpoint. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { type Handover, Signal } from '../../../../src/contracts/handover/handover.js';
import { eventually } from '../../../eventually.js';
import { type HostOptions, startHost, TestClient } from '../harness.js';

/** A session that has been greeted, and the socket of its client. */
async function greeted(options: HostOptions = {}) {
  const host = await startHost(options);
  const lifeline = await host.connect();
  await lifeline.call('ENDPOINT GENERATION 7');
  const signals: number[] = [];
  lifeline.socket.removeAllListeners('data').on('data', (bytes: Buffer) => signals.push(...bytes));
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const accepted = once(server, 'connection');
  const client = await TestClient.open((server.address() as AddressInfo).port);
  const [socket] = (await accepted) as [Socket];
  server.close();
  onTestFinished(() => client.destroy());
  const handover: Handover = { address: `127.0.0.1:${lifeline.socket.localPort}`, generation: 7, first: '' };
  return { client, handover, host, lifeline, signals, socket };
}

test('a request that the hand-over has cut in two runs whole, in the same session', async () => {
  const { client, handover, host, signals, socket } = await greeted();
  client.raw('lo\r\n');
  host.server.takeOver({ ...handover, first: 'ECHO hel' }, socket);
  host.server.takeOver(handover, undefined);
  expect(await client.next(1)).toEqual(['hello']);
  expect(await client.call('CLIENT LIST')).toMatch(new RegExp(`^id=\\d+ addr=${handover.address} .*\\n$`));
  await eventually(() => expect(signals).toContain(Signal.requests));
});

test.each([
  ['another address', { address: '127.0.0.1:1' }],
  ['another generation', { generation: 6 }],
])('a socket for %s is closed, and the session stays', async (_, other) => {
  const { handover, host, socket } = await greeted();
  host.server.takeOver({ ...handover, ...other }, socket);
  expect([socket.destroyed, host.server.connections]).toEqual([true, 1]);
});

test('a session that is closing takes no socket', async () => {
  const { handover, host, lifeline, socket } = await greeted();
  lifeline.send('QUIT');
  await eventually(() => expect(lifeline.ended).toBe(true));
  host.server.takeOver(handover, socket);
  expect(socket.destroyed).toBe(true);
});

test('a session ends if its socket got lost on the way', async () => {
  const { handover, host, lifeline, socket } = await greeted();
  socket.destroy();
  host.server.takeOver(handover, undefined);
  await eventually(() => expect(lifeline.ended).toBe(true));
});

test('the first bytes do not run if the endpoint has given the connection up meanwhile', async () => {
  let isFenced = false;
  const { handover, host, socket } = await greeted({ isFenced: () => isFenced });
  isFenced = true;
  host.server.takeOver({ ...handover, first: 'SET k late\r\n' }, socket);
  expect(await (await host.connect()).call('GET k')).toBeNull();
  expect(socket.destroyed).toBe(true);
});

test('the connection of the client ends with the lifeline', async () => {
  const { client, handover, host, lifeline, socket } = await greeted();
  host.server.takeOver(handover, socket);
  lifeline.destroy();
  await eventually(() => expect([client.ended, host.server.connections]).toEqual([true, 0]));
});

test('the lifeline says how the session has ended, without waiting for the client to close', async () => {
  const [left, stays] = [await greeted(), await greeted()];
  left.host.server.takeOver(left.handover, left.socket);
  left.client.socket.end('PING\r\n');
  stays.host.server.takeOver({ ...stays.handover, first: 'QUIT\r\n' }, stays.socket);
  await eventually(() => expect([left.lifeline.ended, stays.lifeline.ended]).toEqual([true, true]));
  expect([left.client.received, stays.client.received]).toEqual(['+PONG\r\n', '+OK\r\n']);
  expect(left.signals.at(-1)).toBe(Signal.clientLeft);
  expect(stays.signals.at(-1)).toBeLessThan(Signal.clientLeft);
});
