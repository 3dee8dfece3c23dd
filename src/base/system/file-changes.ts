/** Tells cheaply whether files or the entries of folders may have changed, so that a process that follows them seldom has to read them. */
import { statSync } from 'node:fs';

/** Some file systems count time in steps of up to two seconds. A second change within the same step leaves no trace. */
const SETTLED_MS = 2000;

export class FileChanges {
  private seen: string | null = null;

  constructor(private readonly paths: readonly string[]) {}

  /** False only if all are as they were at the last call. */
  mayHaveChanged(): boolean {
    const before = this.seen;
    this.seen = this.stamp();
    return before === null || before !== this.seen;
  }

  /** Call this if they could not be read, so that the next call asks for that again. */
  forget(): void {
    this.seen = null;
  }

  private stamp(): string | null {
    let stamp = '';
    try {
      for (const path of this.paths) {
        const found = statSync(path, { throwIfNoEntry: false });
        if (found !== undefined && Math.abs(Date.now() - found.ctimeMs) < SETTLED_MS) return null;
        stamp += `${found?.dev}:${found?.ino}:${found?.ctimeMs} `;
      }
    } catch {
      // The caller meets the same error when it reads them.
      return null;
    }
    return stamp;
  }
}
