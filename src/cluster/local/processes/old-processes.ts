/** Finds the processes of a cluster that are older than the `FLOOR`. Commands can stop them, and do nothing else with them. */

import { attempt, UserError } from '../../../base/errors/user-error.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { tryParseJson } from '../../../base/text/json.js';
import { optionalText, readFields, text } from '../../../contracts/report/fields.js';
import { FLOOR, isBelowFloor } from '../../../contracts/versions/releases.js';
import { clusterOption } from '../../api/clusters.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { statusRequest } from '../../client/node-report.js';
import { isSupervised, upgradeCommand } from '../registry/cluster-kind.js';
import { type ClusterRecord, idsOf, type MemberAddress } from '../registry/cluster-record.js';
import { ENDPOINT } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { credentialsOf } from '../registry/password.js';
import type { RecordedProcess } from './node-files.js';

/** Stands for a release that does not name itself, and is before all others. */
const UNNAMED = '0';

/** The names of such nodes, and `ENDPOINT` if that is one. */
export async function findOldProcesses(home: Home, record: ClusterRecord): Promise<readonly string[]> {
  const ids = [...idsOf(record), ENDPOINT];
  const areOld = await Promise.all(ids.map((id) => isOld(home, record, id)));
  return ids.filter((_, at) => areOld[at]);
}

/** Throws `UPGRADE_NEEDED`. */
export async function refuseOldProcesses(home: Home, record: ClusterRecord): Promise<void> {
  const old = await findOldProcesses(home, record);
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

/** Every command asks this, so the usual answer costs only one small file. */
async function isOld(home: Home, record: ClusterRecord, id: string): Promise<boolean> {
  const content = attempt(() => home.machine.readText(home.nodeProcessFile(record.name, id)));
  const onFile: RecordedProcess = Object(tryParseJson(content ?? ''));
  if (onFile.pid === undefined || onFile.release === packageVersion()) return false;
  const state = home.machine.stateOf(onFile);
  if (state === 'ended') return false;
  const member = record.members.find((one) => one.id === id);
  let { release = UNNAMED } = onFile;
  // A process that `doctor` has found has to be asked. If it is silent, it most likely comes from this release.
  if (release === null && member !== undefined && state === 'running')
    release = await queryRelease(home, record, member).catch(() => null);
  return release !== null && isBelowFloor(release);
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
