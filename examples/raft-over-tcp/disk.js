/**
 * Keeps all that a node must remember in one file, which is replaced as a whole, so a crash leaves the old state or the new one.
 * With more data, append to a log and give the snapshot a file of its own.
 */
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { decodeEntries, encodeEntries } from 'conclave/raft';

export function load(file) {
  if (!existsSync(file)) return { entries: [], snapshot: null, snapshotText: '{}' };
  const saved = JSON.parse(readFileSync(file, 'utf8'));
  return { ...saved, entries: decodeEntries(Buffer.from(saved.entries, 'base64')) };
}

export function save(file, state) {
  const entries = Buffer.from(encodeEntries(state.entries)).toString('base64');
  writeFileSync(`${file}.new`, JSON.stringify({ ...state, entries }));
  sync(`${file}.new`);
  renameSync(`${file}.new`, file);
  // The new name survives a power failure only once its folder is synced.
  sync(dirname(file));
}

function sync(path) {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}
