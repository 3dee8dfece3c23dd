/** What a command means for the order of a client's calls. */
import { blockingMsOf } from '../../base/resp/blocking-time.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { keysIn } from '../../base/resp/catalog/command-keys.js';
import type { BinaryString, Words } from '../../base/resp/reply.js';
import { type Sharding, shardOfKey } from '../../contracts/shards/slots.js';
import { leavesState, nameOf } from '../api/connection-commands.js';
import { Call, type CallKind, type Scopes } from './call-order.js';

/** Which writes of one connection a node keeps in order: all, those of a shard, or those of a key. */
type Ordering = 'one log' | Sharding | 'by key';

/** What a call depends on: one shard, none of them, or possibly all. A Pub/Sub message needs none, but may announce any earlier write. */
export type Target = number | 'none' | 'message' | 'all';

/** The node answers these by itself. */
const WITHOUT_SHARD = ['ECHO', 'INFO', 'PING', 'TIME'];
const MESSAGES = ['PUBLISH', 'SPUBLISH'];

export function targetOf(command: Words, sharding: Sharding | null | undefined): Target {
  if (!sharding || leavesState(command)) return 'all';
  if (WITHOUT_SHARD.includes(nameOf(command))) return 'none';
  if (MESSAGES.includes(nameOf(command))) return 'message';
  const key = firstKeyOf(command);
  return key === undefined ? 'all' : shardOfKey(key, sharding.shards);
}

export function callOf(command: Words, ordering: () => Ordering): Call {
  return new Call(kindOf(command), () => scopesOf(command, ordering()));
}

/** The other keys of a valid command are in the same slot. */
export function firstKeyOf(command: Words): BinaryString | undefined {
  return keysIn(command)[0];
}

function kindOf(command: Words): CallKind {
  const kind = describedCommand(command[0] ?? '')?.kind;
  if (kind === 'read' || kind === 'write') return blockingMsOf(command) === 0 ? kind : 'other';
  // An earlier call must not be repeated under other settings than its own, such as another database.
  return leavesState(command) ? 'alone' : 'other';
}

function scopesOf(command: Words, ordering: Ordering): Scopes {
  const keys = keysIn(command);
  if (ordering === 'one log' || keys.length === 0) return null;
  return ordering === 'by key' ? keys : keys.map((key) => shardOfKey(key, ordering.shards));
}
