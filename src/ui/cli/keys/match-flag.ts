/** The flag that chooses keys by a pattern. */
import { custom } from '@oclif/core/flags';
import type { OptionFlag } from '@oclif/core/interfaces';
import { parseKeyPattern } from '../../../contracts/faults/kinds/command.js';
import { reading } from '../flags/value-flags.js';

/** `action` begins the description, as in `List only keys`. */
export function matchFlag(action: string): OptionFlag<string | undefined> {
  return custom<string>({ parse: reading(parseKeyPattern) })({
    description: `${action} that match this pattern: * is any text, ? one byte, [a-c] one of these.`,
    helpValue: 'GLOB',
  });
}
