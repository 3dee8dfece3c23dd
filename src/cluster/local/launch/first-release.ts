/** Recognizes running nodes of the first release, which cannot connect to any later one. */
import { attempt, UserError } from '../../../base/errors/user-error.js';
import { processesOf } from '../processes/process-table.js';
import { upgradeCommand } from '../registry/cluster-kind.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';

/** Judges by the file that each node was started with, so it also works for those that do not answer. */
export function firstReleaseNodes(home: Home, { members, name }: ClusterRecord): readonly string[] {
  const old = members
    .map(({ id }) => id)
    .filter((id) => lacksFounders(home, home.nodeConfigurationFile(name, id)));
  if (old.length === 0) return [];
  return [...processesOf(home, name, old)].flatMap(([id, processes]) => (processes.length > 0 ? id : []));
}

/** Throws `UPGRADE_NEEDED` if nodes of the first release would keep running beside the nodes that start. */
export function requireCompatiblePeers(home: Home, record: ClusterRecord, starting: readonly string[]): void {
  const old = firstReleaseNodes(home, record).filter((id) => !starting.includes(id));
  if (old.length === 0 || starting.length === 0) return;
  throw upgradeNeeded(
    record,
    `With this version of conclave, ${starting.join(', ')} could not connect to the older one on ${old.join(', ')}. No node was stopped or started.`,
  );
}

/** Throws `UPGRADE_NEEDED` for what the first release cannot do: faults, rebuilds and changes of the members. */
export function refuseFirstRelease(home: Home, record: ClusterRecord): void {
  if (firstReleaseNodes(home, record).length === 0) return;
  throw upgradeNeeded(
    record,
    `The nodes of "${record.name}" run a version of conclave that is too old for this. Nothing was done.`,
  );
}

function upgradeNeeded(record: ClusterRecord, message: string): UserError {
  return new UserError(
    'UPGRADE_NEEDED',
    message,
    `Restart all nodes together, with their data: ${upgradeCommand(record)}`,
  );
}

/** False if the node has never run, or has a file that `doctor` reports. */
function lacksFounders(home: Home, file: string): boolean {
  const { founders, members } = Object(attempt(() => home.machine.readJson(file)));
  return members !== undefined && founders === undefined;
}
