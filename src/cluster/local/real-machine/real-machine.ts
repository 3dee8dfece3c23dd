/** This computer as a `Machine`, and its home folders. Only the entry points of the manager know it. */

import { realpathSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { namespaceOf } from '../../../base/process/namespaces.js';
import {
  isEnding,
  maySignal,
  refreshStates,
  signalProcess,
  stateOf,
} from '../../../base/process/process-identity.js';
import { removeDeadSocketsBelow } from '../../../base/process/socket-file.js';
import { isTableRefused } from '../../../base/process/table/system-table.js';
import { randomUUID } from '../../../base/system/late-crypto.js';
import { systemClock, waitingOn } from '../../../base/system/poll.js';
import { processHost } from '../../../base/system/process-host.js';
import { canTellUsers } from '../../../door/owner/system-owners.js';
import { isLocked } from '../../../server/wal/files/folder-lock.js';
import { connectToNode } from '../../client/connect-to-node.js';
import type { Machine } from '../machine.js';
import { Home } from '../registry/home.js';
import { files } from './files.js';
import { obstacleAt } from './listeners.js';
import * as locks from './locks.js';
import * as network from './network.js';
import { LinkedClaims } from './port-claims.js';
import { countMemoryKills, findServers, ownIdentity, withoutLinks } from './processes.js';

export const realMachine: Machine = {
  ...files,
  ...locks,
  ...network,
  ...systemClock,
  ...waitingOn(systemClock),
  ...{ isLocked, removeDeadSocketsBelow, obstacleAt },
  ...{ ownIdentity, findServers, countMemoryKills, namespaceOf, isTableRefused, canTellUsers },
  ...{ stateOf, refreshStates, isEnding, maySignal, signalProcess },
  connectToNode: (address, options) => connectToNode(address, { ...options, host: processHost }),
  callEtcd: async (place, path, body) =>
    (await import('../../../base/process/call-etcd.js')).callEtcd(place, path, body),
  portClaims: (clusterFolder) => new LinkedClaims(clusterFolder),
  startNode: async (order) => (await import('./start-servers.js')).startNode(order),
  startEndpoint: async (...order) => (await import('./start-servers.js')).startEndpoint(...order),
};

export function realHome(folder: string): Home {
  return new Home(folder, realMachine);
}

/**
 * `CONCLAVE_HOME`, or else `conclave` in the XDG data folder. As the XDG specification requires, a relative
 * `XDG_DATA_HOME` is ignored: each working directory would get its own home. Symbolic links are resolved, so
 * that all processes of a cluster have the same path on their command line.
 */
export function resolveHome(environment: NodeJS.ProcessEnv): Home {
  const given = environment.XDG_DATA_HOME ?? '';
  const dataFolder = (): string => (isAbsolute(given) ? given : join(userFolder(), '.local', 'share'));
  return realHome(withoutLinks(resolve(environment.CONCLAVE_HOME || join(dataFolder(), 'conclave'))));
}

/** Services and containers may have an empty or relative `HOME`; then the user database has the folder. */
function userFolder(): string {
  try {
    const folder = homedir();
    return isAbsolute(folder) ? folder : userInfo().homedir;
  } catch {
    throw new UserError(
      'NO_HOME',
      'This user has no home folder.',
      'Set CONCLAVE_HOME to a folder for the files of conclave.',
    );
  }
}

/** The folder does not exist yet: the cluster creates it, and removes it in the end. */
export function temporaryHome(): Home {
  return realHome(join(realpathSync(tmpdir()), `conclave-${randomUUID()}`));
}
