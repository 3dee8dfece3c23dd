/** Parses the arguments and flags of an unfinished command, for hints and completion. */
import type { CommandArgument, CommandEntry, CommandFlag } from '../command-entry.js';

export interface TypedVerb {
  readonly entry: CommandEntry;
  /** The flag whose value comes next. */
  readonly openFlag: CommandFlag | null;
  /** The number of arguments, without flags and their values. */
  readonly argumentCount: number;
  /** The last value of each flag, by its name; null if it has none. */
  readonly usedFlags: ReadonlyMap<string, string | null>;
  /** After "--", everything is an argument. */
  readonly flagsEnded: boolean;
}

type TypedFlag = readonly [flag: CommandFlag, value: string | null];

/** `words`: the complete words after the verb. */
export function typedVerb(entry: CommandEntry, words: readonly string[]): TypedVerb {
  const usedFlags = new Map<string, string | null>();
  let openFlag: CommandFlag | null = null;
  let argumentCount = 0;
  let flagsEnded = false;
  for (const word of words) {
    if (openFlag !== null) {
      usedFlags.set(openFlag.name, word);
      openFlag = null;
    } else if (flagsEnded || !/^-\D/.test(word)) argumentCount += 1;
    else if (word === '--') flagsEnded = true;
    else {
      const flags = flagsIn(entry, word);
      for (const [{ name }, value] of flags) usedFlags.set(name, value);
      openFlag = flags.find(([flag, value]) => flag.valueName !== null && value === null)?.[0] ?? null;
    }
  }
  return { entry, openFlag, argumentCount, usedFlags, flagsEnded };
}

/** The next argument; the last one again if it can be repeated. */
export function nextArgument({ entry, argumentCount }: TypedVerb): CommandArgument | undefined {
  const last = entry.arguments.at(-1);
  return entry.arguments[argumentCount] ?? (last?.isMultiple === true ? last : undefined);
}

/** One word can hold several short flags and a value, as in `-ycshop`. */
function flagsIn(entry: CommandEntry, word: string): readonly TypedFlag[] {
  const [, spelling = '', rest = ''] = /^(--[^=]+|-.)(.*)$/s.exec(word) ?? [];
  const flag = entry.flags.find(({ spellings }) => spellings.includes(spelling));
  if (flag === undefined) return [];
  if (flag.valueName === null) return [[flag, null], ...flagsIn(entry, `-${rest}`)];
  return [[flag, rest === '' ? null : rest.replace(/^=/, '')]];
}
