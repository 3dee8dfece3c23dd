/** What the prompt asks before FLUSHALL and FLUSHDB. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { formatCount } from '../../../base/text/count.js';
import { formatReply } from '../../../base/text/reply-text.js';
import { nameOf } from '../../../cluster/api/connection-commands.js';
import type { Keys } from '../../../cluster/api/keys.js';
import { type Access, withKeys } from '../../cli/cluster-access.js';

/** Null for any other command. */
export async function flushQuestion(access: Access, words: readonly BinaryString[]): Promise<string | null> {
  const isAll = nameOf(words) === 'FLUSHALL';
  if (!isAll && nameOf(words) !== 'FLUSHDB') return null;
  const keys = await withKeys(access, (cluster) => countKeys(cluster, isAll)).then(
    (count) => formatCount(count, 'key'),
    () => 'an unknown number of keys',
  );
  const place = isAll ? 'all databases' : `database ${access.context.database}`;
  return `Delete ${keys} in ${place} of the cluster "${access.backend.name}"?`;
}

async function countKeys(keys: Keys, isAll: boolean): Promise<number> {
  if (!isAll) return Number(await keys.send(['DBSIZE']));
  const databases = formatReply(await keys.send(['INFO', 'keyspace'])).matchAll(/db\d+:keys=(\d+)/g);
  return [...databases].reduce((sum, [, count]) => sum + Number(count), 0);
}
