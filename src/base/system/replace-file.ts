/**
 * Writes a draft and renames it, so that a reader sees either the old or the new content of a file, even after a crash. The packages
 * `write-file-atomic` and `atomically` ignore a short write, so on a full disk they replace a file with a part of the new content.
 */
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  renameSync,
  type Stats,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { attempt, systemErrorCode } from '../errors/user-error.js';

const GROUP_RIGHTS = 0o070;
const CLOSED = -1;

interface Replacement {
  readonly mode: number;
  /** Without it, a power failure may leave neither content. */
  readonly flush?: boolean;
  /** Ends the name of the draft. The default is the id of this process, so that several may write at once. */
  readonly suffix?: string;
  /** The owner and group of the old file stay, as far as this user may give them. */
  readonly keepsOwner?: boolean;
  /** With `keepsOwner`: the permissions of the old file stay too. */
  readonly keepsMode?: boolean;
}

export function replaceFile(file: string, content: string | Uint8Array, options: Replacement): void {
  const draft = new Draft(file, options);
  try {
    writeFileSync(draft.descriptor, content);
    draft.finish();
  } finally {
    draft.discard();
  }
}

/** For content that is written piece by piece. Its methods throw the errors of the system. */
export class Draft {
  descriptor: number;
  private readonly path: string;
  private isFinished = false;

  constructor(
    private readonly file: string,
    private readonly options: Replacement,
  ) {
    this.path = `${file}.${options.suffix ?? process.pid}`;
    try {
      this.descriptor = openSync(this.path, 'wx', options.mode);
    } catch (error) {
      if (systemErrorCode(error) !== 'EEXIST') throw error;
      // A crash has left it, or it is a link of another user, through which nothing may be written.
      unlinkSync(this.path);
      this.descriptor = openSync(this.path, 'wx', options.mode);
    }
  }

  finish(): void {
    const old = this.options.keepsOwner && lstatSync(this.file, { throwIfNoEntry: false });
    if (old) this.inherit(old);
    if (this.options.flush) fsyncSync(this.descriptor);
    this.close();
    renameSync(this.path, this.file);
    this.isFinished = true;
  }

  /** Does nothing after `finish`. */
  discard(): void {
    attempt(() => this.close());
    if (!this.isFinished) attempt(() => unlinkSync(this.path));
  }

  private close(): void {
    const { descriptor } = this;
    this.descriptor = CLOSED;
    if (descriptor !== CLOSED) closeSync(descriptor);
  }

  private inherit({ gid, mode, uid }: Stats): void {
    // Only root can give a file away, and other users only to their own groups.
    attempt(() => fchownSync(this.descriptor, -1, gid));
    attempt(() => fchownSync(this.descriptor, uid, -1));
    if (!this.options.keepsMode) return;
    const own = fstatSync(this.descriptor);
    // Another group must not gain the rights of the former one.
    const rights = mode & 0o777 & ~(own.gid === gid ? 0 : GROUP_RIGHTS);
    // A file system without permissions gives all files the same ones, and refuses to change them.
    if (rights !== (own.mode & 0o777)) fchmodSync(this.descriptor, rights);
  }
}
