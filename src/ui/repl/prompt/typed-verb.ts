/** Parses the arguments and flags of an unfinished command, for hints and completion. */
import type { CommandArgument, CommandEntry, CommandFlag } from '../../cli/command-table.js';

export interface TypedVerb {
  readonly entry: CommandEntry;
  /** The flag whose value comes next. */
  readonly openFlag: CommandFlag | null;
  /** The number of arguments, without flags and their values. */
  readonly argumentCount: number;
  readonly usedFlags: ReadonlySet<string>;
  /** After "--", everything is an argument. */
  readonly flagsEnded: boolean;
}

/** `words`: the complete words after the verb. */
export function typedVerb(entry: CommandEntry, words: readonly string[]): TypedVerb {
  const usedFlags = new Set<string>();
  let openFlag: CommandFlag | null = null;
  let argumentCount = 0;
  let flagsEnded = false;
  for (const word of words) {
    if (openFlag !== null) {
      openFlag = null;
      continue;
    }
    if (flagsEnded || !/^-\D/.test(word)) argumentCount += 1;
    else if (word === '--') flagsEnded = true;
    else {
      const flag = flagOf(entry, word);
      if (flag !== undefined) usedFlags.add(flag.name);
      if (flag !== undefined && flag.valueName !== null && /^(?:--[^=]+|-.)$/.test(word)) openFlag = flag;
    }
  }
  return { entry, openFlag, argumentCount, usedFlags, flagsEnded };
}

/** The next argument; the last one again if it can be repeated. */
export function nextArgument({ entry, argumentCount }: TypedVerb): CommandArgument | undefined {
  const last = entry.arguments.at(-1);
  return entry.arguments[argumentCount] ?? (last?.isMultiple === true ? last : undefined);
}

function flagOf(entry: CommandEntry, word: string): CommandFlag | undefined {
  const name = word.replace(/^-+/, '').replace(/=.*$/, '');
  return entry.flags.find((flag) => (word.startsWith('--') ? flag.name === name : flag.letter === name[0]));
}
