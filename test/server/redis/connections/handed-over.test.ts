/** The node's side of a hand-over. The test plays the endpoint. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { processScheduler } from '../../../../src/base/system/process-timeouts.js';
import type { Handover, ToEndpoint } from '../../../../src/door/handover/handover.js';
import { Receiver } from '../../../../src/door/handover/receiver.js';
import { admissionWith } from '../../../door/admission/admission-with.js';
import { eventually } from '../../../eventually.js';
import { type HostOptions, startHost, TestClient } from '../harness.js';

const USUAL: Handover = {
  endpoint: { isStandalone: true, port: 7404, host: undefined },
  hasShards: false,
  generation: 7,
  first: 'PING\r\n',
};

async function partner(options: HostOptions = {}) {
  const host = await startHost(options);
  const sent: ToEndpoint[] = [];
  const channel = { isOpen: true, send: (message: ToEndpoint) => void sent.push(message) };
  const receiver = new Receiver(channel, processScheduler, admissionWith(), () => host.server);
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const handOver = async (handover: Partial<Handover> = {}, number = 1) => {
    const accepted = once(server, 'connection');
    const client = await TestClient.open((server.address() as AddressInfo).port);
    onTestFinished(() => client.destroy());
    const [socket] = (await accepted) as [Socket];
    await receiver.receive({ type: 'socket', number, handover: { ...USUAL, ...handover } }, socket);
    return client;
  };
  const endings = () => sent.flatMap((message) => (message.type === 'ended' ? message.endings : []));
  return { endings, handOver, host, receiver, sent };
}

test('a request that the hand-over has cut in two runs whole, in a session with the greeting', async () => {
  const { handOver, sent } = await partner();
  const client = await handOver({ first: 'ECHO hel' });
  client.raw('lo\r\n');
  expect(await client.next(1)).toEqual(['hello']);
  expect(await client.call('CLIENT LIST')).toContain(` addr=127.0.0.1:${client.socket.localPort} `);
  expect(await client.call('INFO server')).toMatch(/redis_mode:standalone.*tcp_port:7404/s);
  expect(sent).toContainEqual({ type: 'requests' });
});

test('a client that was silent takes the place of its stand-in, also at the limit, and is counted once', async () => {
  const { handOver, host } = await partner({ limits: { connectionsMax: 1 } });
  const standIn = await host.connect();
  await standIn.call('ENDPOINT GENERATION 7');
  const client = await handOver({ first: 'INFO\r\n', replaces: `127.0.0.1:${standIn.socket.localPort}` });
  expect((await client.next(1))[0]).toMatch(/connected_clients:1\r.*total_connections_received:1\r/s);
  await eventually(() => expect(standIn.ended).toBe(true));
});

test('beyond the limit, an application is refused, and a tool gets in', async () => {
  const { handOver, host } = await partner({ limits: { connectionsMax: 1 } });
  await (await host.connect()).call('PING');
  expect(await (await handOver()).next(1)).toEqual(['-ERR max number of clients reached']);
  const greeting = 'HELLO 3 SETNAME conclave-tool';
  const [direct, handed] = [await host.connect(), await handOver({ first: `${greeting}\r\n` }, 2)];
  expect(await direct.call(greeting)).toHaveProperty('proto', 3);
  expect((await handed.next(1))[0]).toHaveProperty('proto', 3);
  expect(await direct.call('INFO stats')).toContain('rejected_connections:1\r\n');
});

test('the connections for tools have a bound too', async () => {
  const host = await startHost({ limits: { connectionsMax: 0 } });
  const replies: unknown[] = [];
  while (replies.length < 130)
    replies.push(await (await host.connect()).call('CLIENT SETNAME conclave-tool'));
  expect(replies.indexOf('-ERR max number of clients reached')).toBe(128);
});

test('the endpoint learns that a fault has reset a connection', async () => {
  const { endings, handOver, host } = await partner();
  const client = await handOver();
  await client.next(1);
  (await host.connect()).send('FAULT CLIENT RESET');
  await eventually(() => expect(endings()).toEqual([[1, 'reset']]));
});

test('a node whose port is closed declines a socket, and runs nothing of it', async () => {
  const { endings, handOver, host } = await partner();
  host.server.stopListening();
  await handOver({ first: 'SET k 1\r\n' });
  await eventually(() => expect(endings()).toEqual([[1, 'declined']]));
  expect(host.server.connections).toBe(0);
});

test('sockets that got lost on the way are declined', async () => {
  const { endings, handOver, receiver } = await partner();
  await handOver({}, 2);
  for (const number of [2, 3, 3]) await receiver.receive({ type: 'sent', number });
  await eventually(() => expect(endings().map(String)).toEqual(['1,declined', '3,declined']));
});

test('the first bytes do not run if the endpoint has given the connection up meanwhile', async () => {
  const { handOver, host } = await partner({ isFenced: () => true });
  const client = await handOver({ first: 'SET k late\r\n' });
  await eventually(() => expect(client.ended).toBe(true));
  expect(await (await host.connect()).call('GET k')).toBeNull();
});

test('the connections end when the endpoint gives up', async () => {
  const { handOver, host, receiver } = await partner();
  const client = await handOver();
  await receiver.receive({ type: 'giveUp' });
  await eventually(() => expect(host.server.connections).toBe(0));
  await eventually(() => expect(client.ended || client.closed).toBe(true));
});

test('the node says how each session has ended, without waiting for the client to close', async () => {
  const { endings, handOver, host } = await partner();
  const [left, quits] = [await handOver(), await handOver({ first: 'QUIT\r\n' }, 2)];
  left.socket.end();
  await eventually(() => expect([left.received, quits.received]).toEqual(['+PONG\r\n', '+OK\r\n']));
  await eventually(() => expect(endings()).toHaveLength(2));
  await (await handOver({}, 3)).next(1);
  await host.server.drain();
  await eventually(() =>
    expect(Object.fromEntries(endings())).toMatchObject({
      1: 'left',
      2: { mayBeLeaving: false },
      3: { mayBeLeaving: true },
    }),
  );
});
