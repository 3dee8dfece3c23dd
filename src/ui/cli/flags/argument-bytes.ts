/** Rejects arguments that are not UTF-8: Node.js replaces their bytes by U+FFFD, which would be stored instead. */
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { attempt, usageError } from '../../../base/errors/user-error.js';

const REPLACEMENT = '\uFFFD';

/** Throws a usage error if an argument is not UTF-8. Without /proc, it assumes that U+FFFD was typed. */
export function checkArgumentBytes(argv: readonly string[]): void {
  if (!argv.some((word) => word.includes(REPLACEMENT)) || isUtf8(bytesOfArguments())) return;
  throw usageError(
    'NOT_TEXT',
    'An argument is not UTF-8. Nothing was done.',
    'Pass a binary value on standard input: conclave put KEY - < FILE\nFor a binary key, use a Redis command with escapes: conclave repl -e \'GET "\\xff"\'',
  );
}

function bytesOfArguments(): Buffer {
  return attempt(() => readFileSync('/proc/self/cmdline')) ?? Buffer.alloc(0);
}
