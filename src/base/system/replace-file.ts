/** Writes a draft and renames it, so that a reader sees either the old or the new content of a file, even after a crash. */
import { chownSync, lstatSync, renameSync, unlinkSync, writeFileSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

interface Replacement {
  readonly mode: number;
  /** Without it, a power failure may leave neither content. */
  readonly flush?: boolean;
  /** Ends the name of the draft. The default is the id of this process, so that several may write at once. */
  readonly suffix?: string;
  /** `wx` refuses a draft that exists already, such as a link that another user has put there. */
  readonly flag?: 'wx';
  /** A file that root replaces stays with its owner. */
  readonly keepsOwner?: boolean;
}

export function replaceFile(file: string, content: string | Uint8Array, options: Replacement): void {
  const { keepsOwner, suffix = process.pid, ...writing } = options;
  const draft = `${file}.${suffix}`;
  try {
    writeFileSync(draft, content, writing);
    const owner = keepsOwner && process.getuid?.() === 0 && lstatSync(file, { throwIfNoEntry: false });
    if (owner) chownSync(draft, owner.uid, owner.gid);
    renameSync(draft, file);
  } catch (error) {
    attempt(() => unlinkSync(draft));
    throw error;
  }
}
