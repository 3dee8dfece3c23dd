/** A program of its own that owns a cluster. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { signalProcess } from '../../../src/base/process/process-identity.js';
import { findNodeProcesses } from '../../../src/cluster/local/processes/process-table.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import type { Home } from '../../../src/cluster/local/registry/home.js';

const RUN = fileURLToPath(new URL('../../../bin/run.js', import.meta.url));
export const PROGRAM = fileURLToPath(new URL('./fixtures/owner.js', import.meta.url));

/** What is left of a cluster: node processes, and its folder. */
export function remainsIn(home: Home): readonly unknown[] {
  return [...findNodeProcesses(home), ...(existsSync(home.folder) ? [home.folder] : [])];
}

export class OwnerProgram {
  private constructor(
    private readonly child: ChildProcess,
    /** The variables that lead to its cluster. */
    readonly environment: Readonly<Record<string, string>>,
  ) {}

  static async start(nodes: number): Promise<OwnerProgram> {
    const child = spawn(process.execPath, [PROGRAM, String(nodes)], { stdio: ['pipe', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    const [line] = await once(createInterface(child.stdout), 'line');
    const owner = new OwnerProgram(child, JSON.parse(line));
    onTestFinished(() => owner.removeRemains());
    return owner;
  }

  get home(): Home {
    return realHome(this.environment.CONCLAVE_HOME ?? '');
  }

  get remains(): readonly unknown[] {
    return remainsIn(this.home);
  }

  /** Runs a command on its cluster, in a process that ends before this returns. */
  async conclave(...args: string[]): Promise<void> {
    await promisify(execFile)(process.execPath, [RUN, ...args], {
      env: { ...process.env, ...this.environment },
    });
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }

  /** For when the test has failed. */
  private removeRemains(): void {
    for (const { identity } of findNodeProcesses(this.home)) signalProcess(identity, 'SIGKILL');
    rmSync(this.home.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Resolves with its exit code. */
  async end(line: 'exit' | 'stop'): Promise<number | null> {
    const exited = once(this.child, 'exit');
    this.child.stdin?.write(`${line}\n`);
    const [code] = await exited;
    return code;
  }
}
