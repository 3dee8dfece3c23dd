/**
 * Passes the bytes of a client to one node and back. It never parses or keeps them, and a connection never moves to another
 * node, so no command can be repeated. The node checks the password.
 *
 * With shards, the clients of the endpoint see one server with all keys: it selects all shards for them, which also ends `MOVED`.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { encodeRequest } from '../../base/resp/encode-request.js';
import type { Route, Router } from './router.js';

const NO_NODE = '-CLUSTERDOWN No node of the cluster accepts connections. See: conclave status\r\n';

const SELECT_ALL = encodeRequest(['SHARD', 'DEFAULT', 'ALL']);
const SELECTED = Buffer.from('+OK\r\n');

/** Shared by all connections: allocating a buffer for each read costs more than copying a short reply. */
const replies = Buffer.allocUnsafe(256 * 1024);
/** The sockets with bytes to send at the end of this turn of the event loop. */
const corked: Socket[] = [];

/** `client` must allow half-open connections: it may end its requests and still wait for the replies. */
export async function relay(client: Socket, router: Router): Promise<void> {
  // The socket closes after an error, and that is handled.
  client.on('error', () => undefined);
  const refused = new Set<Route>();
  for (;;) {
    const route = await router.choose(refused);
    if (client.destroyed) return;
    if (route === null) return void client.resume().end(NO_NODE, () => client.destroy());
    if (await join(client, route, router.hasShards)) return;
    refused.add(route);
  }
}

/** False if the node did not accept the connection; then it has received nothing. */
async function join(
  client: Socket,
  { check: { address }, clients }: Route,
  hasShards: boolean,
): Promise<boolean> {
  let hiddenBytes = hasShards ? SELECTED.length : 0;
  const receive = (bytes: number): boolean => {
    // Anything else is the error with which the node refuses the connection.
    if (hiddenBytes === SELECTED.length && replies[0] !== SELECTED[0]) hiddenBytes = 0;
    const start = Math.min(hiddenBytes, bytes);
    hiddenBytes -= start;
    return start === bytes || send(client, Buffer.from(replies.subarray(start, bytes)));
  };
  const node = connect({
    host: address.host,
    port: address.clientPort,
    noDelay: true,
    // Returning false pauses the node until the client has caught up.
    onread: { buffer: replies, callback: receive },
  });
  const leave = (): void => {
    clients.delete(client);
    node.destroy();
  };
  clients.add(client);
  client.once('close', leave);
  node.on('error', () => undefined);
  try {
    await once(node, 'connect');
  } catch {
    client.off('close', leave);
    leave();
    return false;
  }
  if (hasShards) send(node, SELECT_ALL);
  client.on('drain', () => node.resume());
  node.on('close', () => client.destroySoon());
  client.on('data', (requests) => send(node, requests) || client.pause());
  node.on('drain', () => client.resume());
  if (client.readableEnded) node.end();
  else client.once('end', () => node.end());
  client.resume();
  return true;
}

/** The writes of one turn leave together, so that the receiver wakes once for them. False if the sender should pause. */
function send(socket: Socket, bytes: Buffer): boolean {
  socket.cork();
  if (corked.push(socket) === 1) setImmediate(flush);
  return socket.write(bytes);
}

function flush(): void {
  for (const socket of corked.splice(0)) socket.uncork();
}
