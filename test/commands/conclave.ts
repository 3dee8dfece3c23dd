/**
 * Runs commands on real clusters in a temporary home folder. `remove` kills all their nodes. A cluster that `up` creates here gets a
 * timing at which a busy machine causes no election, unless the test asks for another. Outside a project, it has no
 * endpoint unless the test asks for one, with a flag or with `endpoint: 'default'`.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { signalProcess, stateOf } from '../../src/base/process/process-identity.js';
import { findNodeProcesses } from '../../src/cluster/local/processes/process-table.js';
import { realHome } from '../../src/cluster/local/real-machine/real-machine.js';
import { eventually } from '../eventually.js';
import { runInProcess } from '../ui/cli/commands-in-process.js';
import { isNewCluster, withNodesOnly } from './nodes-only.js';

const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));
/** A killed process ends at once, unless it waits for a disk. */
const KILLED_MS_MAX = 10_000;

/** Idle nodes spend most of their processor time on ticks, which follow from the heartbeat. */
const STEADY_LEADER = ['--election-timeout', '3000', '--heartbeat', '200'];
const TIMING_FLAG = /^--(election-timeout|heartbeat|tempo)\b/;

export interface ConclaveOptions {
  /** The script of another installation. */
  readonly program?: string | undefined;
  /** `default` is the product's own timing. Use it only if the test is about that, or has to wait for elections. */
  readonly timing?: 'steady' | 'default' | undefined;
  /** `default` leaves it to the product whether a new cluster gets an endpoint. */
  readonly endpoint?: 'on request' | 'default' | undefined;
}

export interface Outcome {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | null;
}

export interface Failure {
  readonly exit: number | null;
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Piped to standard input, which is empty by default. */
  readonly input?: string | Buffer;
  /** Runs as this user and group. */
  readonly uid?: number;
  /** A program that runs the command, which is appended to the arguments. */
  readonly wrapper?: readonly [program: string, args: readonly string[]];
}

export class Conclave {
  readonly home = realHome(realpathSync(mkdtempSync(join(tmpdir(), 'conclave-cli-'))));
  private readonly program: string;
  private readonly isSteady: boolean;
  private readonly hasNodesOnly: boolean;

  constructor({ program = RUN, timing = 'steady', endpoint = 'on request' }: ConclaveOptions = {}) {
    this.program = program;
    this.isSteady = timing === 'steady';
    this.hasNodesOnly = endpoint === 'on request';
  }

  /** Starts a command as a process and collects its output in `outcome`. */
  start(
    args: readonly string[],
    options: RunOptions = {},
  ): { child: ChildProcess; outcome: Promise<Outcome> } {
    const { NO_COLOR: _, FORCE_COLOR: __, CONCLAVE_CLUSTER: ___, ...inherited } = process.env;
    const identity = options.uid === undefined ? {} : { uid: options.uid, gid: options.uid };
    const [program, before] = options.wrapper ?? [process.execPath, []];
    const command = [
      ...(options.wrapper === undefined ? [] : [process.execPath]),
      this.program,
      ...this.completed(args, options),
    ];
    const child = spawn(program, [...before, ...command], {
      env: { ...inherited, CONCLAVE_HOME: this.home.folder, ...options.env },
      cwd: options.cwd,
      stdio: 'pipe',
      ...identity,
    });
    const outcome = new Promise<Outcome>((resolve, reject) => {
      const chunks: Record<'stdout' | 'stderr', Buffer[]> = { stdout: [], stderr: [] };
      child.stdout.on('data', (chunk: Buffer) => chunks.stdout.push(chunk));
      child.stderr.on('data', (chunk: Buffer) => chunks.stderr.push(chunk));
      child.on('error', reject);
      child.on('close', (code) =>
        resolve({
          stdout: Buffer.concat(chunks.stdout).toString('latin1'),
          stderr: Buffer.concat(chunks.stderr).toString('utf8'),
          code,
        }),
      );
    });
    child.stdin.on('error', () => undefined);
    child.stdin.end(options.input ?? '');
    return { child, outcome };
  }

  /**
   * Runs a command to its end. Uses this process, which is ten times as fast, unless there are options, or the command
   * needs its own process or does not exist.
   */
  async run(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    const isOwnProcess = Object.keys(options).length > 0 || this.program !== RUN;
    const outcome = isOwnProcess ? null : await runInProcess(this.home, this.completed(args, options));
    if (outcome === null) return this.start(args, options).outcome;
    return { ...outcome, stdout: outcome.stdout.toString('latin1') };
  }

  /** Runs a command that must succeed, and returns its output. */
  async output(...args: string[]): Promise<string> {
    const { stdout, stderr, code } = await this.run(args);
    if (code !== 0) throw new Error(`conclave ${args.join(' ')}: exit code ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  /** Like `output` with --json, parsed. Fails unless the output is exactly one JSON value. */
  async json(...args: string[]): Promise<never> {
    return parse(await this.output(...args, '--json')) as never;
  }

  /** An idle leader that is cut off still takes writes for a second, whose outcome is then unknown. */
  async awaitNoLeader(): Promise<void> {
    await eventually(async () => {
      const { nodes }: { nodes: { role: string | null }[] } = await this.json('status');
      if (nodes.some(({ role }) => role === 'leader')) throw new Error('A node still leads.');
    });
  }

  /** Runs a command that must fail, and returns its exit code and JSON error. */
  async failure(...args: string[]): Promise<Failure> {
    const separator = args.indexOf('--');
    const at = separator < 0 ? args.length : separator;
    const { stdout, code } = await this.run([...args.slice(0, at), '--json', ...args.slice(at)]);
    const { error } = parse(stdout) as { error: Omit<Failure, 'exit'> };
    return { exit: code, ...error };
  }

  /** A folder of its own may be a project, whose file a flag would override. */
  private completed(args: readonly string[], { cwd }: RunOptions): readonly string[] {
    return this.timed(this.hasNodesOnly && cwd === undefined ? withNodesOnly(this.home, args) : args);
  }

  /** An existing cluster keeps its timing. */
  private timed(args: readonly string[]): readonly string[] {
    if (!this.isSteady || args[0] !== 'up' || args.some((word) => TIMING_FLAG.test(word))) return args;
    return isNewCluster(this.home, args) ? ['up', ...STEADY_LEADER, ...args.slice(1)] : args;
  }

  pids(): number[] {
    return findNodeProcesses(this.home).map((found) => found.identity.pid);
  }

  /** Kills all nodes, and returns once they have ended. Until then they look alive, and may create files. */
  kill(): void {
    const identities = findNodeProcesses(this.home).map((found) => found.identity);
    for (const identity of identities) signalProcess(identity, 'SIGKILL');
    const deadline = performance.now() + KILLED_MS_MAX;
    while (identities.some((identity) => stateOf(identity) !== 'ended') && performance.now() < deadline)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }

  remove(): void {
    this.kill();
    rmSync(this.home.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Standard output is collected as latin1, but JSON is UTF-8. */
function parse(stdout: string): unknown {
  return JSON.parse(Buffer.from(stdout, 'latin1').toString('utf8'));
}
