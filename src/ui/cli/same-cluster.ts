/** Ends a command that follows a cluster once another cluster has its name, since it would never show anything again. */
import { attempt, UserError } from '../../base/errors/user-error.js';
import type { Backend } from '../../cluster/api/backend.js';
import type { Clusters } from '../../cluster/api/clusters.js';

const CHECK_MS = 1000;

/** `work` must end when its signal is aborted. Throws `CLUSTER_REPLACED`. */
export async function whileSameCluster(
  clusters: Clusters,
  backend: Backend,
  interrupted: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const replaced = new AbortController();
  const timer = setInterval(() => {
    if (!isReplaced(clusters, backend)) return;
    const message = `The cluster "${backend.name}" was replaced by a new one of the same name.`;
    replaced.abort(new UserError('CLUSTER_REPLACED', message, 'To follow the new one, repeat the command.'));
  }, CHECK_MS);
  try {
    await work(AbortSignal.any([interrupted, replaced.signal]));
  } finally {
    clearInterval(timer);
    replaced.signal.throwIfAborted();
  }
}

function isReplaced(clusters: Clusters, backend: Backend): boolean {
  // The nodes may run on while the record of their cluster cannot be read.
  const present = attempt(() => clusters.find(backend.name)) ?? null;
  return present !== null && present.clusterId !== backend.clusterId;
}
