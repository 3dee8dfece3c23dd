/** Refuses a JSON file of a newer version of conclave, with an error for the user. */
import { FORMATS, type FormatName } from '../../versions/formats.js';
import { NewerFormatError, versionOfJson } from '../../versions/newer-format.js';
import { type ErrorKind, UserError } from '../user-error.js';

/** Call it before checking the fields, which a newer version may have changed. */
export function checkFormat(
  format: FormatName,
  file: string,
  parsed: unknown,
  kind: ErrorKind = 'refused',
): void {
  const found = versionOfJson(parsed);
  if (found <= FORMATS[format].version) return;
  const { code, message, hint } = new NewerFormatError(format, file, found);
  throw new UserError(code, message, hint, kind);
}
