/** A node runs the handshake of a socket that it is handed. `handed-over.test.ts` of the front end has the rest. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import type { ToEndpoint } from '../../../src/door/handover/handover.js';
import { Receiver } from '../../../src/door/handover/receiver.js';
import { eventually } from '../../eventually.js';
import { admissionWith } from '../admission/admission-with.js';
import { newAcceptor, SERVER } from '../tls/secure-port.js';

const host = '127.0.0.1';

/** Its clients get their own bytes back. It keeps at most one handshake, and closes that for the next. */
async function partner() {
  const acceptor = newAcceptor({ limits: { handshakeMs: 600_000, handshakes: 1 } });
  const ended: number[] = [];
  const send = (message: ToEndpoint) => {
    if (message.type === 'ended') ended.push(...message.endings.map(([number]) => number));
  };
  const clients = { isListening: true, accept: (link: Socket) => link.pipe(link) };
  const receiver = new Receiver(
    { isOpen: true, send },
    processScheduler,
    admissionWith({ tls: () => acceptor }),
    () => clients,
  );
  let number = 0;
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    socket.once('data', (first) => {
      const greeting = { endpoint: { isStandalone: true, port: 1, host: undefined }, hasShards: false };
      const handover = { ...greeting, generation: 1, first: first.toString('latin1') };
      void receiver.receive({ type: 'socket', number: ++number, handover }, socket);
    }),
  );
  onTestFinished(() => {
    server.close();
    receiver.close();
  });
  await once(server.listen(0, host), 'listening');
  const open = (localPort = 0) => {
    const socket = connect({
      host,
      port: (server.address() as AddressInfo).port,
      localAddress: host,
      localPort,
    });
    const link = connectSecurely({ host, socket, ca: SERVER.certificate }).on('error', () => {});
    const echo = async (text: string) => {
      link.write(text);
      return String(await Promise.race([once(link, 'data'), once(link, 'close')]));
    };
    return { echo, socket };
  };
  return { ended, open };
}

test('a finished handshake is forgotten, so later ones leave its connection alone', async () => {
  const { open } = await partner();
  const first = open();
  expect(await first.echo('one')).toBe('one');
  expect([await open().echo('two'), await first.echo('three')]).toEqual(['two', 'three']);
});

test('the port of an earlier client can come again', async () => {
  const { ended, open } = await partner();
  const first = open();
  await first.echo('one');
  const { localPort } = first.socket;
  first.socket.resetAndDestroy();
  await eventually(() => expect(ended).toEqual([1]));
  expect(await open(localPort).echo('two')).toBe('two');
});
