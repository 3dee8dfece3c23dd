/** The cluster version of a simulated node. As on a real one it is an empty file, so it is lost with the disk. */

import { CLUSTER_VERSION_PREFIX } from '../../../../contracts/configuration/configuration.js';
import { FLOOR } from '../../../../contracts/versions/releases.js';
import type { ClusterVersion } from '../../../../server/peers/cluster-version.js';
import { readClusterVersion } from '../../../../server/wal/newer-data.js';
import type { SimulatedNode } from '../../world/simulated-node.js';

export class DiskVersion implements ClusterVersion {
  inForce: number;
  private readonly folder: string;

  constructor(private readonly node: SimulatedNode) {
    this.folder = `/${node.id}/`;
    const files = [...node.disk.names.keys()].map((path) => path.slice(this.folder.length));
    this.inForce = Math.max(FLOOR.clusterVersion, readClusterVersion(this.folder, files));
  }

  raise(version: number): void {
    const { disk, faults } = this.node;
    if (version <= this.inForce || faults.has('failing') || faults.has('full')) return;
    disk.put(`${this.folder}${CLUSTER_VERSION_PREFIX}${version}`, new Uint8Array());
    this.inForce = version;
  }
}
