/** The file that gives a cluster an endpoint. It has a folder of its own, so the port outlives a lost or replaced record. */

import { isIP } from 'node:net';
import { join } from 'node:path';
import { attempt, hasCode, UserError } from '../../../base/errors/user-error.js';
import { ALL_ADDRESSES, ALL_IPV4_ADDRESSES } from '../../../base/system/bind-address.js';
import { ENDPOINT_FILE } from '../../../contracts/configuration/configuration.js';
import { ENDPOINT_FOLDER } from '../../../contracts/liveness/generations.js';
import { PORT_MAX, PORT_MIN } from '../../../contracts/settings/cluster-settings.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { NamedCluster } from '../../api/backend.js';
import { clusterOption } from '../../api/clusters.js';
import type { EndpointChoice } from '../../api/endpoint.js';
import type { Home } from './home.js';
import { LOOPBACK } from './node-ports.js';
import { writeJson } from './write-whole.js';

/** The endpoint has its folder, log and recorded process like a node of this name, which no node can have. */
export const ENDPOINT = ENDPOINT_FOLDER;
/** What its process prints once it accepts connections. */
export const LISTENING = 'listening';
export const IN_USE = 'EADDRINUSE';
/** The system errors for an address, or a family of addresses, that this machine does not have. */
export const NO_SUCH_ADDRESS: readonly (string | null)[] = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL'];

export interface EndpointSettings {
  readonly port: number;
  /** Its clients see one Redis without cluster support. */
  readonly standalone: boolean;
  /** It listens on this address as well as on loopback. */
  readonly bind?: string | undefined;
}

/** What is not chosen stays as it is. Null: no endpoint. A new one has no port yet, unless that is chosen. */
export function endpointAfter(
  present: EndpointSettings | null,
  choice: EndpointChoice,
): (Omit<EndpointSettings, 'port'> & Pick<EndpointChoice, 'port'>) | null {
  if (choice.endpoint === false || (present === null && !choice.endpoint)) return null;
  const keptPort = choice.takesFreePort ? undefined : present?.port;
  const { bind = present?.bind, port = keptPort, standalone = present?.standalone ?? false } = choice;
  return { port, standalone, bind: bind === LOOPBACK ? undefined : bind };
}

/** The address to give to clients, which cannot connect to a wildcard. */
export function hostOf({ bind = LOOPBACK }: EndpointSettings): string {
  return bind === ALL_ADDRESSES || bind === ALL_IPV4_ADDRESSES ? LOOPBACK : bind;
}

export function endpointFile(home: Home, cluster: string): string {
  return join(home.nodeFolder(cluster, ENDPOINT), ENDPOINT_FILE);
}

/** Null if the cluster has no endpoint. Throws a `UserError` if the file is damaged or from a newer version. */
export function readEndpoint(home: Home, cluster: string): EndpointSettings | null {
  const file = endpointFile(home, cluster);
  let problem = 'it names no port';
  try {
    const parsed = home.machine.readJson(file);
    if (parsed === null) return null;
    checkFormat('endpoint', file, parsed);
    const { bind, port, standalone } = Object(parsed);
    if (bind !== undefined && (typeof bind !== 'string' || isIP(bind) === 0))
      problem = '"bind" is not an IP address';
    else if (Number.isInteger(port) && port >= PORT_MIN && port <= PORT_MAX)
      return { port, standalone: standalone === true, bind };
  } catch (error) {
    if (!hasCode(error, 'DAMAGED_FILE')) throw error;
  }
  throw new UserError('DAMAGED_FILE', `${file} is damaged: ${problem}.`, newPortHint(home.named(cluster)));
}

/** Like `readEndpoint`, for work that a damaged file must not stop; `doctor` reports that. */
export function knownEndpoint(home: Home, cluster: string): EndpointSettings | null {
  return attempt(() => readEndpoint(home, cluster)) ?? null;
}

export function writeEndpoint(
  home: Home,
  cluster: string,
  { bind, port, standalone }: EndpointSettings,
): void {
  writeJson(home, endpointFile(home, cluster), { version: FORMATS.endpoint.version, port, standalone, bind });
}

/** The commands repeat the settings, if they are known, because removing the endpoint forgets them. */
export function newPortHint(
  cluster: NamedCluster,
  { bind, standalone }: Partial<EndpointSettings> = {},
): string {
  const up = `conclave up${clusterOption(cluster)}`;
  const flags = `--${standalone ? 'standalone' : 'endpoint'}${bind === undefined ? '' : ` --bind ${bind}`}`;
  return `To give the endpoint a new port: ${up} --no-endpoint ; ${up} ${flags}`;
}
