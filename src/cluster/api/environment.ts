/** The environment variables through which programs in any language find a cluster. */
import type { Backend } from './backend.js';

/** `home`: the folder of conclave, for commands that the program runs. */
export function environmentOf(backend: Backend, home: string): Readonly<Record<string, string>> {
  const [first] = backend.nodes;
  const password = percentEncoded(backend.password ?? '');
  return {
    REDIS_URL: urlOf(backend),
    REDIS_HOST: backend.endpointHost ?? first?.host ?? '',
    REDIS_PORT: String(backend.endpointPort ?? first?.clientPort ?? ''),
    REDIS_PASSWORD: decodeURIComponent(password),
    CONCLAVE_NODES: backend.nodes.map(({ clientPort, host }) => `${host}:${clientPort}`).join(),
    CONCLAVE_CLUSTER: backend.name,
    CONCLAVE_HOME: home,
  };
}

/**
 * `CONCLAVE_NODES` is also the number of nodes in new clusters. Where it lists addresses instead, it does not choose that number.
 */
export function isAddressList(text: string): boolean {
  return /:\d+(,|$)/.test(text);
}

/** The endpoint or else the first node, as Redis clients expect it. Every node accepts every command. */
export function urlOf({ endpointHost, endpointPort, nodes: [first], password }: Backend): string {
  // Without the user, redis-cli sends an empty name, which is rejected.
  const access = password === null ? '' : `default:${percentEncoded(password)}@`;
  return `redis://${access}${bracketed(endpointHost ?? first?.host ?? '')}:${endpointPort ?? first?.clientPort}`;
}

/** A host as it is written before a port. */
export function bracketed(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

/** `bytes` has one character per byte. */
function percentEncoded(bytes: string): string {
  return bytes.replaceAll(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
