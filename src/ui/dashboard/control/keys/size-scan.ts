/** Measures the memory of the keys that a scan has found. A measurement that was stopped goes on where it was. */
import { errorMessage } from '../../../../base/errors/user-error.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { KeyBranch, KeyIndex } from '../../../../cluster/api/key-index.js';
import { KeySizes } from '../../model/keys/key-sizes.js';
import { PAUSE_FACTOR, repeat } from './repeat.js';

/** The node answers a pipeline before the application's next command. */
const KEYS_AT_ONCE = 1000;
const PROGRESS_MS = 200;

export type ReadSizes = (keys: readonly BinaryString[]) => Promise<readonly number[]>;
/** Some keys, and the cursor of the next ones. As in SCAN, '0' is the first cursor and the last. */
type ReadNames = (cursor: string, count: number) => Promise<readonly [string, readonly BinaryString[]]>;

interface Pass {
  readonly index: KeyIndex;
  readonly sizes: KeySizes;
  readonly readNames: ReadNames;
  cursor: string;
  measured: number;
  busyMs: number;
}

export class SizeScan {
  /** Those of the last complete measurement, since a part would mislead; null before the first. */
  sizes: KeySizes | null = null;
  /** Why the last call failed; null if it did not. */
  failure: string | null = null;
  private pass: Pass | null = null;
  private dueMs = 0;
  private reading: AbortController | null = null;

  /** `scanNames` finds the keys again if the index has no room for all. */
  constructor(
    private readonly readSizes: ReadSizes,
    private readonly scanNames: ReadNames,
    private readonly onChange: () => void,
  ) {}

  /** How many keys the first measurement has covered; 0 unless that is under way. */
  get measured(): number {
    return this.sizes === null ? (this.pass?.measured ?? 0) : 0;
  }

  /** Takes a complete index. Unless the user has asked for it, it is skipped if measuring would keep the cluster too busy. */
  renew(index: KeyIndex, isAwaited: boolean): void {
    if (!isAwaited && (this.pass !== null || performance.now() < this.dueMs)) return;
    const readNames = index.missing > 0 ? this.scanNames : listedNames(index);
    this.pass = { index, sizes: new KeySizes(), readNames, cursor: '0', measured: 0, busyMs: 0 };
    this.start();
  }

  start(): void {
    this.stop();
    this.reading = new AbortController();
    const { signal } = this.reading;
    void repeat(async () => this.pass === null || this.measure(this.pass, signal), signal);
  }

  stop(): void {
    this.reading?.abort();
  }

  /** Lets go of the index that is being measured. */
  cancel(): void {
    this.stop();
    this.pass = null;
  }

  private async measure(pass: Pass, signal: AbortSignal): Promise<boolean> {
    let shownMs = performance.now();
    try {
      do {
        await this.measureSome(pass, signal);
        if (this.sizes === null && performance.now() - shownMs > PROGRESS_MS) {
          this.onChange();
          shownMs = performance.now();
        }
      } while (pass.cursor !== '0');
      this.sizes = pass.sizes;
      this.dueMs = performance.now() + PAUSE_FACTOR * pass.busyMs;
      this.pass = null;
    } catch (error) {
      if (signal.aborted) return true;
      this.failure = errorMessage(error);
    }
    this.onChange();
    return this.failure === null;
  }

  private async measureSome(pass: Pass, signal: AbortSignal): Promise<void> {
    const startedMs = performance.now();
    const [next, keys] = await pass.readNames(pass.cursor, KEYS_AT_ONCE);
    const sizes = keys.length === 0 ? [] : await this.readSizes(keys);
    signal.throwIfAborted();
    for (const [at, key] of keys.entries()) pass.sizes.add(pass.index, key, sizes[at] ?? 0);
    pass.cursor = next;
    pass.measured += keys.length;
    pass.busyMs += performance.now() - startedMs;
    this.failure = null;
  }
}

function listedNames(index: KeyIndex): ReadNames {
  const names: BinaryString[] = [];
  const branches: KeyBranch[] = [index.root];
  for (const branch of branches)
    for (const entry of branch.unorderedChildren())
      if (typeof entry === 'string') names.push(entry);
      else branches.push(entry);
  return async (cursor, count) => {
    const end = Number(cursor) + count;
    return [end < names.length ? String(end) : '0', names.slice(Number(cursor), end)];
  };
}
