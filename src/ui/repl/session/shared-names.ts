/**
 * Some words, such as `scan`, `config` and `watch`, begin a command of conclave and one of Redis. A line that only Redis accepts
 * goes to Redis. A line that both accept is for conclave, and gets a remark if the two would do different things.
 */
import { closest } from '../../../base/errors/did-you-mean.js';
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { SETTING_NAMES } from '../../../cluster/api/settings.js';
import type { CommandEntry } from '../../cli/command-entry.js';
import { typedVerb } from '../../cli/completion/typed-verb.js';
import { fitsRedis } from '../../cli/familiar-command.js';
import type { Verbs } from './verbs.js';

export const RESET_REMARK = 'This resets only the connection. To delete all keys, type: conclave reset';
/** Redis's commands of these names do what conclave's do. */
const ALIKE = ['get', 'del', 'incr'];

/** Whether a word after `conclave` keeps the line from Redis. Lines such as `conclave SET a 1` have only one meaning, and still go there. */
export function isOwnWord(word: string, verbs: Verbs): boolean {
  const name = word.toLowerCase();
  if (ALIKE.includes(name)) return false;
  return verbs.firstWords.includes(name) || verbs.isStandalone(name);
}

/** `line` begins with the name. In a script, `watch KEY` begins an optimistic transaction and `monitor` is Redis's. */
export function meansRedis(entry: CommandEntry, line: readonly string[], isScript: boolean): boolean {
  const words = line.slice(entry.name.split(' ').length);
  const [first = ''] = words;
  const { argumentCount, flagsEnded, usedFlags } = typedVerb(entry, words);
  if (flagsEnded || usedFlags.size > 0) return false;
  // Redis would take a wrong flag for a key, so `del a --prefix` would delete a.
  const hasFlag = words.some((word) => word.startsWith('--'));
  if (entry.name === 'watch') return isScript || (words.length > 1 && !hasFlag);
  if (entry.name === 'reset') return words.length === 0;
  if (entry.name === 'monitor') return isScript && words.length === 0;
  if (['events', 'lock', 'trace'].includes(entry.name))
    return Object.hasOwn(describedCommand(entry.name)?.subcommands ?? {}, first.toUpperCase());
  if (hasFlag || words.length === 0 || !fitsRedis(line)) return false;
  if (line[0] === 'config' && (/[*?[]/.test(first) || closest(first, SETTING_NAMES) === null)) return true;
  // The only word is a key that begins with a dash.
  if (argumentCount === 0) return words.length === 1;
  return argumentCount > entry.arguments.length && !entry.arguments.some(({ isMultiple }) => isMultiple);
}

/** Null unless Redis would do something else with the line. `scan` makes its own remark, which a shell needs too. */
export function otherMeaning({ name }: CommandEntry, argv: readonly string[]): string | null {
  if (name === 'watch' && argv.length === 1)
    return 'Ctrl-C ends this watch. Before a transaction, type WATCH in capitals.';
  if (!fitsRedis([...name.split(' '), ...argv])) return null;
  if (name.startsWith('config ') && argv[0]?.toLowerCase() === 'timeout')
    return `This is a setting of conclave. For that of Redis, type ${name.toUpperCase()} in capitals.`;
  return name === 'backup'
    ? `"${argv[0]}" is taken as a file. For the command of a node, type BACKUP in capitals.`
    : null;
}
