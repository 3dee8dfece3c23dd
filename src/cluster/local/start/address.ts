/** Chooses the password and the port that a request leaves open, for a start or, before the first one, for `env`. */

import { readPasswordFile } from '../../../base/input/password-file.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { NODES_MAX } from '../../../contracts/settings/cluster-settings.js';
import type { UpRequest } from '../../api/clusters.js';
import type { ClusterAddress } from '../../api/environment.js';
import { tlsAfter } from '../../api/tls.js';
import { Ports } from '../ports/ports.js';
import { tlsAddressOf } from '../registry/certificates.js';
import { hostOf } from '../registry/endpoint-file.js';
import { neededPassword, newPassword } from '../registry/generated-password.js';
import type { Home } from '../registry/home.js';
import { withOperationLock } from '../registry/operation-lock.js';
import {
  RESERVATIONS_LOCK,
  type Reservation,
  readReservation,
  removeReservation,
  saveReservation,
} from '../registry/reservations.js';
import { findBasePort } from '../settings/settings-sources.js';
import type { Observed } from './observe.js';
import { opensEndpoint, removedKeys } from './project-edits.js';

const LOCK_WAIT_MS = 10_000;

export async function withAddress(home: Home, request: UpRequest, observed: Observed): Promise<UpRequest> {
  const { record } = observed;
  const { name, settings } = request;
  const reservation = record === null ? readReservation(home, name) : null;
  const lacksOne = record?.password === undefined || removedKeys(request, observed).includes('password-file');
  const mayNeedOne = lacksOne && observed.isStopped && !record?.attached;
  const password =
    passwordFor(request, record, reservation) ??
    (mayNeedOne ? await passwordForLackOfUsers(home, request, reservation) : undefined);
  const isUsable = reservation !== null && settings.endpoint !== false && settings.port === undefined;
  if (!isUsable || !(await home.machine.isPortFree(reservation.port))) return { ...request, password };
  return { ...request, password, settings: { ...settings, port: reservation.port } };
}

/** Returns the port that `env` has printed, if it has reserved an address. */
export function endReservation(home: Home, { name, project, settings }: UpRequest): number | undefined {
  const reservation = readReservation(home, name);
  if (reservation === null) return undefined;
  removeReservation(home, name);
  return project?.usedKeys.includes('port') ? settings.port : reservation.port;
}

/** See `Clusters.reserve`. */
export async function reserveAddress(
  home: Home,
  request: UpRequest,
  folder: string,
): Promise<ClusterAddress> {
  const { name, settings } = request;
  const reservation = await withOperationLock(
    home,
    RESERVATIONS_LOCK,
    'env',
    { timeoutMs: LOCK_WAIT_MS },
    async () => {
      const known = readReservation(home, name);
      if (known !== null) return known;
      // Fixed ports of the nodes start at the base port, so the search starts behind the largest cluster.
      const first = (settings['base-port'] ?? findBasePort(home, process.env)) + NODES_MAX;
      const port = await new Ports(home, name).next(first);
      const made = { folder, port, password: newPassword() };
      saveReservation(home, name, made);
      return made;
    },
  );
  const password =
    passwordFor(request, null, reservation) ?? (await passwordForLackOfUsers(home, request, reservation));
  const port = settings.port ?? reservation.port;
  const endpointHost = hostOf({ port, standalone: true, bind: settings.bind });
  return {
    name,
    nodes: [],
    endpointHost,
    endpointPort: port,
    tls: tlsAddressOf(home, { name, ...tlsAfter({}, settings) }, endpointHost),
    password: password === undefined ? null : toBinary(password),
  };
}

/**
 * The user's default file may be a pipe, so it is read only for a new cluster. Undefined: no password, or the present one.
 *
 * If a config file opens the endpoint to other machines, the cluster gets a generated password unless the user has chosen or trusted
 * one. An earlier password from the project does not count, because everyone who has the clone knows it.
 */
function passwordFor(
  request: UpRequest,
  record: Observed['record'],
  reservation: Reservation | null,
): string | undefined {
  const file = request.defaults?.['password-file'];
  if (request.password !== undefined) return request.password;
  if (record === null && file) return readPasswordFile(file);
  const hasSecret = record?.password !== undefined && !record.hasProjectPassword;
  return opensEndpoint(request) && !hasSecret ? (reservation?.password ?? newPassword()) : undefined;
}

/** A temporary cluster hands its password to the only program that uses it, so its user needs no notice. */
function passwordForLackOfUsers(
  home: Home,
  { firstPort, name }: UpRequest,
  reservation: Reservation | null,
): Promise<string | undefined> {
  return neededPassword(home, name, { reserved: reservation?.password, isQuiet: firstPort !== undefined });
}
