/**
 * Restores a lost or damaged cluster record from the configuration of a node, which holds nearly all of it.
 */
import { dirname } from 'node:path';
import { hasCode } from '../../../base/errors/user-error.js';
import { isObject } from '../../../base/text/json.js';
import type { NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { storedSettingsOf } from '../../../contracts/settings/cluster-settings.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import { type ClusterRecord, isRecord, recordFrom } from './cluster-record.js';
import { runsOnDisk } from './data-folders.js';
import type { Home } from './home.js';
import { writeWhole } from './write-whole.js';

/** Null if no node has a valid configuration. Writes nothing. */
export function recordFromNodes(home: Home, name: string): ClusterRecord | null {
  const timeOf = (file: string): number => home.machine.factsOf(file)?.mtimeMs ?? 0;
  const files = home.machine
    .listFolder(home.clusterFolder(name))
    .map((node) => home.nodeConfigurationFile(name, node))
    .filter(home.machine.isThere)
    .sort((one, other) => timeOf(other) - timeOf(one));
  for (const file of files) {
    // Use the newest one: the cluster may have moved to other ports since the others were written.
    const record = parseConfiguration(home, name, file);
    if (record !== null) return { ...record, runs: runsOnDisk(home, record) };
  }
  return null;
}

/** For nodes that are running, whose configuration would otherwise get the fields only at their next start. */
export function copyToNodes(
  home: Home,
  { members, name }: ClusterRecord,
  fields: Partial<NodeConfiguration>,
): void {
  for (const { id } of members) {
    const file = home.nodeConfigurationFile(name, id);
    const configuration = readIfSound(home, file);
    if (!isObject(configuration)) continue;
    checkFormat('node', file, configuration);
    writeWhole(home, file, JSON.stringify({ ...configuration, ...fields }, null, 2));
  }
}

function parseConfiguration(home: Home, name: string, file: string): ClusterRecord | null {
  const configuration = readIfSound(home, file);
  checkFormat('node', file, configuration);
  if (
    !isObject(configuration) ||
    configuration.clusterName !== name ||
    typeof configuration.dataFolder !== 'string'
  )
    return null;
  const { clusterId, clusterSecret, engine, members, heartbeatMs, electionTimeoutMs, password } =
    configuration;
  const { etcd, etcdProgram, firstPlacementAlgorithm, founders, idleMsMax, isStandalone, messageDelayMs } =
    configuration;
  const record: unknown = {
    version: versionFor('cluster', configuration),
    ...home.named(name),
    clusterId,
    clusterSecret,
    engine,
    ...(configuration.sharding === undefined ? {} : { sharding: configuration.sharding }),
    ...(firstPlacementAlgorithm === undefined ? {} : { firstPlacementAlgorithm }),
    members,
    heartbeatMs,
    electionTimeoutMs,
    messageDelayMs,
    ...storedSettingsOf(configuration),
    ...(isSameList(founders, members) ? {} : { founders }),
    ...(password === null ? {} : { password }),
    ...(typeof etcdProgram === 'string' ? { etcdProgram } : {}),
    // An etcd without a program is one that others operate.
    ...(isObject(etcd) && etcdProgram === null
      ? { attached: { access: etcd, isGatewayKept: idleMsMax === null, isStandalone } }
      : {}),
    ...(engine === 'etcd' ? { hasParts: true } : {}),
    ...(configuration.skipsSync ? { skipsSync: true } : {}),
    ...(configuration.pastBeginning ? { pastBeginning: configuration.pastBeginning } : {}),
    ...(configuration.revisionOffset ? { revisionOffset: configuration.revisionOffset } : {}),
    ...(configuration.proxy ? { proxy: configuration.proxy } : {}),
    ephemeral: dirname(configuration.dataFolder) === home.ephemeralFolder(name),
    portsFixed: false,
    formed: true,
    createdMs: home.machine.wallMs(),
  };
  return isRecord(record) ? recordFrom(record) : null;
}

/** Whether the members are still those that the cluster was created with. */
function isSameList(founders: unknown, members: unknown): boolean {
  const names = Array.isArray(members) ? members.map((member) => isObject(member) && member.id) : [];
  return JSON.stringify(names) === JSON.stringify(founders);
}

function readIfSound(home: Home, file: string): unknown {
  try {
    return home.machine.readJson(file);
  } catch (error) {
    if (hasCode(error, 'DAMAGED_FILE')) return null;
    throw error;
  }
}
