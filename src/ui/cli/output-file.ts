/** What a command asks and says when a file that the user names for its output exists already. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { constants, gunzipSync } from 'node:zlib';
import { attempt } from '../../base/errors/user-error.js';
import { isStream, writeTextFile } from '../../base/output/write-text-file.js';
import type { Progress } from '../../base/system/progress.js';
import { sizeText } from '../../base/text/figures.js';
import { visible } from '../../base/text/printable.js';
import { isBeginning } from '../../contracts/archive/format.js';

const START_BYTES = 1024;

/** Each kind of file that conclave writes, and how such a file begins. */
const KINDS = {
  'a backup': (start) => isBeginning(Buffer.from(start, 'latin1')),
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
  /** Throws unless the answer is yes. Left out with `--yes`, and where nobody can answer. */
  readonly confirm?: ((question: string, signal?: AbortSignal) => Promise<void>) | undefined;
  writeMessage(text: string): void;
}

export type ChooseOutput = (name: string, kind: FileKind) => Promise<OutputFile>;

export class OutputFile {
  /** Why replacing the old file looks like a slip, as the end of a sentence. */
  private doubt: string | null = null;

  private constructor(
    readonly name: string,
    private readonly dialogue: Dialogue,
  ) {}

  /** Call it before the work, because it asks if the old file is of another kind. */
  static async choose(name: string, kind: FileKind, dialogue: Dialogue): Promise<OutputFile> {
    const file = new OutputFile(name, dialogue);
    const start = file.oldBytes() > 0 ? attempt(() => startOf(name)) : undefined;
    // A compressed export of no keys has no beginning.
    if (!start || isOfKind(start, kind)) return file;
    file.doubt = `, which did not look like ${kind}`;
    await dialogue.confirm?.(`${file.describe()} does not look like ${kind}. Replace it?`);
    return file;
  }

  /** Call it before the old file is replaced by one without keys. */
  async confirmEmpty(progress: Progress, signal: AbortSignal): Promise<void> {
    if (this.doubt !== null || this.oldBytes() === 0) return;
    progress.clear();
    this.doubt = ' by a file without keys';
    await this.dialogue.confirm?.(`There are no keys to write. Replace ${this.describe()} anyway?`, signal);
  }

  write(text: string): Promise<void> {
    return this.writeWith(() => writeTextFile(this.name, text));
  }

  /** `work` writes the file. Afterwards, a message says what it has replaced. */
  async writeWith<T>(work: () => Promise<T>): Promise<T> {
    const bytes = this.oldBytes();
    const result = await work();
    if (bytes > 0) this.dialogue.writeMessage(`Replaced ${this.describe(bytes)}${this.doubt ?? ''}.\n`);
    return result;
  }

  private describe(bytes = this.oldBytes()): string {
    return `${visible(this.name)} (${sizeText(bytes)})`;
  }

  /** 0 if nothing can be lost. A name that cannot be examined fails when it is written. */
  private oldBytes(): number {
    return attempt(() => (isStream(this.name) ? 0 : statSync(this.name).size)) ?? 0;
  }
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
    const unpacked = attempt(() => gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }));
    return (unpacked ?? bytes).toString('latin1');
  } finally {
    closeSync(descriptor);
  }
}
