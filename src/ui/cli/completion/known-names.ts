/** Reads the names of clusters and nodes from the home folder. It asks no node, so Tab neither starts a cluster nor waits for one. */
import { attempt } from '../../../base/errors/user-error.js';
import { nodeNamesOf } from '../../../cluster/api/backend.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import type { KnownNames } from './next-word.js';

/** `usual` gives the cluster of a line that names none. Both functions may throw. */
export function knownNames(clusters: () => Clusters, usual: () => string): KnownNames {
  return {
    nodes: (named) => attempt(() => nodeNamesOf(clusters().find(named ?? usual()))) ?? [],
    kind: (named) => attempt(() => clusters().find(named ?? usual())) ?? null,
    clusters: () => attempt(() => clusters().names()) ?? [],
  };
}
