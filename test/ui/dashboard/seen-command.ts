/** A command as a node reports it. */
import type { SeenCommand } from '../../../src/contracts/trace/seen-commands.js';
import { NOON_MS } from './cluster.js';

/** The second word is the key, unless `more` names others. */
export function seen(line: string, more: Partial<SeenCommand> = {}): SeenCommand {
  const words = line.split(' ');
  return {
    type: 'command',
    node: 'n1',
    timeMs: NOON_MS,
    client: { id: 1, address: '127.0.0.1:50001', name: '' },
    database: 0,
    words,
    keys: words.slice(1, 2),
    reply: 'OK',
    isError: false,
    waitedMs: 1,
    blockedMs: 0,
    ...more,
  };
}
