/** The processes of the nodes. Each leads a process group, so that a signal also reaches what a launcher has started. */

import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { explainStartFailure } from '../../base/process/run-program.js';
import { Supervisor } from '../../base/process/supervisor.js';
import { waitAtMost } from '../../base/system/poll.js';
import { BoundedFile } from './bounded-file.js';
import { LateWrites } from './late-writes.js';
import { FOLDER_VARIABLE, LINE_LENGTH_MAX, LOG_BYTES_MAX, UNREAD_BYTES_MAX } from './plan.js';

const LOG_LINES_KEPT = 200;
const LOG_LINE_LENGTH_MAX = 300;
/** After a process has exited, its pipes may stay open in a child. */
const LAST_OUTPUT_MS = 200;
const DEATH_MS_MAX = 2000;
const INHERITANCE = { environment: process.env, stdio: ['pipe', 'pipe', 'pipe'] };

export interface ProcessListener {
  readonly nowMs: () => number;
  readonly onLine: (node: string, line: string) => void;
  /** A whole line of stderr, or what there is of it when the process ends. */
  readonly onLogLine: (node: string, line: string) => void;
  readonly onLongLine: (node: string) => void;
  /** Only for a process that has ended by itself. */
  readonly onExit: (node: string, code: number | null, signal: string | null) => void;
}

interface Node {
  readonly folder: string;
  readonly log: BoundedFile;
  readonly logLines: { readonly atMs: number; readonly text: string }[];
  child: ChildProcess | null;
  /** What it has written to stdout since the last line break. */
  unfinished: string;
  lateWrites?: LateWrites | null;
  /** Resolves once the late writes of its last process have been taken back. */
  undoing?: Promise<void>;
}

export class Processes {
  private readonly nodes = new Map<string, Node>();
  private readonly supervisor: Supervisor;
  private inherited: ReturnType<Supervisor['begin']>;

  /** Creates a folder and a log for each node within `folder`. */
  constructor(
    private readonly command: readonly string[],
    names: readonly string[],
    folder: string,
    private readonly listener: ProcessListener,
  ) {
    for (const name of names) {
      mkdirSync(join(folder, name));
      const log = new BoundedFile(join(folder, `${name}.log`), LOG_BYTES_MAX);
      this.nodes.set(name, { folder: join(folder, name), log, logLines: [], child: null, unfinished: '' });
    }
    this.supervisor = new Supervisor();
    this.inherited = this.supervisor.begin(INHERITANCE);
  }

  /** Resolves once the node may start. Rejects if there is no guard, which ends the nodes if conclave is killed. */
  async ready(name: string): Promise<void> {
    await Promise.all([this.supervisor.ready, this.nodeOf(name).undoing]);
  }

  /** Throws `ProgramError` if the command cannot be run. */
  async start(name: string): Promise<void> {
    const node = this.nodeOf(name);
    const [program = '', ...words] = this.command;
    const env = { ...this.inherited.environment, [FOLDER_VARIABLE]: node.folder };
    try {
      const child = spawn(program, words, {
        env,
        stdio: this.inherited.stdio as StdioOptions,
        detached: true,
      });
      if (child.pid === undefined) await once(child, 'spawn');
      else this.watch(name, child, child.pid);
    } catch (error) {
      throw explainStartFailure(program, error);
    }
  }

  /** What the process has written but conclave has not read is lost, as if it had died a moment earlier. */
  kill(name: string): void {
    const node = this.nodeOf(name);
    this.signal(name, 'SIGKILL');
    const { child, lateWrites } = node;
    [node.child, node.lateWrites] = [null, null];
    const release = (): void => {
      lateWrites?.close();
      for (const stream of [child?.stdin, child?.stdout, child?.stderr]) stream?.destroy();
    };
    if (child === null || !lateWrites) {
      release();
      return;
    }
    // Only the end of its pipes shows that the children of a launcher have died too.
    node.undoing = hasEnded(child)
      .then((isDead) => (isDead ? lateWrites.undo() : undefined))
      .finally(release);
    node.undoing.catch(() => undefined);
  }

  /** Until `unwatchWrites`, a kill leaves the node's folder as it was when the node sent its last message, where that can be told. */
  watchWrites(name: string): void {
    const node = this.nodeOf(name);
    if (node.child?.pid !== undefined) node.lateWrites = LateWrites.watch(node.child.pid, node.folder);
  }

  unwatchWrites(name: string): void {
    const node = this.nodeOf(name);
    node.lateWrites?.close();
    node.lateWrites = null;
  }

  signal(name: string, signal: NodeJS.Signals): void {
    const pid = this.nodeOf(name).child?.pid;
    if (pid !== undefined) attempt(() => process.kill(-pid, signal));
  }

  /** False if the node does not take it. */
  write(name: string, line: string): boolean {
    const input = this.nodeOf(name).child?.stdin;
    if (!input?.writable || input.writableLength > UNREAD_BYTES_MAX) return false;
    input.write(`${line}\n`);
    return true;
  }

  /** Most programs then exit, and write what is in their buffers. */
  endInput(name: string): void {
    this.nodeOf(name).child?.stdin?.end();
  }

  hasUnfinishedLine(name: string): boolean {
    return this.nodeOf(name).unfinished.trim() !== '';
  }

  hasStored(name: string): boolean {
    return (attempt(() => readdirSync(this.nodeOf(name).folder).length) ?? 0) > 0;
  }

  /** The last lines of the node's stderr that were read by this time. */
  logUntil(name: string, endMs: number): string[] {
    return this.nodeOf(name).logLines.flatMap(({ atMs, text }) => (atMs <= endMs ? text : []));
  }

  /** Ends all processes, and empties their folders. */
  async reset(): Promise<void> {
    await this.endAll();
    for (const { folder, logLines } of this.nodes.values()) {
      await rm(folder, { recursive: true, force: true, maxRetries: 3 });
      mkdirSync(folder);
      logLines.length = 0;
    }
    this.inherited = this.supervisor.begin(INHERITANCE);
  }

  async close(): Promise<void> {
    await this.endAll().finally(() => this.supervisor.dismiss());
    await Promise.all([...this.nodes.values()].map(({ log }) => log.close()));
  }

  private async endAll(): Promise<void> {
    const nodes = [...this.nodes.values()];
    const ends = nodes.map(({ child, undoing }) => (child === null ? undoing : hasEnded(child)));
    for (const name of this.nodes.keys()) this.kill(name);
    // This finds the processes that have left their groups.
    await this.supervisor.end(0);
    await Promise.all(ends);
  }

  private watch(name: string, child: ChildProcess, pid: number): void {
    const node = this.nodeOf(name);
    node.child = child;
    node.unfinished = '';
    this.supervisor.started(pid);
    child.stdin?.on('error', () => undefined);
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      if (node.child !== child) return;
      const [first = '', ...rest] = text.split('\n');
      const lines = [node.unfinished + first, ...rest];
      const isTooLong = (lines[0]?.length ?? 0) > LINE_LENGTH_MAX;
      node.unfinished = isTooLong ? '' : (lines.pop() ?? '');
      if (isTooLong) this.listener.onLongLine(name);
      else for (const line of lines) if (node.child === child) this.listener.onLine(name, line);
    });
    let isLineOpen = false;
    let openLine = '';
    child.stderr?.on('close', () => {
      if (openLine !== '') this.listener.onLogLine(name, openLine);
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      node.log.write(text);
      const whole = text.split('\n').map((line, at) => (at === 0 ? openLine + line : line));
      openLine = (whole.pop() ?? '').slice(0, LINE_LENGTH_MAX);
      if (!node.log.isCut) for (const line of whole) this.listener.onLogLine(name, line);
      const lines = text.split('\n');
      if (isLineOpen) lines[0] = `${node.logLines.pop()?.text ?? ''}${lines[0]}`;
      isLineOpen = !text.endsWith('\n');
      const atMs = this.listener.nowMs();
      for (const line of lines.slice(-LOG_LINES_KEPT, isLineOpen ? undefined : -1))
        node.logLines.push({ atMs, text: line.slice(0, LOG_LINE_LENGTH_MAX) });
      node.logLines.splice(0, Math.max(0, node.logLines.length - LOG_LINES_KEPT));
    });
    child.on('exit', (code, signal) => {
      this.supervisor.ended(pid);
      const report = (): void => {
        if (node.child === child) this.listener.onExit(name, code, signal);
      };
      child.once('close', report);
      setTimeout(report, LAST_OUTPUT_MS).unref();
    });
  }

  private nodeOf(name: string): Node {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`There is no node ${name}.`);
    return node;
  }
}

/** Resolves with whether the process has exited, and its pipes have closed, in time. */
function hasEnded(child: ChildProcess): Promise<boolean> {
  return waitAtMost(DEATH_MS_MAX, new Promise((resolve) => child.once('close', resolve)));
}
