/** Opens the clusters of this user for a dashboard. One that rests without users runs while it is open. */

import { suggest } from '../../../base/errors/did-you-mean.js';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import {
  type Clusters,
  type ClusterUse,
  checkClusterName,
  clusterOption,
  type ListedCluster,
  type UpOptions,
} from '../../../cluster/api/clusters.js';
import type { WantedCluster } from '../../../cluster/api/settings.js';
import type { ClusterChoice, OpenedCluster } from '../cluster-choice.js';
import type { CommandLine } from '../command-line.js';
import { LiveActions } from './live-actions.js';
import { LiveSource } from './live-source.js';

interface LiveOptions extends Pick<UpOptions, 'isPatient' | 'timeoutMs'> {
  /** See `Clusters.wake`. */
  readonly wanted?: (cluster: string) => Promise<WantedCluster | undefined>;
  /** Null: the dashboard is read-only. `wake` starts the cluster if it has come to rest since. */
  readonly openSession: ((cluster: string, wake: () => Promise<void>) => CommandLine) | null;
}

export class LiveClusters implements ClusterChoice {
  /** The names of the opened clusters that run only while they have users. */
  readonly used = new Set<string>();
  private readonly failures: Error[] = [];
  private leaving: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly clusters: Clusters,
    private readonly options: LiveOptions,
  ) {}

  list(): Promise<readonly ListedCluster[]> {
    return this.clusters.list();
  }

  /** With `mayBeDown`, the cluster need not answer. */
  async open(name: string, mayBeDown = false): Promise<OpenedCluster> {
    const { clusters } = this;
    const { isPatient, openSession, timeoutMs } = this.options;
    checkClusterName(name);
    let use: ClusterUse | null = null;
    const wake = async (): Promise<void> => {
      const options = { isPatient, timeoutMs, onProgress: () => undefined };
      use ??= await clusters.wake(name, options, async () => this.options.wanted?.(name));
      if (use !== null) this.used.add(name);
    };
    const release = (): void => {
      this.leaving = Promise.all([
        this.leaving,
        use?.leave().catch((error: Error) => this.failures.push(error)),
      ]);
    };
    // The user may return to a cluster that is still stopping.
    await this.leaving;
    await wake();
    try {
      const backend = clusters.find(name);
      // The usual error suggests --cluster, which the prompt refuses.
      if (backend === null)
        throw usageError(
          'UNKNOWN_CLUSTER',
          `There is no cluster "${name}".`,
          suggest(name, clusters.names()),
        );
      if (!mayBeDown) await requireAnswer(backend);
      return {
        source: new LiveSource(backend, () => clusters.open(name)),
        actions: openSession === null ? null : new LiveActions(clusters, name, timeoutMs),
        commandLine: openSession?.(name, wake) ?? null,
        release,
      };
    } catch (error) {
      release();
      throw error;
    }
  }

  /** Waits for the released clusters that stop, and returns what has gone wrong with that. */
  async finish(): Promise<readonly Error[]> {
    await this.leaving;
    return this.failures;
  }
}

/** One node is enough, since a cluster without a quorum is worth watching. */
async function requireAnswer(backend: Backend): Promise<void> {
  const { nodes } = await backend.describe();
  if (nodes.some(({ reachable }) => reachable)) return;
  const { name } = backend;
  if (nodes.some(({ wantsPassword }) => wantsPassword))
    throw new UserError(
      'WRONG_PASSWORD',
      `The nodes of "${name}" reject the password on record.`,
      'Run: conclave doctor',
    );
  const silence = new ClientError(
    'UNREACHABLE',
    `no node of "${name}" answers`,
    `run: conclave status${clusterOption(backend)}`,
  );
  throw await backend.explain(silence, null, null);
}
