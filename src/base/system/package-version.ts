/** The version of conclave. */
import { readFileSync } from 'node:fs';
import { builtFile } from './built-file.js';

/** Read from the package that contains this file, built or not. */
export function packageVersion(): string {
  try {
    const { name, version }: Record<string, unknown> = JSON.parse(
      readFileSync(builtFile('..', 'package.json'), 'utf8'),
    );
    return name === 'conclave' ? String(version) : 'unknown';
  } catch {
    return 'unknown';
  }
}
