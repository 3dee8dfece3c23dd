/** See `Keys.watchChanges`. A prefix whose keys are in several shards needs a watch of each. */
import { usageError } from '../../../base/errors/user-error.js';
import { hasHashTag } from '../../../base/resp/key-slot.js';
import { shardIds } from '../../../contracts/shards/slots.js';
import type { ChangesRequest, KeyChange } from '../../api/changes.js';
import { GroupWatch, type WatchOptions } from './group-watch.js';
import { MergedWatch } from './merged-watch.js';

export async function* watchChanges(
  options: WatchOptions,
  request: ChangesRequest,
  closing: AbortSignal,
): AsyncGenerator<KeyChange, void> {
  const ending = new AbortController();
  const end = (): void => ending.abort();
  const signals = request.signal === undefined ? [closing] : [closing, request.signal];
  if (signals.some(({ aborted }) => aborted)) return;
  const watch = watchOf(options, request, ending.signal);
  for (const signal of signals) signal.addEventListener('abort', end);
  try {
    for (let batch = await watch.next(); batch !== null; batch = await watch.next()) {
      for (const change of batch) {
        if (ending.signal.aborted) return;
        yield change;
      }
    }
  } finally {
    end();
    for (const signal of signals) signal.removeEventListener('abort', end);
  }
}

function watchOf(
  options: WatchOptions,
  request: ChangesRequest,
  signal: AbortSignal,
): GroupWatch | MergedWatch {
  const spansShards = 'prefix' in request && !hasHashTag(request.prefix);
  const count = spansShards ? (options.sharding?.shards ?? 1) : 1;
  const from = revisionsOf(request.from, count);
  return count === 1
    ? new GroupWatch(options, { ...request, from: from[0] }, signal)
    : new MergedWatch(options, request, from, signal);
}

/** One for each shard. A single 0 or 1 is the beginning of all. */
function revisionsOf(from: ChangesRequest['from'], count: number): readonly (number | undefined)[] {
  if (typeof from !== 'object' && (count === 1 || (from ?? 0) <= 1)) return shardIds(count).map(() => from);
  if (typeof from === 'object' && from.length === count) return from;
  const given = typeof from === 'object' ? from.length : 1;
  throw count === 1
    ? usageError('USAGE', `This watch begins at one revision, not ${given}.`, 'Use the revision of a change.')
    : usageError(
        'USAGE',
        `The keys of this prefix are in ${count} shards, so the watch begins at ${count} revisions, not ${given}.`,
        'Use the position of a change, which has one for each shard.',
      );
}
