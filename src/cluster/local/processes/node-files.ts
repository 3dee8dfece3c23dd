/** The files of one node: its configuration, its data folder and its recorded process. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { namespaceOf } from '../../../base/process/namespaces.js';
import { isProcessIdentity, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { tryParseJson } from '../../../base/text/json.js';
import { ETCD_FILE, type NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { storedSettingsOf } from '../../../contracts/settings/cluster-settings.js';
import { FORMATS, versionFor } from '../../../contracts/versions/formats.js';
import { type ClusterRecord, foundersOf, nodeDataFolder } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { nodeLimits } from '../registry/node-limits.js';
import { ifPresent } from '../registry/presence.js';
import { remove } from '../registry/remove.js';
import { writeJson, writeWhole } from '../registry/write-whole.js';
import { etcdFolder, etcdPart, etcdSettings } from './etcd-settings.js';
import { countMemoryKills } from './memory-kills.js';

/** Writes `node.json`, readable by its owner only, since it holds the cluster's secret and password. */
export function writeNodeConfiguration(home: Home, record: ClusterRecord, node: string): void {
  const configuration: NodeConfiguration = {
    version: versionFor('node', record),
    faultJournal: FORMATS.faultJournal.version,
    clusterName: record.name,
    clusterId: record.clusterId,
    clusterSecret: record.clusterSecret,
    nodeId: node,
    engine: record.engine,
    sharding: record.sharding,
    members: record.members,
    founders: foundersOf(record),
    dataFolder: nodeDataFolder(home, record, node),
    heartbeatMs: record.heartbeatMs,
    electionTimeoutMs: record.electionTimeoutMs,
    messageDelayMs: record.messageDelayMs ?? 0,
    password: record.password ?? null,
    ...storedSettingsOf(record),
    skipsSync: record.skipsSync,
    ephemeral: record.ephemeral || undefined,
    pastBeginning: record.pastBeginning,
    hasParts: record.hasParts,
    limits: nodeLimits(record.electionTimeoutMs),
    ...etcdPart(record, node),
  };
  withFileErrors(home.folder, () => {
    makeFolder(home.nodeFolder(record.name, node));
    makeFolder(configuration.dataFolder);
    writeWhole(home.nodeConfigurationFile(record.name, node), JSON.stringify(configuration, null, 2), 0o600, {
      flush: !record.skipsSync,
    });
    if (record.etcdProgram !== undefined) {
      const settings = etcdSettings(record, node, configuration.dataFolder);
      writeJson(join(home.nodeFolder(record.name, node), ETCD_FILE), settings);
    }
  });
}

/** Before a new cluster moves to other ports: the members have saved each other's addresses when they started. */
export function forgetEtcdData(home: Home, record: ClusterRecord, node: string): void {
  if (record.etcdProgram !== undefined) remove(etcdFolder(nodeDataFolder(home, record, node)));
}

/** The process of a node as recorded in its file. */
export interface RecordedProcess extends ProcessIdentity {
  /** It is being stopped on purpose, so its end is not a crash. */
  readonly isStopping?: boolean;
  /** `countMemoryKills` when it was first recorded. */
  readonly memoryKills?: number | undefined;
  /** Its network namespace; only on Linux. */
  readonly network?: number | undefined;
}

/**
 * The last process that was started for this node and not stopped since; it may have crashed. Null if the
 * file is missing or damaged. Throws `HOME_NOT_READABLE` if this user may not read it.
 */
export function readNodeProcess(home: Home, cluster: string, node: string): RecordedProcess | null {
  const file = home.nodeProcessFile(cluster, node);
  const parsed = ifPresent(file, () => tryParseJson(readFileSync(file, 'utf8')));
  return isProcessIdentity(parsed) ? parsed : null;
}

export function writeNodeProcess(home: Home, cluster: string, node: string, identity: RecordedProcess): void {
  const recorded = {
    memoryKills: countMemoryKills(),
    network: namespaceOf(identity.pid, 'net'),
    ...identity,
  };
  withFileErrors(home.folder, () =>
    // Not a secret: other users who may enter the folder need to see whose process it is.
    // The process does not survive a power failure, so its record need not either.
    writeWhole(home.nodeProcessFile(cluster, node), JSON.stringify(recorded), 0o644, { flush: false }),
  );
}

/** From now on the node counts as stopped on purpose. */
export function forgetNodeProcess(home: Home, cluster: string, node: string): void {
  withFileErrors(home.folder, () => remove(home.nodeProcessFile(cluster, node)));
}
