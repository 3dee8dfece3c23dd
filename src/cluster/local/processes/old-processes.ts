/** Finds the processes of a cluster that are older than the `FLOOR`. Commands can stop them, and do nothing else with them. */

import { join } from 'node:path';
import { attempt, UserError } from '../../../base/errors/user-error.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { tryParseJson } from '../../../base/text/json.js';
import { CLUSTER_VERSION_PREFIX } from '../../../contracts/configuration/configuration.js';
import { optionalText, readFields, text } from '../../../contracts/report/fields.js';
import { FLOOR, isBelowFloor } from '../../../contracts/versions/releases.js';
import { clusterOption } from '../../api/clusters.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { statusRequest } from '../../client/node-report.js';
import { isSupervised, upgradeCommand } from '../registry/cluster-kind.js';
import { type ClusterRecord, idsOf, type MemberAddress, nodeDataFolder } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { credentialsOf } from '../registry/password.js';
import type { RecordedProcess } from './node-files.js';

/** Stands for a release that does not name itself, and is before all others. */
const UNNAMED = '0';

/** `unknown`: the process is alive, but neither has its release on file nor answers. */
type Age = 'old' | 'recent' | 'unknown';

/** The names of such nodes, and `ENDPOINT` if that is one. */
export async function findOldProcesses(home: Home, record: ClusterRecord): Promise<readonly string[]> {
  return (await agesOf(home, record)).get('old') ?? [];
}

/**
 * Throws `UPGRADE_NEEDED`. A command that may start nodes needs more than the lack of evidence: a silent node passes only beside one
 * that is known to be recent.
 */
export async function refuseOldProcesses(
  home: Home,
  record: ClusterRecord,
  startsNodes = false,
): Promise<void> {
  const ages = await agesOf(home, record);
  const [old = [], unknown = []] = [ages.get('old'), ages.get('unknown')];
  if (startsNodes && old.length === 0 && unknown.length > 0 && !ages.has('recent'))
    throw new UserError(
      'UNREACHABLE',
      `Another release has started ${unknown.join(', ')} of "${record.name}".\nWithout an answer, it is unknown which, so nothing was done.`,
      `Resume paused nodes, or stop the cluster: conclave down${clusterOption(record)}`,
    );
  if (old.length === 0) return;
  const names = old.map((id) => (id === ENDPOINT ? 'the endpoint' : id)).join(', ');
  const stop =
    record.attached === undefined ? `\nTo only stop them: conclave down${clusterOption(record)}` : '';
  throw new UserError(
    'UPGRADE_NEEDED',
    `"${record.name}" runs a release before ${FLOOR.release}: ${names}.\nconclave ${packageVersion()} cannot work with these processes, so nothing was done.`,
    isSupervised(record)
      ? 'Restart the service that runs "conclave attach --foreground".'
      : `To restart them with all their data: ${upgradeCommand(record)}${stop}`,
  );
}

async function agesOf(
  home: Home,
  record: ClusterRecord,
): Promise<ReadonlyMap<Age | undefined, readonly string[]>> {
  const ids = [...idsOf(record), ENDPOINT];
  const ages = await Promise.all(ids.map((id) => ageOf(home, record, id)));
  return Map.groupBy(ids, (_, at) => ages[at]);
}

/** Undefined if there is nothing to judge. Every command asks this, so the usual answer costs only one small file. */
async function ageOf(home: Home, record: ClusterRecord, id: string): Promise<Age | undefined> {
  const content = attempt(() => home.machine.readText(home.nodeProcessFile(record.name, id)));
  const onFile: RecordedProcess = Object(tryParseJson(content ?? ''));
  if (onFile.pid === undefined) return undefined;
  if (onFile.release === packageVersion()) return 'recent';
  const state = home.machine.stateOf(onFile);
  if (state === 'ended') return undefined;
  const member = record.members.find((one) => one.id === id);
  // No process below the floor opens data that has reached it.
  const floorFile = join(nodeDataFolder(home, record, id), CLUSTER_VERSION_PREFIX + FLOOR.clusterVersion);
  if (member !== undefined && attempt(() => home.machine.isThere(floorFile))) return 'recent';
  let { release = UNNAMED } = onFile;
  // The release at the floor puts only the release of its endpoint on file, so a node has to be asked.
  if (member !== undefined && !onFile.release)
    release = state === 'running' ? await queryRelease(home, record, member).catch(() => null) : null;
  // A process that `doctor` has found most likely comes from this release.
  if (release === null) return onFile.release === null ? undefined : 'unknown';
  return isBelowFloor(release) ? 'old' : 'recent';
}

/** Reads only what the report of every release has. Null if another node has taken the port. */
async function queryRelease(
  home: Home,
  record: ClusterRecord,
  member: MemberAddress,
): Promise<string | null> {
  const timeoutMs = answerTimeoutMs(record);
  const connection = await home.machine.connectToNode(member, { ...credentialsOf(record), timeoutMs });
  const reply = await connection
    .call(statusRequest(record.engine), timeoutMs)
    .finally(() => connection.close());
  const { clusterId, conclaveVersion } = readFields(
    { clusterId: text, conclaveVersion: optionalText },
    reply,
  );
  return clusterId === record.clusterId ? (conclaveVersion ?? UNNAMED) : null;
}
