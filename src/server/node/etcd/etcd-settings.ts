/** The settings of a gateway to etcd, with the contents of its files. */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { trySignal } from '../../../base/process/process-identity.js';
import { ETCD_QUOTA_BYTES } from '../../../base/resp/limits.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { ETCD_CLUSTER_FILE, type NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { isBelowFloor } from '../../../contracts/versions/releases.js';
import { newConfiguration } from '../../../protocols/consensus/configuration.js';
import type { ClusterPin } from '../../etcd/client/access.js';
import type { GatewayIdentity } from '../../etcd/gateways/gateway-entry.js';
import type { EtcdSettings } from '../../etcd/settings.js';
import { FatalError } from '../process/fatal-error.js';
import { AccessFiles } from './access-files.js';
import { readNeeded, saveLines } from './gateway-files.js';

/** In the data folder: the client URLs of the members that the gateway has found by itself, one on each line. */
const MEMBERS_FILE = 'etcd-members';

/** Throws a `FatalError` that names the file if one cannot be used. */
export async function etcdSettings(configuration: NodeConfiguration): Promise<EtcdSettings> {
  const { clusterName: name, etcd, firstOnPrefix = name, limits, members, nodeId, proxy } = configuration;
  if (etcd === undefined) {
    throw new FatalError('BAD_CONFIGURATION', 'The configuration of a gateway to etcd needs a part "etcd".');
  }
  return {
    id: nodeId,
    // etcd itself knows its voters. None is missing here, since the members of a local cluster only change if it is recovered.
    // The proxy comes and goes, so only it knows of itself.
    configuration: {
      ...newConfiguration(
        members.flatMap(({ id }) => (id === proxy ? [] : id)),
        members.filter(({ id }) => id !== proxy || id === nodeId),
      ),
      learners: nodeId === proxy ? [nodeId] : [],
    },
    requestTimeoutMs: limits.requestTimeoutMs,
    electionTimeoutMs: configuration.electionTimeoutMs,
    pin: readPin(configuration),
    identity: {
      host: hostname(),
      port: members.find(({ id }) => id === nodeId)?.clientPort ?? 0,
      pid: process.pid,
      release: packageVersion(),
    },
    prefixUser: {
      name,
      firstName: firstOnPrefix,
      prefix: toBinary(etcd.prefix),
      prefixOrigin: etcd.prefixOrigin,
    },
    quotaBytes: configuration.etcdProgram ? ETCD_QUOTA_BYTES : undefined,
    hasOneClock: Boolean(configuration.etcdProgram),
    hasEnded: (gateway) => hasEnded(gateway, configuration),
    access: new AccessFiles(etcd),
  };
}

/**
 * An entry outlasts a gateway that was killed, or that has stopped together with its etcd. The gateways of an etcd that conclave has
 * started are the nodes of this cluster, and the manager stops those that are too old before it starts others.
 */
function hasEnded(
  { host, pid, port, release }: GatewayIdentity,
  { etcdProgram, members, nodeId }: NodeConfiguration,
): boolean {
  if (etcdProgram && isBelowFloor(release)) return true;
  const isPredecessor = members.some(({ clientPort, id }) => id === nodeId && clientPort === port);
  return host === hostname() && (isPredecessor || trySignal(pid, 0) === 'no such process');
}

/** A node that runs its own member takes the id from that at every start. */
function readPin({ dataFolder, etcdProgram }: NodeConfiguration): ClusterPin {
  if (etcdProgram) return { id: null, save: () => undefined };
  const file = join(dataFolder, ETCD_CLUSTER_FILE);
  const id = existsSync(file) ? String(readNeeded(file)).trim() : null;
  if (id !== null && !/^[\da-f]{1,16}$/.test(id)) {
    throw new FatalError(
      'BAD_CONFIGURATION',
      `${file} does not contain the id of an etcd cluster. Detach the cluster and attach it again.`,
    );
  }
  const membersFile = join(dataFolder, MEMBERS_FILE);
  const lines = id !== null && existsSync(membersFile) ? String(readNeeded(membersFile)).split('\n') : [];
  return {
    id,
    save: (found) => saveLines(file, [found]),
    learned: { urls: lines, save: (urls) => saveLines(membersFile, urls) },
  };
}
