/**
 * The fingerprints of the keys that a move may overwrite or delete in its target: those that it wrote, and those that `--wipe` gave
 * up. The file is not synced, since a missing entry can only make a move refuse.
 */

import { appendFileSync, createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, parse } from 'node:path';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { refuseNewer } from '../../../contracts/versions/newer-format.js';
import type { Fingerprint } from './fingerprint.js';

const ENTRY_BYTES = 8;

/** The version of a journal is the extension of its file. Throws NewerFormatError. */
export function refuseNewerJournal(file: string): void {
  const { dir, name } = parse(file);
  // A target that is Redis has no folder before its first move.
  if (!existsSync(dir)) return;
  for (const other of withFileErrors(dir, () => readdirSync(dir)).map(parse)) {
    if (other.name === name) refuseNewer('moveJournal', join(dir, other.base), Number(other.ext.slice(1)));
  }
}

export function addToJournal(file: string, keys: readonly Fingerprint[]): void {
  if (keys.length === 0) return;
  withFileErrors(file, () => {
    makeFolder(dirname(file));
    // Fills up an entry that a killed command left incomplete.
    let at = -(statSync(file, { throwIfNoEntry: false })?.size ?? 0) & (ENTRY_BYTES - 1);
    const entries = Buffer.alloc(at + keys.length * ENTRY_BYTES);
    for (const { high, low } of keys) at = entries.writeUInt32LE(high, entries.writeUInt32LE(low, at));
    appendFileSync(file, entries, { mode: 0o600 });
  });
}

export async function readJournal(file: string, use: (fingerprint: Fingerprint) => void): Promise<void> {
  if (!existsSync(file)) return;
  for await (const entries of createReadStream(file) as AsyncIterable<Buffer>) {
    for (let at = 0; at + ENTRY_BYTES <= entries.length; at += ENTRY_BYTES) {
      use({ low: entries.readUInt32LE(at), high: entries.readUInt32LE(at + 4) });
    }
  }
}
