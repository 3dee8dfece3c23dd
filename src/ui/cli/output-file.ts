/** What a command asks, keeps and says when a file that the user names for its output exists already. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { constants, gunzipSync } from 'node:zlib';
import { attempt, errorMessage, systemErrorCode } from '../../base/errors/user-error.js';
import { KEPT_FILES_MAX, type KeptFile, keepBeside } from '../../base/output/keep-beside.js';
import { isStream, writeTextFile } from '../../base/output/write-text-file.js';
import type { Progress } from '../../base/system/progress.js';
import { toBytes } from '../../base/text/binary-text.js';
import { sizeText } from '../../base/text/figures.js';
import { visible } from '../../base/text/printable.js';
import { isBeginning, isWithoutKeys } from '../../contracts/archive/format.js';

const START_BYTES = 1024;

/** Each kind of file that conclave writes, and how such a file begins. */
const KINDS = {
  'a backup': (start) => isBeginning(toBytes(start)),
  // A file that begins in another way, such as with a comment, was written by hand.
  'an export': (start) => /^(?:SELECT|SET|DEL) /.test(start),
  'an SVG picture': (start) => /^(?:<[?!][^>]*>\s*)*<svg\b/.test(start),
  'a page of "conclave play"': (start) => /^<!doctype html>.*content="default-src \S+none/s.test(start),
  'a JUnit report': (start) => /^(?:<[?!][^>]*>\s*)*<testsuites?\b/.test(start),
  'a simulation plan': (start) => /^\{\s*"version": ?\d+,\s*"plan":/.test(start),
} satisfies Record<string, (start: string) => boolean>;

/** The answers of the REPL can be any text, so they are only known not to be of another kind. */
export type FileKind = keyof typeof KINDS | 'a file of answers';

export interface Dialogue {
  /** Throws unless the answer is yes. Only a prompt has it, because a command in a shell may be part of a script. */
  readonly confirm?: ((question: string) => Promise<void>) | undefined;
  /** The user has agreed in advance, with `--yes`. */
  readonly isConfirmed?: boolean;
  writeMessage(text: string): void;
}

export type ChooseOutput = (name: string, kind: FileKind) => Promise<OutputFile>;

/** The field `replaced` of a result. */
export interface Replaced {
  readonly file: string;
  readonly bytes: number;
  /** Where the old content is now. Null if it is gone. */
  readonly keptAs: string | null;
  /** Why it is gone although the replacement looked like a slip. */
  readonly notKept?: string;
}

export class OutputFile {
  /** Known once the file is written. Undefined if there was nothing to replace. */
  replaced: Replaced | undefined;
  /** Why replacing the old file looks like a slip, as the end of a sentence. */
  private doubt: string | null = null;
  private isInPlace = false;
  private kept: KeptFile | null = null;
  private notKept: string | null = null;

  private constructor(
    readonly name: string,
    private readonly dialogue: Dialogue,
    private readonly hasOldKeys: boolean,
  ) {}

  /** Call it before the work, because a prompt asks if the old file is of another kind. */
  static async choose(name: string, kind: FileKind, dialogue: Dialogue): Promise<OutputFile> {
    const start = bytesIn(name) > 0 ? attempt(() => startOf(name)) : '';
    // A compressed export of no keys has no beginning.
    const hasOldKeys = start !== '' && !(kind === 'a backup' && isWithoutKeys(toBytes(start ?? '')));
    const file = new OutputFile(name, dialogue, hasOldKeys);
    if (!start || isOfKind(start, kind)) return file;
    file.doubt = `, which did not look like ${kind}`;
    await file.ask(`${file.describe()} does not look like ${kind}. Replace it?`);
    return file;
  }

  /** Call it within `writeWith`, before the old file is replaced by one without keys. */
  async confirmEmpty(progress: Progress): Promise<void> {
    if (this.doubt !== null || !this.hasOldKeys) return;
    progress.clear();
    this.doubt = ' by a file without keys';
    await this.ask(`There are no keys to write. Replace ${this.describe()} anyway?`);
    await this.keepOld();
  }

  write(text: string): Promise<void> {
    return this.writeWith(() => writeTextFile(this.name, text), true);
  }

  /** `work` writes the file. Afterwards, a message says what it has replaced. `isInPlace`: it may write into the old file. */
  async writeWith<T>(work: () => Promise<T>, isInPlace = false): Promise<T> {
    const bytes = bytesIn(this.name);
    this.isInPlace = isInPlace;
    if (this.doubt !== null && bytes > 0) await this.keepOld();
    const result = await work().catch(async (error: unknown) => {
      await this.kept?.undo();
      throw error;
    });
    if (bytes > 0) this.report(bytes);
    return result;
  }

  private async ask(question: string): Promise<void> {
    if (!this.dialogue.isConfirmed) await this.dialogue.confirm?.(question);
  }

  /** Unless the user has agreed to lose it. A script must go on even if it cannot be kept. */
  private async keepOld(): Promise<void> {
    if (this.dialogue.isConfirmed || this.dialogue.confirm !== undefined) return;
    try {
      this.kept = await keepBeside(this.name, !this.isInPlace);
      if (this.kept === null) this.notKept = `${KEPT_FILES_MAX} earlier ones are kept already`;
    } catch (error) {
      this.notKept = `it could not be copied (${systemErrorCode(error) ?? errorMessage(error)})`;
    }
  }

  private report(bytes: number): void {
    const { dialogue, doubt, kept, name, notKept } = this;
    this.replaced = { file: name, bytes, keptAs: kept?.name ?? null, ...(notKept !== null && { notKept }) };
    dialogue.writeMessage(`Replaced ${this.describe(bytes)}${doubt ?? ''}.\n`);
    if (kept !== null) dialogue.writeMessage(`The old file is kept as ${visible(kept.name)}\n`);
    if (notKept !== null) dialogue.writeMessage(`The old file is not kept, because ${notKept}.\n`);
  }

  private describe(bytes = bytesIn(this.name)): string {
    return `${visible(this.name)} (${sizeText(bytes)})`;
  }
}

/** 0 if nothing can be lost. A name that cannot be examined fails when it is written. */
function bytesIn(name: string): number {
  return attempt(() => (isStream(name) ? 0 : statSync(name).size)) ?? 0;
}

function isOfKind(start: string, kind: FileKind): boolean {
  return kind === 'a file of answers' ? !Object.values(KINDS).some((is) => is(start)) : KINDS[kind](start);
}

/** The first bytes of a file, decompressed. */
function startOf(name: string): string {
  const descriptor = openSync(name, 'r');
  try {
    const buffer = Buffer.alloc(START_BYTES);
    const bytes = buffer.subarray(0, readSync(descriptor, buffer));
    // A single byte would pass for the start of a compressed file.
    if (bytes.length === 1) return bytes.toString('latin1');
    const unpacked = attempt(() => gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }));
    return (unpacked ?? bytes).toString('latin1');
  } finally {
    closeSync(descriptor);
  }
}
