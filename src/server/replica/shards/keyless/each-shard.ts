/** Asks several shards the same thing. */
import type { Reply } from '../../../../base/resp/reply.js';
import type { Answer, Shard } from '../../engine.js';

/** Asks all at once. `done` gets their replies in the order of `shards`. */
export function askEach(
  shards: readonly Shard[],
  ask: (shard: Shard, answer: Answer) => void,
  done: (replies: readonly Reply[]) => void,
): void {
  const replies: Reply[] = [];
  let left = shards.length;
  if (left === 0) done(replies);
  for (const [at, shard] of shards.entries()) {
    ask(shard, (reply) => {
      replies[at] = reply;
      left -= 1;
      if (left === 0) done(replies);
    });
  }
}
