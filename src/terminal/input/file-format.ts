/** Refuses files of a newer version of conclave, with an error for the user. */

import { readFileSync } from 'node:fs';
import type { FormatName } from '../../versions/formats.js';
import { NewerFormatError, refuseNewer, versionOfJson } from '../../versions/newer-format.js';
import { type ErrorKind, UserError } from '../user-error.js';

/** For a JSON file. Call it before checking the fields, which a newer version may have changed. */
export function checkFormat(format: FormatName, file: string, parsed: unknown, kind?: ErrorKind): void {
  withFormatErrors(() => refuseNewer(format, file, versionOfJson(parsed)), kind);
}

/** For a JSON file that is about to be replaced. One that is missing or damaged passes. */
export function refuseNewerFile(format: FormatName, file: string): void {
  try {
    checkFormat(format, file, JSON.parse(readFileSync(file, 'utf8')));
  } catch (error) {
    if (error instanceof UserError) throw error;
  }
}

/** Turns a `NewerFormatError` into a `UserError`. */
export function withFormatErrors<T>(read: () => T, kind?: ErrorKind): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof NewerFormatError
      ? new UserError(error.code, error.message, error.hint, kind)
      : error;
  }
}
