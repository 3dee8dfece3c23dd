/** Reads a ring from a file, written by `ring show --json` or by hand. */
import { Ring } from '../../ring/index.js';
import { checkFormat } from '../../terminal/input/file-format.js';
import { readUserFile } from '../../terminal/input/user-file.js';
import { usageError } from '../../terminal/user-error.js';
import { withRingErrors } from './ring-errors.js';

/** Options that the file omits are taken from `like`. Throws a `UserError`. */
export function readRing(file: string, like: Ring): Ring {
  const parsed = parse(file, readUserFile(file, 'FILE_NOT_READABLE'));
  checkFormat('ring', file, parsed, 'usage');
  const isObject = typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed);
  // Each hash has its own default number of virtual nodes.
  const { hash, virtualNodes } = like;
  const defaults = isObject && 'hash' in parsed ? {} : { hash, virtualNodes };
  return withRingErrors(() => Ring.fromJSON(isObject ? { ...defaults, ...parsed } : parsed));
}

function parse(file: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw usageError(
      'MALFORMED_RING',
      `${file} is not JSON.`,
      'Create a valid file with: conclave ring show --json > FILE',
    );
  }
}
