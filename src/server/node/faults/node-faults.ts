/**
 * The injected faults of this node. They are kept in files, so that they survive a restart, and so that the tools can
 * begin and end them whether the node runs, is down, or refuses clients.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { attempt, systemErrorCode } from '../../../base/errors/user-error.js';
import { replaceFile } from '../../../base/system/replace-file.js';
import { FAULTS_ACTIVE_FILE } from '../../../contracts/configuration/configuration.js';
import { aliasOf, faultNamesOf, nextFaultNumber } from '../../../contracts/faults/fault-ids.js';
import { describeNodeFault, isEffective, type LinkFault } from '../../../contracts/faults/node-fault.js';
import {
  decodeFault,
  encodeFault,
  type FaultInForce,
  faultFileName,
  faultIdOf,
  type NewFault,
  type SavedFault,
} from '../../../contracts/faults/saved-fault.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { SavedFaults } from '../../redis/host.js';
import type { NodeLog } from '../process/node-log.js';

/** The longest wait for the end of a fault: the clock of the machine may be set in the meantime. */
const CHECK_MS = 1000;
/** In the folder of the faults: the number of the newest one that a client of this node has begun. */
const LAST_NUMBER_FILE = 'last';

/** Puts exactly these faults in force. */
type FaultListener = (faults: readonly FaultInForce[]) => void;

export interface NodeFaultsOptions {
  readonly node: NodeId;
  readonly folder: string;
  readonly log: NodeLog;
  /** Called with the new `names` when they change. */
  readonly changed: (names: readonly string[]) => void;
}

export class NodeFaults implements SavedFaults {
  private readonly folder: FaultFolder;
  /** Distinguishes the ids of faults that begin here from those of other nodes and of the tools. */
  private readonly prefix: string;
  inForce: readonly SavedFault[] = [];
  private readonly listeners: FaultListener[] = [];
  private timer: NodeJS.Timeout | null = null;

  /** No fault is in force before the first `update`. */
  constructor(private readonly options: NodeFaultsOptions) {
    this.folder = new FaultFolder(options.folder);
    this.prefix = `${options.node}.`;
  }

  get names(): readonly string[] {
    return [...new Set(partsOf(this.inForce).map(describeNodeFault))];
  }

  /** Calls `listener` now and after each update, in the order of subscription. */
  subscribe(listener: FaultListener): void {
    this.listeners.push(listener);
    listener(partsOf(this.inForce));
  }

  /** Puts the saved faults in force. If they cannot be read, the current ones continue until their time is over. */
  update(): void {
    const nowMs = Date.now();
    try {
      this.use(this.folder.read(nowMs, 'removes files'));
      this.folder.confirm(this.inForce);
    } catch (error) {
      this.options.log.warn({ err: error }, 'could not read or confirm the injected faults');
      this.use(this.inForce.filter(({ untilMs }) => untilMs === null || untilMs > nowMs));
    }
  }

  begin(faults: readonly NewFault[], forMs: number | null): void {
    const sinceMs = Date.now();
    const untilMs = forMs === null ? null : sinceMs + forMs;
    const first = this.folder.takeNumbers(this.prefix, this.inForce, faults.length);
    const firstAlias = nextFaultNumber(this.prefix, null, this.inForce.map(aliasOf));
    for (const [place, fault] of faults.entries()) {
      const names = faultNamesOf(`${this.prefix}${first + place}`, `${this.prefix}${firstAlias + place}`);
      this.folder.save({ ...names, ...fault, sinceMs, untilMs });
    }
    const slots = faults.map(({ slot }) => slot);
    this.end(({ slot }) => slots.includes(slot));
  }

  end(chosen: (fault: SavedFault) => boolean): void {
    for (const { id } of this.inForce.filter(chosen)) this.folder.remove(id);
    this.update();
  }

  /** For the end of the process. The faults continue when the node starts again. */
  close(): void {
    if (this.timer !== null) clearTimeout(this.timer);
  }

  private use(faults: readonly SavedFault[]): void {
    const before = this.names;
    this.inForce = faults;
    for (const listener of this.listeners) listener(partsOf(faults));
    const { names } = this;
    if (names.join() !== before.join()) this.options.changed(names);
    this.awaitEnd();
  }

  private awaitEnd(): void {
    this.close();
    const untilMs = Math.min(...this.inForce.map((fault) => fault.untilMs ?? Number.POSITIVE_INFINITY));
    if (untilMs === Number.POSITIVE_INFINITY) return;
    const delayMs = Math.min(untilMs - Date.now(), CHECK_MS);
    this.timer = setTimeout(() => (Date.now() < untilMs ? this.awaitEnd() : this.update()), delayMs).unref();
  }
}

/** The faults of another node's links, from its folder of faults. None if they cannot be read. */
export function linkFaultsIn(folder: string): readonly LinkFault[] {
  const faults = attempt(() => new FaultFolder(folder).read(Date.now(), 'keeps files')) ?? [];
  return partsOf(faults).filter((part) => part.of === 'links');
}

function partsOf(faults: readonly SavedFault[]): readonly FaultInForce[] {
  return faults.flatMap(({ id, parts, sinceMs }) => {
    return parts.filter(isEffective).map((part) => ({ ...part, id, sinceMs }));
  });
}

/**
 * The folder with the injected faults of this node; the tools write to it as well (see `FAULTS_FOLDER`). All methods are
 * synchronous, since the files are tiny and rarely change, and throw the errors of the file system.
 */
class FaultFolder {
  constructor(private readonly folder: string) {}

  /**
   * The faults that have not ended at `nowMs`, in the order in which they began. Only the folder's own node removes the others, and damaged files.
   */
  read(nowMs: number, manner: 'keeps files' | 'removes files'): readonly SavedFault[] {
    const names = unlessAbsent(() => readdirSync(this.folder)) ?? [];
    const ids = names.flatMap((name) => faultIdOf(name) ?? []);
    return ids.flatMap((id) => this.readFault(id, nowMs, manner === 'removes files') ?? []).sort(inOrder);
  }

  /** Returns the first of `count` numbers for new ids, and creates the folder for their faults. */
  takeNumbers(prefix: string, inForce: readonly SavedFault[], count: number): number {
    if (!existsSync(this.folder)) mkdirSync(this.folder, { mode: 0o700 });
    const last = unlessAbsent(() => readFileSync(join(this.folder, LAST_NUMBER_FILE), 'utf8'));
    const first = nextFaultNumber(
      prefix,
      last,
      inForce.map(({ id }) => id),
    );
    if (count > 0) this.write(LAST_NUMBER_FILE, `${first + count - 1}\n`);
    return first;
  }

  save(fault: SavedFault): void {
    this.write(faultFileName(fault.id), encodeFault(fault));
  }

  remove(id: string): void {
    rmSync(join(this.folder, faultFileName(id)), { force: true });
  }

  /** Shows the tools which faults are in force. They expect none if the folder does not exist. */
  confirm(faults: readonly SavedFault[]): void {
    const lines = faults.map(({ id }) => `${id}\n`).sort();
    unlessAbsent(() => this.write(FAULTS_ACTIVE_FILE, lines.join('')));
  }

  private readFault(id: string, nowMs: number, mayRemove: boolean): SavedFault | null {
    const file = join(this.folder, faultFileName(id));
    const text = unlessAbsent(() => readFileSync(file, 'utf8'));
    // A tool has just removed it.
    if (text === null) return null;
    const fault = decodeFault(text, file);
    if (fault !== null && (fault.untilMs === null || fault.untilMs > nowMs)) return fault;
    if (mayRemove) this.remove(id);
    return null;
  }

  private write(name: string, content: string): void {
    replaceFile(join(this.folder, name), content, { mode: 0o600 });
  }
}

/** Faults that began at the same time are in the order of their ids. */
function inOrder(one: SavedFault, other: SavedFault): number {
  return one.sinceMs - other.sinceMs || one.id.localeCompare(other.id, 'en', { numeric: true });
}

/** Null if the file or folder does not exist. */
function unlessAbsent<Result>(access: () => Result): Result | null {
  try {
    return access();
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return null;
    throw error;
  }
}
