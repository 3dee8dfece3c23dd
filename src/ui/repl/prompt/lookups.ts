/**
 * Looks up candidates for completion: names from the files of the cluster, keys from its nodes. Never
 * rejects.
 */

import type { BinaryString } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { readElements } from '../../../cluster/api/collection-pages.js';
import type { Keys } from '../../../cluster/api/keys.js';
import { withKeys } from '../../cli/cluster-access.js';
import { knownNames } from '../../cli/completion/known-names.js';
import type { KnownNames } from '../../cli/completion/next-word.js';
import type { LineRunner } from '../session/line-runner.js';
import type { SettingValues } from '../session/settings.js';
import { NameSearch } from './name-search.js';

const FIELDS_AT_ONCE = 1000;

export function lookUpNames(clusters: Clusters, settings: SettingValues): KnownNames {
  return knownNames(
    () => clusters,
    () => settings.cluster,
  );
}

export function searchOn(runner: LineRunner): NameSearch {
  return new NameSearch(async (index, { hash, prefix }, signal) =>
    withKeys({ ...runner.accessFor(signal), isProbe: true }, (keys) =>
      index.fill(hash === null ? keys.scanPages({ prefix }) : fieldPages(keys, hash, prefix), signal),
    ),
  );
}

async function* fieldPages(
  keys: Keys,
  hash: BinaryString,
  prefix: BinaryString,
): AsyncIterable<readonly BinaryString[]> {
  if (replyText(await keys.send(['TYPE', hash])) !== 'hash') return;
  for (let next: BinaryString | null = '0'; next !== null;) {
    const page = await readElements((command) => keys.send(command), hash, 'hash', next, FIELDS_AT_ONCE);
    yield page.elements.map(([field = '']) => field).filter((field) => field.startsWith(prefix));
    next = page.next;
  }
}
