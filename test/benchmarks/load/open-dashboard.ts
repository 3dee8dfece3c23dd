/** Opens a dashboard for a benchmark. */
import { readFileSync } from 'node:fs';
import { type IPty, spawn } from '@lydell/node-pty';
import type { BenchmarkCluster } from '../harness.js';

/** Clock ticks per second in /proc. */
const TICKS_PER_SECOND = 100;
const ESCAPES = new RegExp(`${String.fromCharCode(27)}\\[[0-9;?]*[A-Za-z]`, 'g');

/** A dashboard in its own terminal. */
export class OpenDashboard {
  private readonly terminal: IPty;
  private readonly readers = new Set<(text: string) => void>();

  constructor(cluster: BenchmarkCluster, size = { cols: 120, rows: 36 }) {
    const env = { ...process.env, CONCLAVE_HOME: cluster.home.folder, LC_ALL: 'C.UTF-8' };
    this.terminal = spawn(process.execPath, [cluster.launcher, 'dash'], {
      ...size,
      name: 'xterm-256color',
      env,
    });
    this.terminal.onData((data) => {
      for (const read of this.readers) read(data.replaceAll(ESCAPES, ''));
    });
  }

  /** Resolves with the time at which `wanted` appears in what is drawn from now on. */
  drawn(wanted: string | RegExp): Promise<number> {
    let text = '';
    return new Promise((resolve) => {
      const read = (more: string): void => {
        text += more;
        if (!(typeof wanted === 'string' ? text.includes(wanted) : wanted.test(text))) return;
        this.readers.delete(read);
        resolve(Date.now());
      };
      this.readers.add(read);
    });
  }

  press(keys: string): void {
    this.terminal.write(keys);
  }

  get peakBytes(): number {
    const status = readFileSync(`/proc/${this.terminal.pid}/status`, 'latin1');
    return 1024 * Number(/^VmHWM:\s*(\d+)/m.exec(status)?.[1]);
  }

  get processorSeconds(): number {
    const text = readFileSync(`/proc/${this.terminal.pid}/stat`, 'latin1');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.terminal.onExit(() => resolve());
      this.terminal.write('q');
    });
  }
}
