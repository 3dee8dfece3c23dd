/** Keeps the cluster version in the data folder: see `server/peers/cluster-version.ts`. */

import { closeSync, fsyncSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Log } from '../../../base/host/log.js';
import { CLUSTER_VERSION_PREFIX } from '../../../contracts/configuration/configuration.js';
import { FLOOR } from '../../../contracts/versions/releases.js';
import type { ClusterVersion } from '../../peers/cluster-version.js';
import { readClusterVersion, refuseNewerData } from '../../wal/newer-data.js';

export class VersionFile implements ClusterVersion {
  inForce: number;

  /**
   * Saves the floor unless the data has reached it, so create this before anything else is written: from then on, a node that could not
   * read the new entries refuses the folder. Throws NewerFormatError with the folder unchanged, and the errors of the disk.
   */
  constructor(
    private readonly dataFolder: string,
    private readonly log: Pick<Log, 'warn'>,
  ) {
    refuseNewerData(dataFolder);
    this.inForce = readClusterVersion(dataFolder);
    if (this.inForce < FLOOR.clusterVersion) this.save(FLOOR.clusterVersion);
  }

  /** Blocks until the version is durable, once for each upgrade. Has no effect if the disk fails or is full. */
  raise(version: number): void {
    try {
      if (version > this.inForce) this.save(version);
    } catch (error) {
      this.log.warn({ reason: String(error) }, `could not save cluster version ${version}`);
    }
  }

  private save(version: number): void {
    sync(join(this.dataFolder, `${CLUSTER_VERSION_PREFIX}${version}`), 'w');
    sync(this.dataFolder, 'r');
    this.inForce = version;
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
