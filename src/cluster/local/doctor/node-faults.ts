/**
 * Why a node that is down would not start, or would not count toward a majority, and the command that helps.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { hasCode, systemErrorCode } from '../../../base/errors/user-error.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { REMOVED_CODE } from '../../../contracts/configuration/configuration.js';
import { damageRemedy, hasToStayDown, repairOf } from '../../../server/wal/damage-remedy.js';
import { DamagedLogError, DiskFailureError, LostWritesError } from '../../../server/wal/errors.js';
import { examineData } from '../../../server/wal/examine-data.js';
import type { DataFault } from '../../../server/wal/find-fault.js';
import { LOSS_FILE, type Loss } from '../../../server/wal/loss.js';
import { clusterOption, type FindingKind } from '../../api/clusters.js';
import {
  type ClusterRecord,
  isMajority,
  nodeDataFolder,
  votingMembersOf,
} from '../registry/cluster-record.js';
import { checkDataFolders } from '../registry/data-folders.js';
import type { Home } from '../registry/home.js';
import { LOST_DATA_CODES, lastFatalLine } from '../registry/intact-data.js';
import { isFalseLoss } from '../registry/migrations/first-release.js';
import { explainMemoryCrash } from './memory.js';

const MEBIBYTE = 1024 * 1024;

export interface NodeFault {
  readonly kind: FindingKind;
  /** Complete sentences. */
  readonly message: string;
  /** Undefined if no command helps. */
  readonly command: string | undefined;
  /** Present if its data is lost or damaged: advice in complete sentences, for as long as the others are a majority. */
  readonly lossAdvice?: string;
}

export interface MemberNode {
  readonly home: Home;
  readonly record: ClusterRecord;
  readonly id: string;
  /** The other nodes of its cluster that run. */
  readonly running: readonly string[];
}

/** A node that is not running. */
export interface DownNode extends MemberNode {
  /** Called with what is being checked, to show progress. */
  readonly onProgress: (text: string) => void;
}

/** Null if nothing is known to keep the node from starting. Throws a `UserError` if it cannot be checked. */
export async function faultOf(node: DownNode): Promise<NodeFault | null> {
  return lostFolder(node) ?? (await faultOfData(node)) ?? lastFailure(node);
}

/** Null unless the files of a running node were deleted or replaced. It notices that itself within a second, and stops. */
export function faultOfRunning(node: MemberNode): NodeFault | null {
  if (lostFolder(node) === null) return null;
  const message = `The data of ${node.id} of "${node.record.name}" was deleted or replaced while it was running. The node stops, because everything it writes there would be lost.`;
  return { kind: 'lost data', message, command: rebuildCommand(node), lossAdvice: '' };
}

function lostFolder(node: MemberNode): NodeFault | null {
  const { home, record, id } = node;
  try {
    checkDataFolders(home, record, [id]);
    return null;
  } catch (error) {
    if (!hasCode(error, 'DATA_LOST')) throw error;
    return { ...notStarting(node, 'lost data', error.message, rebuildCommand(node)), lossAdvice: '' };
  }
}

async function faultOfData(node: DownNode): Promise<NodeFault | null> {
  const { home, record, id, onProgress } = node;
  let read = 0;
  const fault = await examineData(nodeDataFolder(home, record, id), (bytes) => {
    read += bytes;
    onProgress(`checking the data of ${id} of "${record.name}": ${Math.floor(read / MEBIBYTE)} MiB`);
  });
  if (fault === null || ('of' in fault && isFalseLoss(home, record, id, fault.reason))) return null;
  return describeFault(node, fault);
}

function describeFault(node: DownNode, fault: DataFault): NodeFault {
  if ('of' in fault) return describeLoss(node, fault);
  if (fault instanceof DiskFailureError) return describeFailure(node, fault);
  const { record } = node;
  const lossAdvice = damageRemedy(record.engine, votingMembersOf(record).length);
  const { message } = fault.withRemedy('');
  return { ...notStarting(node, 'failed node', message.trimEnd(), rebuildCommand(node)), lossAdvice };
}

/**
 * `recover-machine.ts` and `recover-registers.ts` say what a node does when it finds such a loss at startup.
 */
function describeLoss(node: DownNode, loss: Loss): NodeFault {
  const { home, record, id } = node;
  const isAlone = votingMembersOf(record).length === 1;
  if (hasToStayDown(record.engine, votingMembersOf(record).length, loss)) {
    const file = join(nodeDataFolder(home, record, id), LOSS_FILE);
    return { ...describeFault(node, new DamagedLogError(file, 0, loss.reason)), kind: 'lost data' };
  }
  const option = clusterOption(record);
  if (isAlone) {
    const { message } = new LostWritesError(loss.reason);
    const command = `conclave node start ${id} --accept-loss${option}`;
    const advice = 'Restore its data from a good copy, or continue without the lost writes.';
    return notStarting(node, 'lost data', `${message} ${advice}`, command);
  }
  const what = loss.of === 'disk' ? 'lost all its data' : 'may have lost the writes it acknowledged last';
  return {
    kind: 'lost data',
    message: `${id} of "${record.name}" ${what}: ${loss.reason}. After it starts, it does not count toward a majority until the others have restored its data.`,
    command: node.running.length === 0 ? `conclave up${option}` : `conclave node start ${id}${option}`,
  };
}

function describeFailure(node: DownNode, failure: DiskFailureError): NodeFault {
  const code = systemErrorCode(failure.cause);
  const isForbidden = code === 'EACCES' || code === 'EPERM';
  const kind = isForbidden ? 'no permission' : 'failed node';
  return notStarting(node, kind, failure.message, isForbidden ? allowCommand(node) : undefined);
}

function lastFailure(node: DownNode): NodeFault | null {
  const { home, record, id } = node;
  const message = explainMemoryCrash(home, record, id);
  if (message !== null)
    return {
      kind: 'out of memory',
      message,
      command: `conclave node start ${id}${clusterOption(record)}`,
    };
  const last = lastFatalLine(home, record, id);
  if (last === null) return null;
  if (last.fields.code === REMOVED_CODE) {
    const command = `conclave node remove ${id}${clusterOption(record)}`;
    return { kind: 'former member', message: `${last.message}, and its files are left over.`, command };
  }
  const isLoss = LOST_DATA_CODES.has(String(last.fields.code));
  const rebuild = isLoss ? rebuildCommand(node) : undefined;
  const command = rebuild ?? `conclave logs ${id}${clusterOption(record)}`;
  return {
    ...notStarting(node, 'failed node', last.message, command),
    ...(isLoss ? { lossAdvice: '' } : {}),
  };
}

function notStarting(
  node: MemberNode,
  kind: FindingKind,
  why: string,
  command: string | undefined,
): NodeFault {
  return { kind, message: `${node.id} of "${node.record.name}" does not start: ${why}`, command };
}

/** A majority of the others has to run first. */
function rebuildCommand({ record, id, running }: MemberNode): string | undefined {
  const repair = repairOf(record.engine, votingMembersOf(record).length);
  if (repair === null) return undefined;
  const option = clusterOption(record);
  const first = isMajority(record, running) ? '' : `conclave up${option} ; `;
  return `${first}conclave node ${repair} ${id}${option}`;
}

/** Files of other users are reported separately. */
function allowCommand({ home, record, id }: DownNode): string | undefined {
  const folder = record.ephemeral ? nodeDataFolder(home, record, id) : home.nodeFolder(record.name, id);
  const isOwn = statSync(folder, { throwIfNoEntry: false })?.uid === process.getuid?.();
  return isOwn ? `chmod -R u+rwX ${shellWord(folder)}` : undefined;
}
