/** Refuses files of a newer version of conclave, with an error for the user. */

import { type ErrorKind, UserError } from '../../base/errors/user-error.js';
import type { FormatName } from './formats.js';
import { NewerFormatError, refuseNewer, versionOfJson } from './newer-format.js';

/** For a JSON file. Call it before checking the fields, which a newer version may have changed. */
export function checkFormat(format: FormatName, file: string, parsed: unknown, kind?: ErrorKind): void {
  withFormatErrors(() => refuseNewer(format, file, versionOfJson(parsed)), kind);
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
