/** Recognizes JSON and CSV, which people take for data that can be loaded. */

import { type UserError, usageError } from '../../../base/errors/user-error.js';
import { redisSyntax } from '../../../base/resp/catalog/catalog.js';
import { missingCommand } from '../../../base/resp/catalog/missing-commands.js';
import type { BinaryString } from '../../../base/resp/reply.js';

/** Without these, the ASCII of a file in UTF-16 reads like that of any other. */
const MARKS_AND_ZEROS = /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)+|\0/g;
const JSON_START = /^(?:\{\s*(?:["}]|$)|\[\s*(?:["{[\]\d-]|true|false|null|$))/;
/** A first field that is quoted or has at most two words, and then a comma, a semicolon or a tab. */
const CSV_ROW = /^(?:"[^"]*"|[^\s"]*(?: [a-z]+)?) ?[,;\t]/i;

/** Null unless a file that begins with `start` looks like one of them. It is a guess, so ask only about a file that was refused. */
export function otherFormatError(name: string, start: BinaryString): UserError | null {
  const format = formatOf(start);
  if (format === null) return null;
  return usageError(
    'BAD_DATA',
    `${name} looks like ${format}, which conclave cannot load.`,
    [
      'It reads a backup of conclave, RESP, or Redis commands with one on each line:',
      '  HSET user:1 name "Ada Lovelace" born 1815',
      `Convert the file to such lines${format === 'JSON' ? ', for example with jq' : ''}.`,
    ].join('\n'),
  );
}

function formatOf(start: BinaryString): 'CSV' | 'JSON' | null {
  const lines = start
    .replaceAll(MARKS_AND_ZEROS, '')
    .split(/[\r\n]+/)
    .map((line) => line.replace(/^ +/, ''))
    .filter((line) => !/^\s*(?:#|$)/.test(line));
  // A stray first line does not turn a file of commands into another format.
  if (lines.slice(0, 2).some(isCommand)) return null;
  if (JSON_START.test(lines.join('').trim())) return 'JSON';
  const rows = lines.filter((line) => CSV_ROW.test(line));
  return rows.length > 0 && 2 * rows.length >= lines.length ? 'CSV' : null;
}

function isCommand(line: BinaryString): boolean {
  const words = line.trim().split(/\s+/);
  return redisSyntax(words[0] ?? '') !== undefined || missingCommand(words) !== null;
}
