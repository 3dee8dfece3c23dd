/**
 * Notes which collections of a cluster are being written. That takes several commands, so after an interruption such a key
 * exists but may lack elements: whoever continues deletes it first.
 *
 * Each line of the file is `+` or `-`, then the type, the database and the key in base64.
 */
import { appendFileSync, createReadStream, existsSync, rmSync } from 'node:fs';
import { join, parse } from 'node:path';
import { createInterface } from 'node:readline';
import { crc32 } from 'node:zlib';
import { withFileErrors } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';

export interface PartialKey {
  readonly type: string;
  readonly database: number;
  readonly key: BinaryString;
}

/** The full stop shows that a line is complete. */
const LINE = /^([+-])([a-z]+ \d+ \S*)\.$/;

export class PartialKeys {
  private readonly file: string;

  /**
   * The file is beside the journal of moves, and has its version. Moves of different prefixes may run at the same time. A key stays noted
   * until `syncWrites` has resolved, because a power failure could take its last parts, or its deletion.
   */
  constructor(
    journal: string,
    prefix: BinaryString,
    private readonly syncWrites: () => Promise<void>,
  ) {
    const { dir, ext } = parse(journal);
    this.file = join(dir, `partial-keys-${crc32(prefix).toString(16)}${ext}`);
  }

  /** Call it before the parts are sent. It syncs the file: without its line, a half collection would pass for a whole one. */
  begin(parts: readonly ArchivedKey[]): void {
    this.append(
      '+',
      parts.filter(({ part }) => part?.isFirst),
    );
  }

  /** Call it once the parts are acknowledged. */
  async end(parts: readonly ArchivedKey[]): Promise<void> {
    const lasts = parts.filter(({ part }) => part?.isLast);
    if (lasts.length > 0) await this.syncWrites();
    this.append('-', lasts);
  }

  /** The keys that were begun and not ended. They are few, since few are on their way at a time. */
  async read(): Promise<readonly PartialKey[]> {
    if (!existsSync(this.file)) return [];
    const open = new Set<string>();
    for await (const line of createInterface(createReadStream(this.file))) {
      const [, sign, name = ''] = LINE.exec(line) ?? [];
      if (sign === '+') open.add(name);
      else open.delete(name);
    }
    return [...open].map((name) => {
      const [type = '', database, key = ''] = name.split(' ');
      return { type, database: Number(database), key: atob(key) };
    });
  }

  /** Call it when no key is partial. */
  async clear(): Promise<void> {
    if (!existsSync(this.file)) return;
    await this.syncWrites();
    withFileErrors(this.file, () => rmSync(this.file, { force: true }));
  }

  private append(sign: '+' | '-', parts: readonly ArchivedKey[]): void {
    if (parts.length === 0) return;
    // A line begins with its break, in case a killed command has left the one before it incomplete.
    const lines = parts.map(({ database, key, part }) => `\n${sign}${part?.type} ${database} ${btoa(key)}.`);
    withFileErrors(this.file, () =>
      appendFileSync(this.file, lines.join(''), { mode: 0o600, flush: sign === '+' }),
    );
  }
}
