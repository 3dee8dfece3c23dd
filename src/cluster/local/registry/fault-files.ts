/** The files in which the nodes keep their faults; see `contracts/faults/saved-fault.ts`. */

import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { nextFaultNumber } from '../../../contracts/faults/fault-ids.js';
import { type FaultIdentity, type FaultReport, journalFileName } from '../../../contracts/faults/journal.js';
import { JournalSummary } from '../../../contracts/faults/journal-summary.js';
import { describeNodeFault, isForEveryNode } from '../../../contracts/faults/node-fault.js';
import {
  decodeFault,
  encodeFault,
  faultFileName,
  faultIdOf,
  type SavedFault,
} from '../../../contracts/faults/saved-fault.js';
import { JournalSegment } from '../../../contracts/journal/journal-segment.js';
import { withFormatErrors } from '../../../contracts/versions/file-format.js';
import type { Home } from './home.js';
import { writeWhole } from './write-whole.js';

/** So many journals outlast their faults, for reports and for tests that ask afterwards. */
const ENDED_JOURNALS_MAX = 64;
/** For all of them together. One of version 2 always fits. */
const ENDED_JOURNALS_BYTES_MAX = 4 * 1024 * 1024;

/** The faults of a node that have not ended, whether it runs or not. */
export function readFaults(home: Home, cluster: string, node: string): readonly SavedFault[] {
  const folder = home.nodeFaultsFolder(cluster, node);
  const nowMs = Date.now();
  return home.machine
    .listFolder(folder)
    .flatMap((name) => (faultIdOf(name) === null ? [] : (readFault(home, join(folder, name)) ?? [])))
    .filter(({ untilMs }) => untilMs === null || untilMs > nowMs);
}

/** The faults as in the status of the node. */
export function faultNames(home: Home, cluster: string, node: string): readonly string[] {
  return readFaults(home, cluster, node).flatMap(({ parts }) => parts.map(describeNodeFault));
}

/** The caller holds the lock of the faults. */
export function takeFaultId(home: Home, cluster: string, inForce: readonly string[]): string {
  const file = home.lastFaultFile(cluster);
  const number = nextFaultNumber('f', home.machine.readText(file), inForce);
  // An eviction writes no other file, so it must also work on a full disk.
  attempt(() => writeWhole(home, file, `${number}\n`));
  return `f${number}`;
}

export function writeFault(home: Home, cluster: string, node: string, fault: SavedFault): void {
  const folder = home.nodeFaultsFolder(cluster, node);
  writeWhole(home, join(folder, faultFileName(fault.id)), encodeFault(fault));
}

/** Gives nodes that are about to join those faults of the members that every node needs. */
export function passOnFaults(
  home: Home,
  cluster: string,
  members: readonly string[],
  joining: readonly string[],
): void {
  const all = members.flatMap((node) => readFaults(home, cluster, node));
  const shared = new Map(
    all.filter(({ parts }) => parts.every(isForEveryNode)).map((fault) => [fault.id, fault]),
  );
  for (const node of joining) for (const fault of shared.values()) writeFault(home, cluster, node, fault);
}

export function removeFault(home: Home, cluster: string, node: string, id: string): void {
  const file = join(home.nodeFaultsFolder(cluster, node), faultFileName(id));
  home.machine.remove(file);
}

/** Counts what can be read, and never throws: a fault must be listed and healed whatever has happened to its journal. */
export function readJournal(home: Home, cluster: string, fault: FaultIdentity): FaultReport {
  const file = join(home.faultJournalsFolder(cluster), journalFileName(fault));
  let segment: JournalSegment | undefined;
  try {
    segment = JournalSegment.openNewest(file, 'read', null);
    segment.read();
  } catch {
    // Either no node has created it yet, or the nodes log the same error.
  }
  segment?.close();
  return (segment?.summary ?? new JournalSummary(null)).report;
}

/** Of the faults that have ended, it keeps the journals that were written last. */
export function removeOldJournals(home: Home, cluster: string, inForce: readonly FaultIdentity[]): void {
  const folder = home.faultJournalsFolder(cluster);
  const needed = inForce.map(journalFileName);
  try {
    const ended = home.machine
      .listFolder(folder)
      .filter((name) => !needed.some((first) => name.startsWith(first)))
      .map((name) => ({ name, status: home.machine.factsOf(join(folder, name)) ?? { mtimeMs: 0, size: 0 } }))
      .sort((one, other) => other.status.mtimeMs - one.status.mtimeMs);
    let bytesLeft = ENDED_JOURNALS_BYTES_MAX;
    for (const [place, { name, status }] of ended.entries()) {
      if (place < ENDED_JOURNALS_MAX && status.size <= bytesLeft) bytesLeft -= status.size;
      else home.machine.remove(join(folder, name));
    }
  } catch {
    // This must not keep a fault from beginning or ending, and the next change of faults tries again.
  }
}

/** Null if the node has just removed it. */
function readFault(home: Home, file: string): SavedFault | null {
  const text = home.machine.readText(file);
  return text === null ? null : withFormatErrors(() => decodeFault(text, file));
}
