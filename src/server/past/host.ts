/** All that the past uses of its process, so that the simulator can run it on its own disks and time. */
import type { MachineDisk } from '../wal/files/machine-disk.js';

export interface PastHost {
  readonly disk: MachineDisk;
  /** Milliseconds since the epoch, by the machine's clock. */
  wallMs(): number;
  sleep(ms: number): Promise<void>;
  /** Lets the process handle its input and output during long work. */
  nextTurn(): Promise<void>;
  /** Returns numbers in [0, 1), for reads such as RANDOMKEY. */
  random(): number;
  onProgress(text: string): void;
}
