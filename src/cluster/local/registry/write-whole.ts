/** Writes the files of the registry. They keep their owner, and are private and synced unless the caller says otherwise. */
import { replaceFile } from '../../../base/system/replace-file.js';

export function writeWhole(file: string, content: string, mode = 0o600, { flush } = { flush: true }): void {
  replaceFile(file, content, { mode, flush, keepsOwner: true });
}

export function writeJson(file: string, value: unknown): void {
  writeWhole(file, `${JSON.stringify(value, null, 2)}\n`);
}
