/** Writes small files atomically, for files that others may read at any time. */
import { chownSync, lstatSync, renameSync, writeFileSync } from 'node:fs';
import { remove } from './remove.js';

/** A reader sees either the old or the new content, even after a crash. Without `flush`, a power failure may leave neither. */
export function writeWhole(file: string, content: string, mode = 0o600, { flush } = { flush: true }): void {
  const draft = `${file}.${process.pid}`;
  try {
    writeFileSync(draft, content, { mode, flush });
    keepOwner(file, draft);
    renameSync(draft, file);
  } finally {
    remove(draft);
  }
}

/** A file that root replaces stays readable for its owner. */
function keepOwner(file: string, draft: string): void {
  const owner = process.getuid?.() === 0 ? lstatSync(file, { throwIfNoEntry: false }) : undefined;
  if (owner !== undefined) chownSync(draft, owner.uid, owner.gid);
}

export function writeJson(file: string, value: unknown): void {
  writeWhole(file, `${JSON.stringify(value, null, 2)}\n`);
}
