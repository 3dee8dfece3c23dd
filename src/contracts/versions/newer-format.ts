/** Recognizes data that a newer version of conclave wrote. Such data is not damaged, and nothing may repair or replace it. */
import { FORMATS, type FormatName } from './formats.js';

export class NewerFormatError extends Error {
  readonly code: string;
  readonly hint: string = 'Upgrade conclave to use it. It was left unchanged.';

  /** `found`: the version of the data, or what in it is unknown. */
  constructor(format: FormatName, file: string, found: number | string) {
    const { code, title, version } = FORMATS[format];
    const detail =
      typeof found === 'string' ? found : `${title} format ${found}; this version reads up to ${version}`;
    super(`${file} was written by a newer version of conclave (${detail}).`);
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
