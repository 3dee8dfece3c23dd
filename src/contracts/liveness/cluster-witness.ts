/** What the folder of a cluster and the system show of its processes: which are starved, and which make progress with long work. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { isProcessIdentity, stateOf } from '../../base/process/process-identity.js';
import { systemTable } from '../../base/process/table/system-table.js';
import { SELF, SIGN_GAP_MS_MAX, type Witness } from '../../base/progress/timeouts.js';
import { addWitness } from '../../base/system/process-timeouts.js';
import { type ProcessSample, StarvationCheck, sampleOf, withChildren } from '../../base/system/starvation.js';
import { CONFIGURATION_FILE, PROCESS_FILE, PROGRESS_FILE } from '../configuration/configuration.js';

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

  /** `sample` looks at the process that has this folder, and returns null unless it runs. */
  constructor(
    private readonly folder: string,
    private readonly sample: (folder: string) => ProcessSample | null = sampleRunning,
  ) {}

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
    const sample = check === undefined ? null : this.sample(join(this.folder, name));
    if (check === undefined || sample === null) return false;
    const isDiskSlow = check.waitsForDisk(sample) && this.isDiskSlowForMost();
    return check.look(sample) || isDiskSlow;
  }

  usableMs(name: string): number {
    return this.presentChecks().get(name)?.usableMs ?? 0;
  }

  /** Whether the node waits for a disk that keeps the others waiting too. */
  sharesSlowDisk(name: string): boolean {
    return this.waitsForDisk(name) === true && this.isDiskSlowForMost();
  }

  /** If a majority can write, a node that cannot has failed. Otherwise giving up on it helps no one. */
  private isDiskSlowForMost(): boolean {
    const nodes = [...this.names()].filter((name) => existsSync(join(this.folder, name, CONFIGURATION_FILE)));
    const waits = nodes.flatMap((name) => this.waitsForDisk(name) ?? []);
    return 2 * waits.filter(Boolean).length >= waits.length;
  }

  /** Null unless the process runs. */
  private waitsForDisk(name: string): boolean | null {
    const sample = this.sample(join(this.folder, name));
    return sample && (this.presentChecks().get(name)?.waitsForDisk(sample) ?? null);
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

function sampleRunning(folder: string): ProcessSample | null {
  if (!systemTable().isInstant) return null;
  const identity: unknown = attempt(() => JSON.parse(readFileSync(join(folder, PROCESS_FILE), 'utf8')));
  const runs = isProcessIdentity(identity) && stateOf(identity) === 'running';
  return runs ? sampleOf(withChildren(identity.pid)) : null;
}
