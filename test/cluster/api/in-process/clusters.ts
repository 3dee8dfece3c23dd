/** A home folder with its own settings and files, whose clusters run within the test process. */

import { UserError } from '../../../../src/base/errors/user-error.js';
import type { StartCluster } from '../../../../src/cluster/api/clusters.js';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { ClusterInProcess } from './cluster.js';

export class ClustersInProcess extends LocalClusters {
  /** The temporary clusters that exist right now. */
  readonly ephemeral: ClusterInProcess[] = [];

  private constructor(
    folder: string,
    readonly all: readonly ClusterInProcess[],
  ) {
    super(realHome(folder));
  }

  /** Call it within a test; the folder is deleted when the test ends. */
  static with(...clusters: readonly ClusterInProcess[]): ClustersInProcess {
    return new ClustersInProcess(temporaryFolder(), clusters);
  }

  override names(): readonly string[] {
    return this.all.map(({ name }) => name);
  }

  override open(name: string): ClusterInProcess {
    const found = this.find(name);
    if (found === null) throw new UserError('NO_SUCH_CLUSTER', `There is no cluster "${name}".`);
    return found;
  }

  override find(name: string): ClusterInProcess | null {
    return this.all.find((cluster) => cluster.name === name) ?? null;
  }

  override async withTemporary<T>(purpose: string, work: (start: StartCluster) => Promise<T>): Promise<T> {
    const start: StartCluster = async ({ engine = 'raft', nodes = 3 }) => {
      const cluster = await ClusterInProcess.start(purpose, engine, nodes);
      this.ephemeral.push(cluster);
      return cluster;
    };
    return work(start).finally(() => this.ephemeral.splice(0));
  }
}
