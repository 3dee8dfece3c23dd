/** Where an endpoint listens: on both addresses that `localhost` can mean, and on the one that the user has added. */
import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { systemErrorCode } from '../../../base/errors/user-error.js';
import { ALL_ADDRESSES, ALL_IPV4_ADDRESSES } from '../../../base/system/bind-address.js';
import { BACKLOG } from '../../../door/admission/admission.js';
import { type EndpointSettings, IN_USE, NO_SUCH_ADDRESS } from '../registry/endpoint-file.js';
import { LOOPBACK } from '../registry/node-ports.js';

const IPV6_LOOPBACK = '::1';
const CONNECT_MS_MAX = 1000;

type Place = Pick<EndpointSettings, 'bind' | 'port'>;

/** Listens on every address or on none. Throws the errors of the system. */
export async function listenAt({ bind, port }: Place, newServer: () => Server): Promise<readonly Server[]> {
  const servers: Server[] = [];
  for (const host of addressesOf(bind)) {
    const server = newServer().listen({
      port,
      host,
      ipv6Only: host === ALL_ADDRESSES,
      exclusive: true,
      backlog: BACKLOG,
    });
    try {
      await once(server, 'listening');
      servers.push(server);
    } catch (error) {
      const isOptional = host === IPV6_LOOPBACK && host !== bind;
      if (isOptional && NO_SUCH_ADDRESS.includes(systemErrorCode(error))) continue;
      for (const open of servers) open.close();
      throw error;
    }
  }
  return servers;
}

export async function obstacleAt(place: Place): Promise<string | null> {
  try {
    const servers = await listenAt(place, () => createServer((socket) => socket.destroy()));
    await Promise.all(servers.map((server) => once(server.close(), 'close')));
  } catch (error) {
    return systemErrorCode(error) ?? Promise.reject(error);
  }
  if (place.port === 0) return null;
  // Listening can succeed although the port leads to another server: beside a wildcard listener on macOS, or under a NAT rule.
  const answers = await Promise.all([LOOPBACK, IPV6_LOOPBACK].map((host) => accepts(host, place.port)));
  return answers.includes(true) ? IN_USE : null;
}

function addressesOf(bind: string = LOOPBACK): ReadonlySet<string> {
  if (bind === ALL_ADDRESSES) return new Set([ALL_IPV4_ADDRESSES, bind]);
  return new Set(bind === ALL_IPV4_ADDRESSES ? [bind, IPV6_LOOPBACK] : [LOOPBACK, IPV6_LOOPBACK, bind]);
}

async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS_MAX) });
    // A socket that happens to get the same port connects to itself.
    return socket.localPort !== port;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
