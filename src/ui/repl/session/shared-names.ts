/** `watch` and `lock` are commands of conclave and of Redis that do different things. The words after them decide. */
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import type { CommandEntry } from '../../cli/command-table.js';
import { typedVerb } from '../prompt/typed-verb.js';

/** `words` follow the name. In a script, `watch KEY` begins an optimistic transaction, as it did in earlier releases. */
export function meansRedis(entry: CommandEntry, words: readonly string[], isScript: boolean): boolean {
  if (entry.name !== 'watch' && entry.name !== 'lock') return false;
  const { flagsEnded, usedFlags } = typedVerb(entry, words);
  if (flagsEnded || usedFlags.size > 0) return false;
  if (entry.name === 'watch')
    return isScript || (words.length > 1 && !words.some((word) => word.startsWith('--')));
  return Object.hasOwn(describedCommand('LOCK')?.subcommands ?? {}, words[0]?.toUpperCase() ?? '');
}
