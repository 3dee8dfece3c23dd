/** The flags that choose keys: by a pattern, by a prefix, and by their database. */
import { custom } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { toBinary } from '../../../base/text/binary-text.js';
import type { KeyChoice } from '../../../cluster/api/keys.js';
import { patternBytes, prefixPattern } from '../../../contracts/faults/command-rule.js';
import { parseKeyPattern } from '../../../contracts/faults/kinds/command.js';
import { reading } from '../flags/value-flags.js';
import { databaseFlag } from './key-flags.js';

export interface ChoiceFlags {
  readonly match?: string | undefined;
  readonly prefix?: string | undefined;
}

/** `action` begins the descriptions, as in `List only keys`. A command that changes the keys passes `parseKeyPrefix`. */
export function choiceFlags(
  action: string,
  readPrefix = (text: string): string => text,
): Record<keyof ChoiceFlags, OptionFlag<string | undefined>> {
  return {
    match: custom<string>({ parse: reading(parseKeyPattern) })({
      description: `${action} that match this pattern: * is any text, ? one byte, [a-c] one of these.`,
      helpValue: 'GLOB',
    }),
    prefix: custom<string>({ parse: reading(readPrefix) })({
      description: `${action} that start with this text.`,
      helpValue: 'TEXT',
      exclusive: ['match'],
    }),
  };
}

/** For commands that cover all databases unless one is named. */
export const onlyDatabaseFlag = {
  db: { ...databaseFlag.db, description: 'Look only at this database (default: all).' },
};

/** All keys if neither flag is given. */
export function choiceOf({ match, prefix = '' }: ChoiceFlags): KeyChoice {
  return match === undefined ? { prefix: toBinary(prefix) } : { pattern: patternBytes(match) };
}

/** The choice as a value for `--match`; undefined if neither flag is given. */
export function matchOf({ match, prefix }: ChoiceFlags): string | undefined {
  return prefix === undefined ? match : prefixPattern(prefix);
}
