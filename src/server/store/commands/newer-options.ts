/** The options that commands have gained in a later cluster version than their own. */
import { COMMON_COMMANDS_VERSION, NEWER_REDIS_VERSION } from '../../../base/resp/catalog/description.js';
import type { Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { newerComparisonIn } from './conditions.js';
import { scanOptionsIn } from './scan.js';

interface NewerOption {
  readonly clusterVersion: number;
  /** Its name if the command has it, or else null. */
  find(words: Words): string | null;
}

const DATABASE_REWIND_VERSION = 13;
const WITHSCORE = ofNewerRedis('WITHSCORE', (words) => words.length > 3);

/** By command. */
export const NEWER_OPTIONS: ReadonlyMap<string, NewerOption> = new Map([
  ['SET', { clusterVersion: COMMON_COMMANDS_VERSION, find: newerComparisonIn }],
  [
    'HSCAN',
    ofNewerRedis('NOVALUES', (words) => scanOptionsIn(words.slice(3)).some(([name]) => name === 'NOVALUES')),
  ],
  [
    'STAGE',
    {
      clusterVersion: DATABASE_REWIND_VERSION,
      find: (words) => (upperCase(words[1] ?? '') === 'BEGINDB' ? 'BEGINDB' : null),
    },
  ],
  ['XREAD', ofNewerRedis('the ID +', readsNewestEntry)],
  ['ZRANK', WITHSCORE],
  ['ZREVRANK', WITHSCORE],
]);

function ofNewerRedis(name: string, isIn: (words: Words) => boolean): NewerOption {
  return { clusterVersion: NEWER_REDIS_VERSION, find: (words) => (isIn(words) ? name : null) };
}

function readsNewestEntry(words: Words): boolean {
  const firstKey = words.findIndex((word) => upperCase(word) === 'STREAMS') + 1;
  return words.includes('+', (firstKey + words.length) / 2);
}
