/**
 * Looks up candidates for completion: names from the files of the cluster, keys from its nodes. Never
 * rejects.
 */

import { toBinary, toText } from '../../../base/text/binary-text.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { withKeys } from '../../cli/cluster-access.js';
import type { LineRunner } from '../session/line-runner.js';
import type { SettingValues } from '../session/settings.js';
import type { Lookups } from './complete.js';

/** More candidates would be useless. */
const KEYS_MAX = 100;
/** Typing waits for a lookup, so this is short. The first one also has to connect, perhaps on a busy machine. */
const LOOKUP_MS_MAX = 1000;

export function lookUpNames(
  clusters: Clusters,
  settings: SettingValues,
): Pick<Lookups, 'nodes' | 'clusters'> {
  return {
    nodes: () => orEmpty(() => (clusters.find(settings.cluster)?.nodes ?? []).map(({ id }) => id)),
    clusters: () => orEmpty(() => clusters.names()),
  };
}

/** Some keys that start with `prefix`, without those that are not text. */
export async function existingKeys(runner: LineRunner, prefix: string): Promise<readonly string[]> {
  const signal = AbortSignal.timeout(LOOKUP_MS_MAX);
  try {
    const access = { ...runner.accessFor(signal), timeoutMs: LOOKUP_MS_MAX, isProbe: true };
    const keys = await withKeys(access, (cluster) => cluster.scan(toBinary(prefix), KEYS_MAX, signal));
    return keys.flatMap((key) => toText(key) ?? []);
  } catch {
    return [];
  }
}

function orEmpty(look: () => readonly string[]): readonly string[] {
  try {
    return look();
  } catch {
    return [];
  }
}
