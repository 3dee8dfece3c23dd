/** One connection of the endpoint on real sockets, with one route. The test plays the node. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { onTestFinished, vi } from 'vitest';
import { Timeouts } from '../../../src/base/progress/timeouts.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { Connection } from '../../../src/cluster/endpoint/connection.js';
import type { ServedCluster } from '../../../src/cluster/endpoint/node-check.js';
import { RelayBuffers } from '../../../src/cluster/endpoint/relay.js';
import { Route } from '../../../src/cluster/endpoint/route.js';
import type { Router } from '../../../src/cluster/endpoint/router.js';
import { HELD_BYTES_MAX } from '../../../src/door/admission/first-bytes.js';
import type { Sender } from '../../../src/door/handover/sender.js';
import { admissionWith } from '../../door/admission/admission-with.js';

export const GREETING = { endpoint: { isStandalone: true, port: 7404, host: undefined }, hasShards: false };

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

interface Options {
  readonly sender?: Sender;
  /** What the client has sent when the endpoint first looks at it. */
  readonly first?: string;
  readonly allowHalfOpen?: boolean;
  readonly canFence?: boolean;
  /** It has no node until `offerRoute` is called. */
  readonly waits?: boolean;
}

/** The route is offered once. `link` is the node's end of the endpoint's own connection, if that opens one. */
export async function oneClient({
  sender,
  first,
  allowHalfOpen = true,
  canFence = true,
  waits = false,
}: Options = {}) {
  const [node, endpoint] = [
    await listen(),
    await listen({ highWaterMark: HELD_BYTES_MAX, pauseOnConnect: true }),
  ];
  const client = owned(connect({ port: endpoint.port, host: '127.0.0.1', allowHalfOpen }));
  const kept = await endpoint.accepted;
  // Other tests of this process start timeouts too. These ones never end, so the client has all the time that it needs.
  const timeouts = new Timeouts({ nowMs: () => 0, after: () => () => {}, names: () => [], look: () => null });
  const host = { ...processHost, timeouts };
  const beginGeneration = vi.fn((): number | null => (canFence ? 7 : null));
  const cluster = { password: 'sesame', beginGeneration } as unknown as ServedCluster;
  const routing = { cluster, routes: [], log() {}, served() {}, requested: vi.fn() };
  const address = { id: 'n1', host: '127.0.0.1', clientPort: node.port };
  const route = new Route(host, address, routing, () => sender);
  let offer = () => {};
  const assign: Router['assign'] = (_, declined, chosen) => {
    route.open();
    offer = () => chosen(declined.has(route) ? null : route, waits);
    if (!waits) offer();
  };
  const incidents = { report() {}, wakeReader: vi.fn() };
  const connection = new Connection(
    {
      host,
      admission: admissionWith({ publicReply: () => undefined }),
      router: { cluster, assign } as Router,
      buffers: new RelayBuffers(host),
      incidents,
      greetingOf: () => GREETING,
      killScripts: async () => false,
      hasLongScripts: () => false,
    },
    kept,
  );
  if (first !== undefined) await new Promise((resolve) => client.write(first, 'latin1', resolve));
  await connection.admit();
  return {
    beginGeneration,
    client,
    connection,
    incidents,
    kept,
    link: node.accepted,
    offerRoute: () => offer(),
    route,
    routing,
    timeouts,
  };
}
