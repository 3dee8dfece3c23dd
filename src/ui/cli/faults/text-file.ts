/** Reads a text file, or standard input. */
import { inputName } from '../../../base/input/lines.js';
import { readInput } from '../../../base/input/standard-input.js';
import { decodeText } from '../../../base/input/text-encoding.js';
import type { CommandContext } from '../command-context.js';

/** `path`: a file, or `-` for standard input. Throws a usage error if it cannot be read. */
export async function readTextFile(path: string, context: CommandContext): Promise<string> {
  return decodeText(await readInput(path, context, 'NO_SUCH_FILE'), inputName(path));
}
