/** The files of one node: its configuration, its data folder and its recorded process. */

import { join } from 'node:path';
import { attempt, withFileErrors } from '../../../base/errors/user-error.js';
import { isProcessIdentity, type ProcessIdentity } from '../../../base/process/process-identity.js';
import { tryParseJson } from '../../../base/text/json.js';
import {
  ETCD_FILE,
  type FormerPorts,
  type NodeConfiguration,
} from '../../../contracts/configuration/configuration.js';
import { storedSettingsOf } from '../../../contracts/settings/cluster-settings.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, foundersOf, nodeDataFolder } from '../registry/cluster-record.js';
import { etcdSettings } from '../registry/etcd-settings.js';
import { firstOnPrefix } from '../registry/first-on-prefix.js';
import type { Home } from '../registry/home.js';
import { nodeLimits } from '../registry/node-limits.js';
import { storedMembers } from '../registry/stored-members.js';
import { writeJson, writeWhole } from '../registry/write-whole.js';

/** Writes `node.json`, readable by its owner only, since it holds the cluster's secret and password. */
export function writeNodeConfiguration(
  home: Home,
  record: ClusterRecord,
  node: string,
  formerPorts?: FormerPorts,
): void {
  const { members, proxy } = storedMembers(record.members);
  const configuration: NodeConfiguration = {
    version: versionFor('node', record),
    clusterName: record.name,
    clusterId: record.clusterId,
    clusterSecret: record.clusterSecret,
    nodeId: node,
    engine: record.engine,
    sharding: record.sharding,
    firstPlacementAlgorithm: record.firstPlacementAlgorithm,
    members,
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
    revisionOffset: record.revisionOffset,
    proxy,
    firstOnPrefix: firstOnPrefix(home, record),
    limits: nodeLimits(record.electionTimeoutMs),
    ...kindOf(record).nodeSettings(node),
    formerPorts,
  };
  withFileErrors(home.folder, () => home.machine.makeFolder(configuration.dataFolder));
  writeWhole(home, home.nodeConfigurationFile(record.name, node), JSON.stringify(configuration, null, 2), {
    sync: record.skipsSync ? 'nothing' : 'content',
  });
  if (kindOf(record).runsEtcd && node !== proxy) {
    const settings = etcdSettings(home, record, node, configuration.dataFolder);
    writeJson(home, join(home.nodeFolder(record.name, node), ETCD_FILE), settings);
  }
}

/** The process of a node as recorded in its file. */
export interface RecordedProcess extends ProcessIdentity {
  /** It is being stopped on purpose, so its end is not a crash. */
  readonly isStopping?: boolean;
  /** `countMemoryKills` when it was first recorded. */
  readonly memoryKills?: number | undefined;
  /** Its network namespace; only on Linux. */
  readonly network?: number | undefined;
  /** The version of conclave that it runs; null if `doctor` has found the process. See `old-processes.ts` for an absent one. */
  readonly release?: string | null | undefined;
}

/**
 * The last process that was started for this node and not stopped since; it may have crashed. Null if the
 * file is missing or damaged. Throws `HOME_NOT_READABLE` if this user may not read it.
 */
export function readNodeProcess(home: Home, cluster: string, node: string): RecordedProcess | null {
  const file = home.nodeProcessFile(cluster, node);
  const parsed = tryParseJson(home.machine.readText(file) ?? '');
  return isProcessIdentity(parsed) ? parsed : null;
}

export function writeNodeProcess(home: Home, cluster: string, node: string, identity: RecordedProcess): void {
  const recorded = {
    memoryKills: home.machine.countMemoryKills(),
    network: home.machine.namespaceOf(identity.pid, 'net'),
    ...identity,
  };
  const file = home.nodeProcessFile(cluster, node);
  // Other users need to see whose process it is. The process does not survive a power failure, so its record need not either.
  const options = { isPublic: true, sync: 'nothing' } as const;
  withFileErrors(home.folder, () => home.machine.save(file, JSON.stringify(recorded), options));
}

/** From now on the node counts as stopped on purpose. */
export function forgetNodeProcess(home: Home, cluster: string, node: string): void {
  home.machine.remove(home.nodeProcessFile(cluster, node));
}

/**
 * Like `readNodeProcess`, but null if this user may not read the file. Used where the process table is
 * enough.
 */
export function readIfAllowed(home: Home, cluster: string, node: string): RecordedProcess | null {
  return attempt(() => readNodeProcess(home, cluster, node)) ?? null;
}
