/**
 * The replicated cache of scripts: a fixed number of keys in the internal database, each with a bounded share of the
 * scripts. So the cache is bounded without a central list, also where each key is replicated separately.
 *
 * A share maps names to texts, oldest first. Each text follows the letter of its origin. This is a stored format.
 */
import { type BinaryString, OK } from '../../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../../collections/collection.js';
import { Encoding } from '../../keyspace/key-record.js';
import { INTERNAL_DATABASE } from '../../keyspace/keyspace.js';
import type { Execution, Handler } from '../execution.js';

/** Followed by the name, the origin and the text. */
export const KEEP_SCRIPT = '#KEEPSCRIPT';
/** Followed by the name and, in a cluster with shards, the id of the shard. It answers the text, or null. */
export const FIND_SCRIPT = '#FINDSCRIPT';
/** Followed by the keys of the shares to delete. */
export const DROP_SCRIPTS = '#DROPSCRIPTS';

/** A client that sends EVAL has the text at hand, so its scripts are evicted first. */
export const Origin = { Evaluated: 'e', Loaded: 'l' } as const;
export type Origin = (typeof Origin)[keyof typeof Origin];

export const SCRIPT_BYTES_MAX = 512 * 1024;
const SHARE_BYTES_MAX = SCRIPT_BYTES_MAX;
const SHARE_SCRIPTS_MAX = 128;
const NAME = /^[0-9a-f]{40}$/;

export const SHARE_KEYS: readonly BinaryString[] = Array.from({ length: 32 }, (_, at) => `scripts/${at}`);

/** The key of the share that may hold a script. */
export function shareKeyOf(name: string): BinaryString {
  return SHARE_KEYS[Number.parseInt(name.slice(0, 2), 16) % SHARE_KEYS.length] ?? 'scripts/0';
}

export function hasScript(execution: Execution, name: string): boolean {
  return (shareOf(execution, name)?.indexOf(name) ?? -1) >= 0;
}

export function findScript(execution: Execution, name: string): BinaryString | null {
  const share = shareOf(execution, name);
  const rank = share?.indexOf(name) ?? -1;
  return share === null || rank < 0 ? null : share.valueAt(rank).slice(1);
}

/** Whether keeping a script would change nothing. */
export function isKept(execution: Execution, name: string, origin: string): boolean {
  const share = shareOf(execution, name);
  const rank = share?.indexOf(name) ?? -1;
  return (
    share !== null && rank >= 0 && (origin === Origin.Evaluated || share.valueAt(rank).startsWith(origin))
  );
}

export const keepScript: Handler = (execution, [, name = '', origin = '', text = '']) => {
  if (isKept(execution, name, origin)) return name;
  const share = shareOf(execution, name)?.fork() ?? new Collection();
  const rank = share.indexOf(name);
  if (rank >= 0) share.removeRange(rank, rank + 1);
  const isFull = (): boolean =>
    share.size >= SHARE_SCRIPTS_MAX || share.packedBytes + text.length > SHARE_BYTES_MAX;
  while (share.size > 0 && isFull()) evict(share);
  share.insertAt(share.size, name, origin + text);
  execution.put(shareKeyOf(name), share, null, Encoding.Hash, INTERNAL_DATABASE);
  return name;
};

export const dropScripts: Handler = (execution, commandArguments) => {
  for (const key of commandArguments.slice(1)) execution.remove(key, INTERNAL_DATABASE);
  return OK;
};

function shareOf(execution: Execution, name: string): ReadonlyCollection | null {
  if (!NAME.test(name)) return null;
  return execution.find(shareKeyOf(name), INTERNAL_DATABASE)?.read() ?? null;
}

function evict(share: Collection): void {
  let rank = 0;
  while (rank < share.size && !share.valueAt(rank).startsWith(Origin.Evaluated)) rank += 1;
  if (rank === share.size) rank = 0;
  share.removeRange(rank, rank + 1);
}
