/** One shard as the clients that are blocked on its keys see it, whether or not this node has a replica. */
import type { Reply } from '../../../base/resp/reply.js';
import type { Engine, Shard } from '../engine.js';
import { LingeringStream } from '../shards/streams/lingering-stream.js';
import { KEYS_REQUEST, type KeyItem } from '../shards/streams/sources.js';
import type { BlockingEngine, BlockingHost, KeyListener } from './rounds.js';

export function shardEngine(engine: Pick<Engine, 'write'>, shard: Shard, host: BlockingHost): BlockingEngine {
  let listener: KeyListener | null = null;
  const item = (keys: Reply): void => {
    if (keys === null) listener?.missed();
    else listener?.touched(keys as readonly KeyItem[]);
  };
  const stream = new LingeringStream(host, () =>
    shard.follow({ request: () => KEYS_REQUEST, opened: () => listener?.missed(), item }),
  );
  const subscribe = (subscriber: KeyListener): (() => void) => {
    const release = stream.use();
    listener = subscriber;
    return () => {
      listener = null;
      release();
    };
  };
  return {
    hasOwnLog: true,
    changes: { isLive: true, subscribe },
    write: (command, answer, isWanted) => engine.write(command, answer, isWanted),
    // The replica that answers may be behind the one that has reported the change.
    read: (command, consistency, answer) =>
      shard.read(command, shard.local === null ? 'linearizable' : consistency, answer),
  };
}
