/** Writes a file of the registry, with its folder. Throws a `UserError` if the home folder cannot be written. */

import { dirname } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import type { SaveOptions } from '../machine.js';
import type { Home } from './home.js';

export function writeWhole(
  { folder, machine }: Home,
  file: string,
  text: string,
  options?: SaveOptions,
): void {
  withFileErrors(folder, () => {
    machine.makeFolder(dirname(file));
    machine.save(file, text, options);
  });
}

export function writeJson(home: Home, file: string, value: unknown): void {
  writeWhole(home, file, `${JSON.stringify(value, null, 2)}\n`);
}
