/** What holds for connections also holds with TLS, whether a node or the endpoint runs the handshake. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { longScriptsIn } from '../../../src/contracts/liveness/script-files.js';
import { CAN_BE_OTHER_USER, OTHER_UID, sendAsOtherUser } from '../../other-user.js';
import { Cluster } from '../../process/cluster.js';

const host = '127.0.0.1';
const WAIT = { interval: 20, timeout: 60_000 };

let cluster: Cluster;
let endpoint: { readonly pid: number; readonly port: number };
let authority: string;
let secureContext: SecureContext;
beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 3, timing: 'default', flags: ['--tls', '--endpoint'] });
  ({ endpoint } = JSON.parse(await cluster.command('status', '--json')));
  authority = readFileSync(cluster.backend.tls!.caFile!, 'utf8');
  secureContext = createSecureContext({ ca: authority });
});
afterAll(() => cluster.close());

function open(port = endpoint.port): TLSSocket {
  const socket = connect({ host, port, secureContext }).setEncoding('latin1');
  onTestFinished(() => void socket.destroy());
  return socket;
}

async function ask(socket: TLSSocket, request: string): Promise<string> {
  socket.write(`${request}\r\n`);
  const [reply = 'closed'] = await Promise.race([once(socket, 'data'), once(socket, 'end')]);
  return reply;
}

/** Sends more than all buffers hold, closes its side, and reads only then. */
async function expectEveryReply(socket: TLSSocket): Promise<void> {
  const values = Array.from({ length: 400 }, (_, at) => `${at}`.padEnd(30_000, '.'));
  socket.pause();
  for (const value of values) {
    socket.write(`ECHO ${value}\r\n`);
    await setImmediate();
  }
  const replies = (await socket.end().toArray()).join('');
  expect(replies === values.map((value) => `$30000\r\n${value}\r\n`).join('')).toBe(true);
}

test('500 handshakes at once cause no election, at the leader or at the endpoint', async () => {
  await cluster.healthy();
  const { id, term } = await cluster.leader();
  for (const port of [cluster.member(id).clientPort, endpoint.port]) {
    const sockets = Array.from({ length: 500 }, () => open(port));
    const replies = await Promise.all(sockets.map((socket) => ask(socket, 'PING')));
    expect(new Set(replies)).toEqual(new Set(['+PONG\r\n']));
    for (const socket of sockets) socket.destroy();
  }
  expect(await cluster.leader()).toMatchObject({ id, term });
});

test.skipIf(!CAN_BE_OTHER_USER)('another user can read why it is refused (needs root on Linux)', async () => {
  for (const port of [cluster.member('n1').clientPort, endpoint.port])
    expect(await sendAsOtherUser(host, port, 'PING\r\n', authority)).toMatch(
      new RegExp(`^-DENIED .*${OTHER_UID}.*\r\n$`),
    );
});

test('a client that was handed over needs no endpoint, and outlasts the leader', async () => {
  const socket = open();
  expect(await ask(socket, 'SET k kept')).toBe('+OK\r\n');
  process.kill(endpoint.pid, 'SIGSTOP');
  expect(await ask(socket, 'PING').finally(() => process.kill(endpoint.pid, 'SIGCONT'))).toBe('+PONG\r\n');
  const { id } = await cluster.leader();
  await cluster.signal(id, 'SIGKILL');
  await cluster.leader(cluster.others(id));
  expect(await ask(socket, 'GET k')).toBe('$4\r\nkept\r\n');
  await expectEveryReply(socket);
  await cluster.start(id);
});

test('SCRIPT KILL works as the first request, and its client is then relayed', async () => {
  const script = ask(open(), 'EVAL "while true do end" 0');
  await vi.waitUntil(() => longScriptsIn(cluster.home.clusterFolder('default')).length > 0, WAIT);
  const socket = open();
  expect(await ask(socket, 'SCRIPT KILL')).toBe('+OK\r\n');
  expect(await script).toMatch(/killed/i);
  await expectEveryReply(socket);
});
