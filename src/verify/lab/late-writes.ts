/**
 * Takes back what a killed node has written to its folder after its last message. A node that sends first and saves in its next statement
 * is faster than any signal, so a kill alone would miss that bug.
 *
 * Linux reports writes to stdout and to files in one queue of inotify, in their true order. A file that changed only after the last
 * write to stdout was, at that moment, still as it had been copied here. In every other case, the folder stays as the kill has left it.
 */
import {
  type FSWatcher,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { attempt } from '../../base/errors/user-error.js';

const COPY_BYTES_MAX = 16 * 2 ** 20;
/** The kernel drops events if its queue is full, which takes 16,384 by default. */
const EVENTS_MAX = 1000;

export class LateWrites {
  private readonly watchers: FSWatcher[] = [];
  private readonly copies = new Map<string, Buffer>();
  private readonly folders = new Set<string>();
  /** The paths that have changed, in order. Null stands for a write to stdout. */
  private readonly events: (string | null)[] = [];
  private bytesLeft = COPY_BYTES_MAX;
  private isComplete = true;

  /** Returns null where the order of writes cannot be observed. Always close the result. */
  static watch(pid: number, folder: string): LateWrites | null {
    const writes = new LateWrites();
    try {
      // A write to a mapped file causes no event.
      if (mapsFiles(String(pid), realpathSync(folder))) return null;
      writes.copy(folder);
      // This comes last, since the copies do not show the moment of a message that was sent while they were made.
      writes.follow(`/proc/${pid}/fd/1`, (type) => (type === 'change' ? [null] : []));
      return writes;
    } catch {
      writes.close();
      return null;
    }
  }

  /** Call it only once all processes of the node have ended. */
  async undo(): Promise<void> {
    // Between two immediates, the event loop reads all events that the kernel has queued.
    await setImmediate();
    await setImmediate();
    const sentAt = this.events.lastIndexOf(null);
    if (sentAt === -1 || !this.isComplete) return;
    const paths = new Set(this.events.filter((path) => path !== null));
    const late = [...paths].filter((path) => this.events.lastIndexOf(path) > sentAt);
    // Nobody has watched the files of a new folder.
    const isFolder = (path: string): boolean =>
      this.folders.has(path) || attempt(() => statSync(path).isDirectory()) === true;
    if ([...paths].some(isFolder) || late.some((path) => this.events.indexOf(path) < sentAt)) return;
    for (const path of late) {
      const copy = this.copies.get(path);
      rmSync(path, { force: true });
      if (copy !== undefined) writeFileSync(path, copy);
    }
  }

  close(): void {
    for (const watcher of this.watchers) watcher.close();
  }

  private follow(path: string, eventsOf: (type: string, name: string | null) => (string | null)[]): void {
    const watcher = watch(path, { persistent: false }, (type, name) => {
      this.isComplete &&= this.events.push(...eventsOf(type, name)) < EVENTS_MAX;
    });
    watcher.on('error', () => {
      this.isComplete = false;
    });
    this.watchers.push(watcher);
  }

  private copy(folder: string): void {
    this.folders.add(folder);
    this.follow(folder, (_, name) => [join(folder, name ?? '')]);
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      this.bytesLeft -= statSync(path).size;
      if (entry.isDirectory()) this.copy(path);
      else if (entry.isFile() && this.bytesLeft >= 0) this.copies.set(path, readFileSync(path));
      else this.isComplete = false;
    }
  }
}

/** Whether the process, or one that it has started, has mapped a file of this folder into its memory. */
function mapsFiles(pid: string, folder: string): boolean {
  const read = (name: string): string => attempt(() => readFileSync(`/proc/${pid}/${name}`, 'utf8')) ?? '';
  const children = readdirSync(`/proc/${pid}/task`).flatMap(
    (task) => read(`task/${task}/children`).match(/\d+/g) ?? [],
  );
  return read('maps').includes(folder) || children.some((child) => mapsFiles(child, folder));
}
