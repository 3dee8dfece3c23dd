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
  private text = '';
  private look: () => void = () => undefined;

  constructor(cluster: BenchmarkCluster, size = { cols: 120, rows: 36 }) {
    const env = { ...process.env, CONCLAVE_HOME: cluster.home.folder, LC_ALL: 'C.UTF-8' };
    this.terminal = spawn(process.execPath, [cluster.launcher, 'dash'], {
      ...size,
      name: 'xterm-256color',
      env,
    });
    this.terminal.onData((data) => {
      this.text += data.replaceAll(ESCAPES, '');
      this.look();
    });
  }

  /** Clears the text drawn so far. Resolves with the time at which `wanted` appears. */
  drawn(wanted: string | RegExp): Promise<number> {
    this.text = '';
    return new Promise((resolve) => {
      this.look = () => {
        if (typeof wanted === 'string' ? this.text.includes(wanted) : wanted.test(this.text))
          resolve(Date.now());
      };
    });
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
