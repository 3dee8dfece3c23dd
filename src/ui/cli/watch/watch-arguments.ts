/** The arguments of `conclave watch`, which may have a key, a command, both or neither. */
import { custom } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { checkCommand } from '../../../base/process/run-program.js';
import { WATCH_PREFIX_BYTES_MAX } from '../../../base/resp/changes.js';
import { literalPrefixOf } from '../../../base/resp/glob.js';
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { parseWhole } from '../../../base/text/duration.js';
import type { WatchScope } from '../../../cluster/api/changes.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
import { reading } from '../flags/value-flags.js';
import type { ChoiceFlags } from '../keys/choice-flags.js';

const EXAMPLE = 'Example: conclave watch --prefix config/ -- ./reload.sh';

/** A revision, or one for each shard with commas between them. */
export const fromFlag = custom<number | readonly number[]>({
  parse: reading((text) => {
    const revisionIn = (part: string): number => parseWhole(part, 0, Number.MAX_SAFE_INTEGER);
    return text.includes(',') ? text.split(',').map(revisionIn) : revisionIn(text);
  }),
});

/** No command begins with a dash, so such a word after `--` is the key, and another `--` may follow. */
export function splitWords(words: readonly string[]): { own: string[]; command: string[] | null } {
  const first = words.indexOf('--');
  const at = first >= 0 && words[first + 1]?.startsWith('-') ? words.indexOf('--', first + 2) : first;
  return at < 0
    ? { own: [...words], command: null }
    : { own: words.slice(0, at), command: words.slice(at + 1) };
}

export function scopeOf(key: string | undefined, { match, prefix }: ChoiceFlags): WatchScope {
  if (key !== undefined && (match ?? prefix) !== undefined) {
    const flag = match === undefined ? '--prefix' : '--match';
    throw usageError('USAGE', `Name either one key or ${flag}. A command comes after "--".`, EXAMPLE);
  }
  if (match !== undefined) {
    const pattern = patternBytes(match);
    return { prefix: literalPrefixOf(pattern).slice(0, WATCH_PREFIX_BYTES_MAX), pattern };
  }
  if (key !== undefined) return { key: within(key, 'key', KEY_BYTES_MAX) };
  if (prefix !== undefined) return { prefix: within(prefix, 'prefix', WATCH_PREFIX_BYTES_MAX) };
  throw usageError(
    'USAGE',
    'Name a key, or use --prefix or --match.',
    'To watch all keys: conclave watch --prefix ""',
  );
}

export function checkProgram(command: readonly string[], ownsTerminal: boolean): void {
  if (command.length === 0) throw usageError('USAGE', 'There is no command after "--".', EXAMPLE);
  if (!ownsTerminal)
    throw usageError('USAGE', 'A watch cannot run a command here.', 'Run "conclave watch" in a shell.');
  checkCommand(command);
}

function within(text: string, name: string, bytesMax: number): BinaryString {
  const bytes = toBinary(text);
  if (bytes.length <= bytesMax) return bytes;
  throw usageError('USAGE', `The ${name} has ${bytes.length} bytes, more than the limit of ${bytesMax}.`);
}
