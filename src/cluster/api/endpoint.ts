/** Checks what kind of endpoint a cluster is to have. */
import { usageError } from '../../base/errors/user-error.js';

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
}

const FLAGS: Spelling = {
  standalone: '--standalone',
  endpoint: '--endpoint',
  noEndpoint: '--no-endpoint',
  port: '--port',
  bind: '--bind',
};

export function asksForEndpoint({ bind, endpoint, port, standalone }: EndpointChoice): boolean {
  return Boolean(endpoint || standalone) || port !== undefined || bind !== undefined;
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
