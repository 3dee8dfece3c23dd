/** A home folder whose commands can be killed between two steps, and a user who follows the printed advice. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { signalProcess } from '../../../src/base/process/process-identity.js';
import { controlOf } from '../../../src/cluster/api/backend.js';
import type { Finding } from '../../../src/cluster/api/clusters.js';
import type { Control } from '../../../src/cluster/api/control.js';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { findNodeProcesses } from '../../../src/cluster/local/processes/process-table.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { withNodesOnly } from '../../commands/nodes-only.js';
import { runInProcess } from '../../ui/cli/commands-in-process.js';

export const RUN = fileURLToPath(new URL('../../../bin/run.js', import.meta.url));
const ADVICE_MAX = 4;

export class Site {
  readonly home = realHome(realpathSync(mkdtempSync(join(tmpdir(), 'conclave-operations-'))));
  readonly env = { CONCLAVE_HOME: this.home.folder };
  readonly backup = join(this.home.folder, 'keys.backup');

  constructor() {
    onTestFinished(() => {
      for (const { identity } of findNodeProcesses(this.home)) signalProcess(identity, 'SIGKILL');
      rmSync(this.home.folder, { recursive: true, force: true, maxRetries: 5 });
    });
  }

  /** As a command has it while it waits at its prompt. */
  control(): Control {
    return controlOf(new LocalClusters(this.home).open('default'));
  }

  /** Every command must succeed. Returns all output of the last one. */
  async run(...lines: readonly string[]): Promise<string> {
    let output = '';
    for (const line of lines) {
      const { code, stderr, stdout } = (await runInProcess(
        this.home,
        withNodesOnly(this.home, line.split(' ')),
      ))!;
      output = `${stdout}${stderr}`;
      expect(code, `${line}: ${output}`).toBe(0);
    }
    return output;
  }

  /** Sends Redis commands, one a line, on one connection. */
  async script(lines: string, cluster = 'default'): Promise<readonly unknown[]> {
    const backend = new LocalClusters(this.home).open(cluster);
    const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 20_000 });
    const replies: unknown[] = [];
    for (const line of lines.trim().split('\n')) replies.push(await keys.send(line.split(' ')));
    keys.close();
    return replies;
  }

  async json<T>(line: string): Promise<T> {
    return JSON.parse(String((await runInProcess(this.home, [...line.split(' '), '--json']))?.stdout));
  }

  async error(line: string): Promise<Record<string, string>> {
    return (await this.json<{ error: Record<string, string> }>(line)).error;
  }

  async nodes(): Promise<readonly string[]> {
    return (await this.json<ClusterStatus>('status')).nodes.map(({ id }) => id);
  }

  data(id: string): string {
    return join(this.home.nodeFolder('default', id), 'data');
  }

  lose(...ids: readonly string[]): void {
    for (const id of ids) rmSync(this.data(id), { recursive: true });
  }

  /** Returns false if the command has fewer steps, and so succeeded. */
  async killAt(step: number, line: string): Promise<boolean> {
    const killer = `import { subscribe } from 'node:diagnostics_channel'; let left = ${step};
      subscribe('conclave:step', () => --left === 0 && process.kill(process.pid, 'SIGKILL'));`;
    const words = ['--import', `data:text/javascript,${encodeURIComponent(killer)}`, RUN, ...line.split(' ')];
    const { exitCode, signal, stderr } = await execa(process.execPath, words, {
      env: this.env,
      reject: false,
    });
    if (signal !== 'SIGKILL') expect(exitCode, stderr).toBe(0);
    return signal === 'SIGKILL';
  }

  /** The commands that `doctor --fix` leaves to the user. */
  async advice(): Promise<readonly string[]> {
    const { findings } = await this.json<{ findings: readonly Finding[] }>('doctor --fix');
    return [
      ...new Set(
        findings
          .filter(({ fixed, isOver }) => !fixed && !isOver)
          .map(({ command, message }) => command ?? message),
      ),
    ];
  }

  async followAdvice(): Promise<void> {
    for (let round = 0; round < ADVICE_MAX; round += 1) {
      const [advice] = await this.advice();
      if (advice === undefined) return;
      const lines = advice.replaceAll('conclave ', '').split(' ; ');
      await this.run(...lines.map((line) => (line.startsWith('recover') ? `${line} --yes` : line)));
    }
    expect(await this.advice()).toEqual([]);
  }
}
