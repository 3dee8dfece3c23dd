/**
 * The cluster version decides which kinds of entry may be proposed. It is agreed between connections, not in a log, so it works
 * alike under Raft and Paxos. It never falls.
 *
 * 1. A node is _ready_ for a version if all its peers are connected and support it. It announces that.
 * 2. It puts the version _in force_ once all its peers are ready, so a node with an outdated list of members cannot decide alone.
 * 3. It saves the version, disconnects peers that do not support it, and announces it ahead of any further frame.
 * 4. A node that receives this announcement does step 3 before it reads the next frame.
 *
 * So every node that has a new kind of entry has the version on disk, and never passes the entry to an older node.
 *
 * While the version is _held_, a node is ready for no later one, so the release that wrote the data can still open it.
 */

import { closeSync, existsSync, fsyncSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Log } from '../../base/host/log.js';
import { CLUSTER_VERSION_PREFIX, readClusterVersion } from '../wal/newer-data.js';

export interface Announcement {
  readonly ready: number;
  readonly inForce: number;
}

/** The first version of the peer protocol with announcements. */
export const ANNOUNCING_PROTOCOL = 3;

const HOLD_CHECK_MS = 100;

/** The version in force on this node. */
export class ClusterVersion {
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
