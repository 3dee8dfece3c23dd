/** Keeps the cluster version in the data folder: see `server/peers/cluster-version.ts`. */

import { closeSync, existsSync, fsyncSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Log } from '../../../base/host/log.js';
import type { ClusterVersion } from '../../peers/cluster-version.js';
import { CLUSTER_VERSION_PREFIX, readClusterVersion } from '../../wal/newer-data.js';

const HOLD_CHECK_MS = 100;

export class VersionFile implements ClusterVersion {
  inForce: number;
  isHeld = false;
  private holdTimer: NodeJS.Timeout | undefined;

  /** Throws NewerFormatError if the cluster has moved past this version of conclave. */
  constructor(
    private readonly dataFolder: string,
    private readonly log: Pick<Log, 'warn'>,
  ) {
    this.inForce = readClusterVersion(dataFolder);
  }

  /** Holds the loaded version for as long as `file` exists. An empty data folder has no version to hold. */
  holdWhile(file: string, released: () => void): void {
    this.isHeld = this.inForce > 1 && existsSync(file);
    if (!this.isHeld) return;
    this.holdTimer = setInterval(() => {
      if (existsSync(file)) return;
      this.close();
      this.isHeld = false;
      released();
    }, HOLD_CHECK_MS).unref();
  }

  close(): void {
    clearInterval(this.holdTimer);
  }

  /** Blocks until the version is durable, once for each upgrade. Has no effect if the disk fails or is full. */
  raise(version: number): void {
    if (version <= this.inForce) return;
    try {
      sync(join(this.dataFolder, `${CLUSTER_VERSION_PREFIX}${version}`), 'w');
      sync(this.dataFolder, 'r');
      this.inForce = version;
    } catch (error) {
      this.log.warn({ reason: String(error) }, `could not save cluster version ${version}`);
    }
  }
}

function sync(path: string, flags: string): void {
  const descriptor = openSync(path, flags, 0o600);
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
