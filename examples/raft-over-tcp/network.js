/** Carries messages over TCP, each after 4 bytes of length. It trusts whoever connects; between machines, use TLS with client certificates. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { decodeMessage, encodeMessage } from 'conclave/raft';

const HOST = '127.0.0.1';

/** `ports` has the port of each running node, and stands in for your configuration. */
export async function joinNetwork(id, ports, { onMessage, onUnreachable }) {
  const sockets = new Set();
  const peers = new Map();
  const server = createServer((socket) => readMessages(track(socket), onMessage));
  await once(server.listen(0, HOST), 'listening');
  ports.set(id, server.address().port);

  function track(socket) {
    sockets.add(socket);
    // An error closes the socket, and Raft sends again what was lost.
    return socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
  }

  function dial(to) {
    const socket = track(connect({ host: HOST, port: ports.get(to), noDelay: true }));
    peers.set(to, socket);
    return socket.on('close', () => {
      peers.delete(to);
      onUnreachable(to);
    });
  }

  return {
    send(message) {
      if (!ports.has(message.to)) return;
      const bytes = encodeMessage(message);
      const length = Buffer.alloc(4);
      length.writeUInt32LE(bytes.length);
      (peers.get(message.to) ?? dial(message.to)).write(Buffer.concat([length, bytes]));
    },
    close() {
      ports.delete(id);
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** TCP may deliver a part of a message, or several messages at once. */
function readMessages(socket, onMessage) {
  let unread = Buffer.alloc(0);
  socket.on('data', (chunk) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= 4 && unread.length >= 4 + unread.readUInt32LE()) {
      const end = 4 + unread.readUInt32LE();
      onMessage(decodeMessage(unread.subarray(4, end)));
      unread = unread.subarray(end);
    }
  });
}
