/**
 * Passes the bytes of a client to one node and back. It never parses or keeps them, and a connection never moves to another
 * node, so no command can be repeated. The node checks the password.
 */
import { connect, type Socket } from 'node:net';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { timeouts } from '../../base/system/process-timeouts.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import type { Reader } from '../../contracts/draining/unread-replies.js';
import type { IncidentFile } from '../../contracts/journal/incident-file.js';
import { GreetingReplies, withGeneration } from './greeting.js';
import type { Route, Router } from './router.js';

const NO_NODE = '-CLUSTERDOWN No node of the cluster accepts connections. See: conclave status\r\n';

/** Shared by all connections: allocating a buffer for each read costs more than copying a short reply. */
const replies = Buffer.allocUnsafe(256 * 1024);
/** The sockets with bytes to send at the end of this turn of the event loop. */
const corked: Socket[] = [];
/** A socket copies a text up to this length without allocating a buffer. */
const TEXT_BYTES_MAX = 16 * 1024;
/** The client that the latest bytes came from or went to. */
let lastClient: Socket | null = null;
const readers = new WeakMap<Socket, Reader>();

/** Undefined unless the client has been given a node. */
export function readerOf(client: Socket): Reader | undefined {
  return readers.get(client);
}

/** `client` must allow half-open connections: it may end its requests and still wait for the replies. The caller handles its errors. */
export async function relay(
  client: Socket,
  router: Router,
  greeting: readonly Buffer[],
  incidents: IncidentFile,
): Promise<void> {
  const refused = new Set<Route>();
  for (;;) {
    const route = await router.assign(client, refused);
    if (client.destroyed) return void route?.clients.delete(client);
    if (route === null) {
      incidents.report('outage', 'The endpoint refused a connection, because no node answered');
      return void client.resume().end(NO_NODE, () => client.destroy());
    }
    if (await join(client, route, withGeneration(greeting, route.generation), incidents)) return;
    refused.add(route);
  }
}

/** False if the node did not accept the connection; then it has received nothing. */
async function join(
  client: Socket,
  { check: { address }, clients, links, requests }: Route,
  greeting: readonly Buffer[],
  incidents: IncidentFile,
): Promise<boolean> {
  const hidden = new GreetingReplies(greeting.length);
  const reader = { socket: client, sentMs: Number.NEGATIVE_INFINITY };
  readers.set(client, reader);
  const receive = (bytes: number): boolean => {
    if (client.destroyed) return true;
    reader.sentMs = performance.now();
    if (hidden.isDone) requests.answered(client, replies);
    if (hidden.isDone && bytes <= TEXT_BYTES_MAX)
      return send(client, client, replies.toString('latin1', 0, bytes));
    const passed = hidden.strip(replies.subarray(0, bytes));
    return passed.length === 0 || send(client, client, Buffer.from(passed));
  };
  const node = connect({
    host: address.host,
    port: address.clientPort,
    noDelay: true,
    // Returning false pauses the node until the client has caught up.
    onread: { buffer: replies, callback: receive },
  });
  links.add(node);
  node.on('error', () => undefined).once('close', () => links.delete(node));
  const isConnected = await new Promise<boolean>((resolve) => {
    node.once('connect', () => resolve(true)).once('close', () => resolve(false));
  });
  if (!isConnected || client.destroyed) {
    clients.delete(client);
    node.destroy();
    return false;
  }
  node.write(Buffer.concat(greeting));
  client.once('close', () => node.resume().end());
  client.on('drain', () => node.resume());
  node.on('close', (hasFailed) => {
    if (client.readable) incidents.wakeReader();
    // A client that is still writing would never read the rest, and so never learn of the end.
    if (hasFailed && !node.readableEnded && client.writableNeedDrain) client.destroy();
    else endGently(client);
    clients.delete(client);
  });
  client.on('data', (bytes) => {
    if (node.readableEnded) return;
    if (!send(client, node, bytes)) client.pause();
    requests.sent(client, bytes);
  });
  node.on('drain', () => client.resume());
  if (client.readableEnded) node.end();
  else client.once('end', () => node.end());
  client.resume();
  return true;
}

/** Closing a socket that has unread input resets it, which can discard replies. So what still arrives is dropped. */
function endGently(client: Socket): void {
  client.removeAllListeners('data').resume();
  client.end(() => {
    if (client.destroyed) return;
    const linger = timeouts.start(DRAIN_TIMES.readMs, () => client.destroy(), { excuses: SLOW_MACHINE });
    client.once('close', () => linger.cancel());
  });
}

/**
 * Sends bytes from or for `client`, and returns false if their sender should pause. The bytes of a lone client leave at once. If several
 * are active, the writes of one turn leave together, so that the receiver wakes once for them.
 */
function send(client: Socket, receiver: Socket, bytes: Buffer | string): boolean {
  if (client !== lastClient) {
    lastClient = client;
    receiver.cork();
    if (corked.push(receiver) === 1) setImmediate(flush);
  }
  return receiver.write(bytes, 'latin1');
}

function flush(): void {
  for (const socket of corked.splice(0)) socket.uncork();
}
