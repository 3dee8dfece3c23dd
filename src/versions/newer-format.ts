/** Recognizes data that a newer version of conclave wrote. Such data is not damaged, and nothing may repair or replace it. */
import { FORMATS, type FormatName } from './formats.js';

export class NewerFormatError extends Error {
  readonly code: string;
  readonly hint: string = 'Upgrade conclave to use it. It was left unchanged.';

  constructor(format: FormatName, file: string, found: number) {
    const { code, title, version } = FORMATS[format];
    super(
      `${file} was written by a newer version of conclave (${title} format ${found}; this version reads up to ${version}).`,
    );
    this.name = 'NewerFormatError';
    this.code = code;
  }
}

/** Throws NewerFormatError if `found` is a later version. Call it before judging the rest of the data. */
export function refuseNewer(format: FormatName, file: string, found: number): void {
  if (found > FORMATS[format].version) throw new NewerFormatError(format, file, found);
}

/** The `version` of a parsed JSON file. A file without one has version 1. */
export function versionOfJson(parsed: unknown): number {
  const { version }: { readonly version?: unknown } = Object(parsed);
  return typeof version === 'number' ? version : 1;
}
