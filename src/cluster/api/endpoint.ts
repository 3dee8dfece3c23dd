/** Checks what kind of endpoint a cluster is to have. */
import { isIP, SocketAddress } from 'node:net';
import { usageError } from '../../base/errors/user-error.js';
import { isLoopback } from '../../base/system/loopback.js';

export const ALL_IPV4_ADDRESSES = '0.0.0.0';
export const ALL_ADDRESSES = '::';

/** As the user gave it. Undefined: no change. */
export interface EndpointChoice {
  /** Adds or removes the endpoint. */
  readonly endpoint?: boolean | undefined;
  /** Whether the endpoint answers as one Redis without cluster support. True also adds the endpoint. */
  readonly standalone?: boolean | undefined;
  /** The endpoint gets this port or does not start. It also adds the endpoint. */
  readonly port?: number | undefined;
  /** An address from `parseBindAddress`, on which the endpoint listens as well as on loopback. It also adds the endpoint. */
  readonly bind?: string | undefined;
}

/** How the user writes the choices that the errors name. */
interface Spelling {
  readonly standalone: string;
  readonly endpoint: string;
  readonly noEndpoint: string;
  readonly port: string;
  readonly bind: string;
  readonly password: string;
}

const FLAGS: Spelling = {
  standalone: '--standalone',
  endpoint: '--endpoint',
  noEndpoint: '--no-endpoint',
  port: '--port',
  bind: '--bind',
  password: '--password-file FILE',
};

export function asksForEndpoint({ bind, endpoint, port, standalone }: EndpointChoice): boolean {
  return Boolean(endpoint || standalone) || port !== undefined || bind !== undefined;
}

/** Returns the usual spelling of the address. Host names are refused, because what they mean can change. */
export function parseBindAddress(text: string): string {
  if (text === 'localhost') return '127.0.0.1';
  const address = text.replace(/^\[(.*)\]$/, '$1');
  const family = isIP(address);
  if (family !== 0 && !address.includes('%')) {
    const parsed = new SocketAddress({ address, family: family === 6 ? 'ipv6' : 'ipv4' });
    return parsed.address.replace(/^::ffff:(?=\d+\.)/, '');
  }
  throw usageError(
    'BAD_ADDRESS',
    `${JSON.stringify(text)} is not an IP address without a port or zone.`,
    `Give one address of this machine, such as 172.17.0.1, or ${ALL_IPV4_ADDRESSES} for all of them.`,
  );
}

/** Whether clients from beyond this machine could use the cluster without a password. */
export function isExposed(bind: string | undefined, hasPassword: boolean): boolean {
  return bind !== undefined && !hasPassword && !isLoopback(bind);
}

export function checkProtected(
  bind: string | undefined,
  hasPassword: boolean,
  written: Spelling = FLAGS,
): void {
  if (!isExposed(bind, hasPassword)) return;
  throw usageError(
    'USAGE',
    `An endpoint on ${bind} needs a password, because others could read and change all data.`,
    `Give the cluster one with ${written.password}, or set ${written.bind} to 127.0.0.1.`,
  );
}

/** Throws usage errors. */
export function checkEndpointChoice(
  { bind, endpoint, port, standalone }: EndpointChoice,
  hasShards: boolean,
  written: Spelling = FLAGS,
): void {
  if (endpoint === false && (port ?? bind) !== undefined) {
    throw usageError(
      'USAGE',
      `${port === undefined ? written.bind : written.port} says where the endpoint listens, so it needs the endpoint.`,
      `Leave out ${written.noEndpoint}.`,
    );
  }
  if (standalone !== true) return;
  if (hasShards) {
    throw usageError(
      'USAGE',
      'A cluster with shards cannot be standalone: a single Redis combines any keys in a command, transaction or script, and shards cannot combine keys of several slots.',
      `Use ${written.endpoint} instead of ${written.standalone}, or a cluster without shards.`,
    );
  }
  if (endpoint === false) {
    throw usageError(
      'USAGE',
      `${written.standalone} needs the endpoint, which is what answers as a single Redis.`,
      `Leave out ${written.noEndpoint}.`,
    );
  }
}
