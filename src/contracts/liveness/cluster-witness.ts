/** What the folder of a cluster and the system show of its processes: which are starved, and which make progress with long work. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { isProcessIdentity, stateOf } from '../../base/process/process-identity.js';
import { systemTable } from '../../base/process/table/system-table.js';
import { SELF, SIGN_GAP_MS_MAX, type Witness } from '../../base/progress/timeouts.js';
import { addWitness } from '../../base/system/process-timeouts.js';
import { StarvationCheck, withChildren } from '../../base/system/starvation.js';
import { PROCESS_FILE, PROGRESS_FILE } from '../configuration/configuration.js';

const LISTING_MS = 1000;

/** For a process that is no node of the cluster. A node learns of long work from life signs, which faults of its links can stop. */
export function witnessCluster(folder: string): void {
  addWitness(folder, () => new ClusterWitness(folder));
}

/** When the node last made progress with long work, in milliseconds since the epoch; 0 if that is not known. */
export function progressedAtMs(nodeFolder: string): number {
  return attempt(() => statSync(join(nodeFolder, PROGRESS_FILE), { throwIfNoEntry: false })?.mtimeMs) ?? 0;
}

export class ClusterWitness implements Witness {
  private checks = new Map<string, StarvationCheck>();
  private listedMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly folder: string) {}

  names(): Iterable<string> {
    return this.presentChecks().keys();
  }

  look(name: string): ReturnType<Witness['look']> {
    if (name === SELF) return null;
    if (this.isStarved(name)) return 'starvation';
    return Math.abs(Date.now() - progressedAtMs(join(this.folder, name))) <= SIGN_GAP_MS_MAX ? 'work' : null;
  }

  /** Since the last call for that name. */
  isStarved(name: string): boolean {
    const check = this.presentChecks().get(name);
    if (check === undefined || !systemTable().isInstant) return false;
    const file = join(this.folder, name, PROCESS_FILE);
    const identity: unknown = attempt(() => JSON.parse(readFileSync(file, 'utf8')));
    return (
      isProcessIdentity(identity) && stateOf(identity) === 'running' && check.look(withChildren(identity.pid))
    );
  }

  private presentChecks(): ReadonlyMap<string, StarvationCheck> {
    if (performance.now() - this.listedMs < LISTING_MS) return this.checks;
    this.listedMs = performance.now();
    const entries = attempt(() => readdirSync(this.folder, { withFileTypes: true })) ?? [];
    const folders = entries.filter((entry) => entry.isDirectory());
    this.checks = new Map(folders.map(({ name }) => [name, this.checks.get(name) ?? new StarvationCheck()]));
    return this.checks;
  }
}
