/** The file that gives a cluster an endpoint. It has a folder of its own, so the port outlives a lost or replaced record. */
import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { clusterOption, PORT_MAX, PORT_MIN } from '../../api/clusters.js';
import { readJsonFile } from './cluster-record.js';
import type { Home } from './home.js';

/** The endpoint has its folder, log and recorded process like a node of this name, which no node can have. */
export const ENDPOINT = '.endpoint';
export const ENDPOINT_FILE = 'endpoint.json';
/** What its process prints once it accepts connections. */
export const LISTENING = 'listening';

export function endpointFile(home: Home, cluster: string): string {
  return join(home.nodeFolder(cluster, ENDPOINT), ENDPOINT_FILE);
}

/** Null if the cluster has no endpoint. Throws a `UserError` if the file is damaged or from a newer version. */
export function readEndpointPort(home: Home, cluster: string): number | null {
  const file = endpointFile(home, cluster);
  try {
    const parsed = readJsonFile(file);
    if (parsed === null) return null;
    checkFormat('endpoint', file, parsed);
    const { port } = Object(parsed);
    if (Number.isInteger(port) && port >= PORT_MIN && port <= PORT_MAX) return port;
  } catch (error) {
    if (!(error instanceof UserError) || error.code !== 'DAMAGED_FILE') throw error;
  }
  throw new UserError('DAMAGED_FILE', `${file} is damaged: it names no port.`, newPortHint(cluster));
}

/** Like `readEndpointPort`, for work that a damaged file must not stop; `doctor` reports that. */
export function knownEndpointPort(home: Home, cluster: string): number | null {
  try {
    return readEndpointPort(home, cluster);
  } catch {
    return null;
  }
}

export function newPortHint(cluster: string): string {
  const up = `conclave up${clusterOption(cluster)}`;
  return `To give the endpoint a new port: ${up} --no-endpoint ; ${up} --endpoint`;
}
