/** Chooses how the keys of a cluster are copied. `keys` is a connection that nothing else uses. */

import type { Backend } from '../../api/backend.js';
import type { Keys } from '../../api/keys.js';
import { AcceptorCopies } from './acceptor-copies.js';
import { type KeyCopies, wholeCopies } from './copied-keys.js';
import type { CopyOptions } from './held-nodes.js';
import { ShardCopies } from './shard-copies.js';

/** Every value has been committed. Under Paxos, each is of a moment of its own. */
export function copiesOf(backend: Backend, keys: Keys, options: CopyOptions): KeyCopies {
  const { sharding } = backend;
  return sharding
    ? new ShardCopies(backend, keys, { ...options, shards: sharding.shards })
    : wholeCopies(keys);
}

/** All keys are of one moment. Under Paxos, a write whose outcome is unknown may count as done. */
export function momentCopiesOf(backend: Backend, keys: Keys, options: CopyOptions): KeyCopies {
  const copies = copiesOf(backend, keys, options);
  return backend.engine === 'paxos' ? new AcceptorCopies(backend, copies, options) : copies;
}
