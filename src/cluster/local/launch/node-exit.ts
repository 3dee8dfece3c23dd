/** Explains why a node exited during startup, with the last lines of its log. */
import { UserError } from '../../../base/errors/user-error.js';
import { REMOVED_CODE } from '../../../contracts/configuration/configuration.js';
import { INJECTED_FAULT } from '../../../contracts/faults/disk-rule.js';
import { repairOf } from '../../../server/wal/damage-remedy.js';
import { clusterOption } from '../../api/clusters.js';
import { clusterListeningOn, nameClaimant, nameListener, stopAdvice } from '../ports/port-owners.js';
import { Ports } from '../ports/ports.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, votingMembersOf } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { findFatal, LogFileReader } from '../registry/node-log.js';
import { portsOf } from '../registry/node-ports.js';
import type { LaunchedNode } from './launch.js';

const LINES_SHOWN = 10;
const LOG_BYTES_MAX = 256 * 1024;

/** A node exited before it was ready. */
export class NodeEndedError extends UserError {
  constructor(
    readonly node: string,
    /** The code that the node logged, such as `PORT_TAKEN`; null if it logged none. */
    readonly fatalCode: string | null,
    code: string,
    message: string,
    hint: string,
  ) {
    super(code, message, hint);
  }

  /** The same error for after the rollback, which deletes the log. */
  afterRollback(): NodeEndedError {
    if (this.code === 'DISK_FULL') return this;
    const hint =
      'Everything was removed again. To keep the log, start a cluster with: conclave up --no-rollback';
    return new NodeEndedError(this.node, this.fatalCode, this.code, this.message, hint);
  }
}

/** Null while the process of the node runs. */
export function explainEnd(home: Home, record: ClusterRecord, launched: LaunchedNode): NodeEndedError | null {
  const end = launched.ended();
  if (end === null) return null;
  const logFile = home.nodeLogFile(record.name, launched.id);
  const reader = new LogFileReader(home.machine, logFile, launched.logOffset, LOG_BYTES_MAX);
  const lines = [...reader.next(), ...reader.rest()];
  const fatal = findFatal(lines);
  const { id } = launched;
  const hint =
    fatal?.message.endsWith(INJECTED_FAULT) === true
      ? `End the fault first: conclave fault heal ${id}${clusterOption(record)}`
      : (remedyFor(record, id, fatal?.code ?? null) ?? `See its log: ${logFile}`);
  const start = `Node ${launched.id} exited during startup (${end})`;
  if (fatal?.code === 'PORT_TAKEN') {
    const ports = record.members.filter((member) => member.id === id).flatMap(portsOf);
    for (const port of ports) {
      const user = clusterListeningOn(home, port, record.name);
      if (user === null) continue;
      const message = `${start}: ${nameListener(user)} uses port ${port}.`;
      return new NodeEndedError(id, fatal.code, fatal.code, message, stopAdvice(user));
    }
    const claimed = new Ports(home, record.name);
    for (const port of ports) {
      const rival = claimed.rivalFor(port);
      if (rival === undefined) continue;
      const message = `${start}: ${fatal.message}\nPort ${port} belongs to ${nameClaimant(rival)}.`;
      return new NodeEndedError(id, fatal.code, fatal.code, message, hint);
    }
  }
  if (fatal !== null) {
    return new NodeEndedError(launched.id, fatal.code, fatal.code, `${start}: ${fatal.message}`, hint);
  }
  if (home.machine.isFull(home.folder)) {
    const advice = 'Free some space, or set CONCLAVE_HOME to a folder on another disk.';
    const message = `${start}: the disk that holds ${home.folder} is full.`;
    return new NodeEndedError(launched.id, null, 'DISK_FULL', message, advice);
  }
  const last = lines.slice(-LINES_SHOWN).map((line) => `\n  ${line.message}`);
  const logged = last.length === 0 ? '. It logged nothing.' : `. Last lines of its log:${last.join('')}`;
  return new NodeEndedError(launched.id, null, 'NODE_DID_NOT_START', `${start}${logged}`, hint);
}

/** The command that fixes a node that exited with this code; null if no command does. */
function remedyFor(record: ClusterRecord, id: string, code: string | null): string | null {
  const option = clusterOption(record);
  const repair = repairOf(record.engine, votingMembersOf(record).length);
  if (code === 'DAMAGED_LOG' && repair !== null) {
    return `Restore it from the others: conclave node ${repair} ${id}${option}`;
  }
  if (code === REMOVED_CODE) return `To delete its files: conclave node remove ${id}${option}`;
  if (code === 'PORT_TAKEN' && kindOf(record).immovablePorts.length > 0)
    return 'Stop the program that listens there.';
  if (code === 'PORT_TAKEN') {
    return `Stop the program that listens there, or move the cluster to free ports: conclave down${option} ; conclave doctor --fix`;
  }
  if (code !== 'LOST_WRITES') return null;
  return `Restore its data from a good copy, or continue without the lost writes: conclave node start ${id} --accept-loss${option}`;
}
