/** What a command does with keys. The dashboard marks that in its views, and a tour learns from it that a step is done. */

import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { coversDatabases, keysOf } from '../../base/resp/catalog/command-keys.js';
import type { BinaryString, Words } from '../../base/resp/reply.js';
import { type ShardId, shardOfKey } from '../../contracts/shards/slots.js';
import type { CallWatcher } from './keys.js';

/** `key` is the first key of the command. A write such as FLUSHALL has none. A lookup finds a key's place on the ring. */
export type KeyUse =
  | { readonly kind: 'read' | 'lookup'; readonly key: BinaryString }
  | { readonly kind: 'write'; readonly key: BinaryString | null; readonly command: readonly BinaryString[] };

/** Null for a Redis command that neither writes nor reads a key. */
export function keyUseOf(command: readonly BinaryString[]): KeyUse | null {
  const description = describedCommand(command[0] ?? '');
  if (description === undefined || description.kind === 'node') return null;
  const [key = null] = keysOf(description, command);
  if (description.kind === 'write') return { kind: 'write', key, command };
  return key === null ? null : { kind: 'read', key };
}

/** Reports the commands that a client sends. */
export function watchKeyUses(onKeyUse: ((use: KeyUse) => void) | undefined): CallWatcher | null {
  if (onKeyUse === undefined) return null;
  return ({ command, isInquiry }) => {
    const use = isInquiry ? null : keyUseOf(command);
    if (use !== null) onKeyUse(use);
    return () => undefined;
  };
}

/** Whether one of the commands has to wait while the shard has no leader. `shards` is their number. */
export function needsShard(commands: readonly Words[], shard: ShardId, shards: number): boolean {
  return commands.some((command) => {
    const description = describedCommand(command[0] ?? '');
    if (description === undefined) return false;
    if (description.kind !== 'node' && coversDatabases(description)) return true;
    return keysOf(description, command).some((key) => shardOfKey(key, shards) === shard);
  });
}
