/** Flags and arguments that are parsed with the command line, so errors can name the flag or variable with the wrong value. */

import { custom as customArgument, string as textArgument } from '@oclif/core/args';
import type { Command } from '@oclif/core/command';
import { custom } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted, withSource } from '../../../base/errors/wrong-value.js';
import { expandHome, parsePath } from '../../../base/input/user-file.js';
import { parseDuration, parseWhole } from '../../../base/text/duration.js';
import { looksLikeNode } from '../../../contracts/zones/zones.js';
import { flagSource, type SourceFlag } from './flag-source.js';

/** Throws usage errors. They need not name the flag. */
type Read<Value> = (text: string) => Value | Promise<Value>;

/** A `parse` function for oclif's `custom`: converts the text with `read`. */
export function reading<Value>(read: Read<Value>) {
  return async (text: string, { argv }: Pick<Command, 'argv'>, flag: SourceFlag): Promise<Value> => {
    try {
      return await read(text);
    } catch (error) {
      throw withSource(flagSource(flag, argv), error);
    }
  };
}

/** In milliseconds, up to years: wait for it with `longSleep`. */
export const durationFlag = custom<number>({ parse: reading(parseDuration) });

/** The same flags, but those with a list of options accept them in any case, which oclif's own check does not. */
export function withLenientOptions<Flags extends FlagInput>(flags: Flags): Flags {
  const entries = Object.entries(flags).map(([name, flag]) => {
    if (flag.type !== 'option' || flag.options === undefined) return [name, flag];
    const { options, ...rest } = flag;
    return [name, { ...rest, parse: reading((text) => parseChoice(text, options, 'USAGE')) }];
  });
  return Object.fromEntries(entries);
}

/** Everything after `--`. */
export const commandArgument = textArgument({
  required: true,
  multiple: true,
  ignoreStdin: true,
  description: 'Command with its arguments.',
});

/** An argument that may be a file name. */
export const fileArgument = customArgument<string>({ parse: async (text) => expandHome(text) });

/** A file name. */
export const fileFlag = custom<string>({ parse: reading(parsePath) });

/** The name of a node. Checks only the syntax; the cluster checks whether the node exists. `hint`: for the error. */
export function nodeFlag(hint: string) {
  return custom<string>({
    parse: reading((text) => {
      if (looksLikeNode(text.trim())) return text.trim();
      throw usageError('UNKNOWN_NODE', `${quoted(text)} is not a node name.`, hint);
    }),
  });
}

/** A whole number within bounds. `read`: for a number that may have a unit. */
export function wholeFlag(least: number, most = Number.MAX_SAFE_INTEGER, read?: (text: string) => number) {
  return custom<number>({ parse: reading((text) => parseWhole(text, least, most, read)) });
}
