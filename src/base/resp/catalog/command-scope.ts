/** How much of the data a command needs at once, which decides the engines that can run it. */
import { keysOf } from './command-keys.js';
import type { CommandDescription } from './description.js';
import { fixedRange, hasMovableKeys } from './key-specification.js';

/**
 * - `one key`: it never needs more than one.
 * - `any keys`: it takes one key or several.
 * - `shared log`: it always needs several keys, or one order of all changes.
 * - `own log`: it needs that, and etcd cannot run it either.
 */
export type CommandScope = 'one key' | 'any keys' | 'shared log' | 'own log';

/** Their keys and flags do not show that they need more than one key. */
const BEYOND_ONE_KEY = ['CHANGES', 'FLUSHALL', 'FLUSHDB', 'MOVE', 'SENTINEL'];

/** As few arguments as the command accepts. Each is 1, which is also a valid number of keys. */
export function shortestCall({ arity, name }: CommandDescription): readonly string[] {
  if (name === 'BLMPOP') return [name, '1', '1', '1', 'LEFT'];
  if (name === 'BZMPOP') return [name, '1', '1', '1', 'MIN'];
  if (name === 'XREAD') return [name, 'STREAMS', '1', '1'];
  if (name === 'XREADGROUP') return [name, 'GROUP', '1', '1', 'STREAMS', '1', '1'];
  return [name, ...Array.from({ length: Math.abs(arity) - 1 }, () => '1')];
}

export function scopeOf(command: CommandDescription): CommandScope {
  const { flags, group, keys = [], name } = command;
  if (name === 'SWAPDB') return 'own log';
  const alwaysBlocks = flags.includes('blocking') && !['generic', 'server', 'stream'].includes(group);
  const needsLog =
    alwaysBlocks || ['pubsub', 'transactions'].includes(group) || BEYOND_ONE_KEY.includes(name);
  if (needsLog || keysOf(command, shortestCall(command)).length > 1) return 'shared log';
  return hasMovableKeys(keys) || (fixedRange(keys)?.last ?? 0) < 0 ? 'any keys' : 'one key';
}
