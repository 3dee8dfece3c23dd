/** Sockets pass between real processes, whichever of them has started last. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { EndpointCluster, WITHOUT_PROXY } from './endpoint-cluster.js';

const WAIT = { timeout: 20_000 };

async function open(port: number): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true }).setEncoding('latin1');
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket;
}

/** Only a socket that was handed over gets replies while the endpoint is paused. */
async function expectHandedOver(cluster: EndpointCluster, given?: Socket): Promise<void> {
  const { pid, port } = await cluster.endpoint();
  const socket = given ?? (await open(port));
  const ping = (): Promise<unknown> => {
    socket.write('PING\r\n');
    return once(socket, 'data', { signal: AbortSignal.timeout(WAIT.timeout) });
  };
  await ping();
  process.kill(pid!, 'SIGSTOP');
  await expect(ping().finally(() => process.kill(pid!, 'SIGCONT'))).resolves.toEqual(['+PONG\r\n']);
  socket.destroy();
}

test('the proxy gets the sockets again after either process has ended, and after both have', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--endpoint', '--nodes', '1');
  await expectHandedOver(cluster);
  const { closed } = await cluster.connect();
  process.kill((await cluster.endpoint()).pid!, 'SIGKILL');
  await closed;
  for (const commands of [['up'], ['node restart proxy'], ['down', 'up']]) {
    for (const words of commands) await cluster.json(...words.split(' '));
    await expectHandedOver(cluster);
  }
});

test('no byte is lost or moved, whatever a client has sent before its socket is handed over', async () => {
  const cluster = new EndpointCluster();
  const { port } = await cluster.up(...WITHOUT_PROXY, '--nodes', '1');
  const { redis } = await cluster.connect();
  const silent = await open(port);
  await vi.waitUntil(
    async () =>
      String(await redis.client('LIST'))
        .trim()
        .split('\n').length === 2,
    WAIT,
  );
  await expectHandedOver(cluster, silent);
  const numbers = Array.from({ length: 20_000 }, (_, at) => 100_000 + at);
  const requests = numbers.map((number) => `ECHO ${number}\r\n`).join('');
  const replies = numbers.map((number) => `$6\r\n${number}\r\n`).join('');
  const send = async (firstBytes: number): Promise<boolean> => {
    const socket = (await open(port)).setNoDelay();
    const received = socket.toArray();
    // Small writes keep arriving while the socket is on its way.
    for (let at = 0, size = firstBytes; at < requests.length; at += size, size = 997)
      await new Promise((resolve) =>
        socket.write(requests.slice(at, at + size), () => setImmediate(resolve)),
      );
    socket.end();
    return (await received).join('') === replies;
  };
  const sizes = [1, 3, 13, 70_000, requests.length];
  expect(await Promise.all(sizes.map(send))).toEqual(sizes.map(() => true));
  (await open(port)).resetAndDestroy();
  const resetting = await open(port);
  resetting.write('ECHO hal', () => resetting.resetAndDestroy());
  await vi.waitUntil(
    async () =>
      String(await redis.client('LIST'))
        .trim()
        .split('\n').length === 1,
    WAIT,
  );
});

test('the clients of a paused proxy are closed, and what they have left behind never runs', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--endpoint', '--nodes', '1');
  const { closed, redis } = await cluster.connect();
  await cluster.json('node', 'pause', 'proxy');
  redis.set('k', 'old').catch(() => undefined);
  await closed;
  const next = await cluster.connect();
  expect([next.node, await next.redis.set('k', 'new')]).toEqual(['n1', 'OK']);
  await cluster.json('node', 'resume', 'proxy');
  await next.closed;
  const last = await cluster.connect();
  expect([last.node, await last.redis.get('k')]).toEqual(['p1', 'new']);
});
