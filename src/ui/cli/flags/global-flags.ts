/** The flags that every command has. They may also stand before the command. */
import { boolean, custom } from '@oclif/core/flags';
import { checkClusterName } from '../../../cluster/api/clusters.js';
import { durationFlag, reading } from './value-flags.js';

const clusterFlag = custom<string>({
  parse: reading((text) => {
    checkClusterName(text);
    return text;
  }),
});

export const GLOBAL_FLAGS = {
  json: boolean({ description: 'Print JSON.', helpGroup: 'GLOBAL' }),
  cluster: clusterFlag({
    char: 'c',
    env: 'CONCLAVE_CLUSTER',
    description: 'Cluster to use (default: that of the project, or "default").',
    helpGroup: 'GLOBAL',
    helpValue: 'NAME',
  }),
  timeout: durationFlag({
    env: 'CONCLAVE_TIMEOUT',
    description: 'How long to wait for the cluster, such as 500ms or 2m (default: 10s).',
    helpGroup: 'GLOBAL',
    helpValue: 'TIME',
  }),
};

export interface SplitLine {
  /** Each global flag with its value, as typed. */
  readonly flags: readonly (readonly string[])[];
  readonly others: readonly string[];
}

const WITH_VALUE = ['-c', '--cluster', '--timeout'];
const ONE_WORD = /^(?:--json$|--(?:cluster|timeout|json)=|-c.)/s;

/** The number of words of the global flag at this position; 0 if there is none. */
function flagLength(words: readonly string[], at: number): number {
  const [word = '', value = '--'] = [words[at], words[at + 1]];
  if (WITH_VALUE.includes(word)) return value.startsWith('--') ? 1 : 2;
  return ONE_WORD.test(word) ? 1 : 0;
}

/** Takes the global flags out of the words before the first for which `isEnd` holds. Nothing after `--` is a flag. */
export function splitGlobalFlags(
  words: readonly string[],
  isEnd: (word: string) => boolean = () => false,
): SplitLine {
  const flags: string[][] = [];
  const others: string[] = [];
  let at = 0;
  while (at < words.length) {
    const [word = '', length] = [words[at], flagLength(words, at)];
    if (length > 0) flags.push(words.slice(at, at + length));
    else if (word === '--' || isEnd(word)) break;
    else others.push(word);
    at += Math.max(1, length);
  }
  return { flags, others: others.concat(words.slice(at)) };
}

/** Turns `-c x node kill n1` and `node -c x kill n1` into `node kill n1 -c x`. Help needs no flags, so it gets none. */
export function commandFirst(words: readonly string[]): readonly string[] {
  if (flagLength(words, 0) === 0 && flagLength(words, 1) === 0) return words;
  const isFlag = (word: string): boolean => word.startsWith('-');
  const { flags, others } = splitGlobalFlags(words, isFlag);
  // This must fail: in `-c $UNSET status`, the flag has taken the command as its value.
  if (others.length === 0) return words;
  if (others[0] === 'help') return others;
  const end = others.findIndex(isFlag);
  // Another flag comes first, such as --version, so there is no command to move.
  if (end === 0)
    return others[0] === '--' ? words : [...others.slice(0, 1), ...flags.flat(), ...others.slice(1)];
  const at = end < 0 ? others.length : end;
  return [...others.slice(0, at), ...flags.flat(), ...others.slice(at)];
}
