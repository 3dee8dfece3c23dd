/**
 * Where the members of a local etcd listen. Every user and every web page can reach a port of loopback, so they have only Unix sockets.
 *
 * etcd 3.4 takes no path, but only a name in the form of a host and a port. So all members and their gateways work in the folder of the
 * sockets. That also keeps the addresses short, and keeps the path of the home out of etcd's data.
 */

/** In the folder of a cluster, under a name that no node can have. Only its owner may enter it. */
export const ETCD_SOCKETS_FOLDER = '_etcd';

/** An empty file in that folder of a cluster that once had ports. It says that etcd has committed the socket of every member. */
export const PORTS_LEFT_FILE = 'ports-left';

/** After how many entries such a member takes a snapshot, in the run in which it leaves its ports. */
export const LEAVING_SNAPSHOT_ENTRIES = 100;

/** etcd takes the name of a socket for a host, and would ask the user's HTTP proxy for it. Which spelling wins depends on its version of Go. */
export const ETCD_ENVIRONMENT = { NO_PROXY: '*', no_proxy: '*' } as const;

const SCHEME = 'unix://';

/** The numbers are those of etcd's usual ports. */
export function etcdUrlsOf(node: string): { readonly client: string; readonly peer: string } {
  return { client: `${SCHEME}${node}:2379`, peer: `${SCHEME}${node}:2380` };
}

export function isSocketUrl(url: string): boolean {
  return url.startsWith(SCHEME);
}

/** The name of the socket's file. */
export function socketOf(url: string): string {
  return url.slice(SCHEME.length);
}

/** Where a member has reached its peers before there were sockets. Its id in etcd follows from that. */
export function formerPeerUrl({
  host,
  peerPort,
}: {
  readonly host: string;
  readonly peerPort: number;
}): string {
  return `http://${host}:${peerPort}`;
}
