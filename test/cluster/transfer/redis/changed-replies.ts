/** Makes a real server of Redis look like one with a module or of a later version, which the tests cannot count on. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { errorMessage } from '../../../../src/base/errors/user-error.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import type { Send } from '../sample-keys.js';
import { HOST, senderTo } from './redis-servers.js';

/** Answers a command, whose name is in capitals. `send` passes one on to the real server. */
export type Answer = (command: readonly string[], send: Send) => Promise<Reply>;

/** Resolves with the port of a proxy. Keys and values must not have line breaks. */
export async function startProxy(port: number, answer: Answer): Promise<number> {
  const sockets: Socket[] = [];
  const senders = Array.from({ length: 40 }, () => senderTo(port, { lazyConnect: true }));
  const server = createServer((socket) => {
    const send = senders[sockets.push(socket) - 1]!;
    let [received, answered] = ['', Promise.resolve()];
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      received += chunk.toString('latin1');
      for (;;) {
        const lines = received.split('\r\n');
        const length = 1 + 2 * Number(lines[0]!.slice(1));
        if (lines.length <= length) return;
        received = lines.slice(length).join('\r\n');
        const [name = '', ...words] = lines.slice(1, length).filter((_, at) => at % 2 === 1);
        answered = answered.then(async () => {
          const reply = answer([name.toUpperCase(), ...words], send);
          socket.write(await reply.then(encoded, (error) => `-${errorMessage(error)}\r\n`), 'latin1');
        });
      }
    });
  }).listen(0, HOST);
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

function encoded(reply: Reply): string {
  if (reply === null) return '$-1\r\n';
  if (Array.isArray(reply)) return `*${reply.length}\r\n${reply.map(encoded).join('')}`;
  return typeof reply === 'number' ? `:${reply}\r\n` : `$${String(reply).length}\r\n${String(reply)}\r\n`;
}
