/** A computer in memory with a user, who types command lines, answers questions, presses Ctrl-C and looks at the files. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { waitingOn } from '../../../../src/base/system/poll.js';
import type { Finding } from '../../../../src/cluster/api/clusters.js';
import type { ClusterStatus } from '../../../../src/cluster/api/status.js';
import {
  nodeDataFolder,
  requireClusterRecord,
} from '../../../../src/cluster/local/registry/cluster-record.js';
import type { NodeActionOutput } from '../../../../src/ui/cli/clusters/node-action-command.js';
import type { CommandContext } from '../../../../src/ui/cli/command-context.js';
import { withNodesOnly } from '../../../commands/nodes-only.js';
import { collectingContext, commandsInProcess } from '../../../ui/cli/commands-in-process.js';
import { Computer } from './computer.js';
import { type MemoryNode, nodesIn } from './node.js';
import { MemoryProcess } from './system.js';

/** The tests name leaders and indexes, which another seed could change. */
const SEED = 1;
const COMMANDS = await commandsInProcess();

/** A computer on which these commands have succeeded. */
export async function deskAfter(...lines: readonly string[]): Promise<Desk> {
  const desk = new Desk();
  await desk.output(...lines);
  return desk;
}

/** Like `deskAfter`, but every command runs exactly as it is typed, so a new cluster has an endpoint. */
export async function plainDeskAfter(...lines: readonly string[]): Promise<Desk> {
  const desk = new Desk();
  desk.hasNodesOnly = false;
  await desk.output(...lines);
  return desk;
}

export class Desk extends Computer {
  readonly files = this.system.disk.files;
  /** A new cluster gets no endpoint unless a flag asks for one. */
  hasNodesOnly = true;

  constructor() {
    super(SEED, join(tmpdir(), `conclave-memory-${randomUUID()}`));
    const { machine } = this.home;
    // Looking at the nodes costs much more than the time between two looks, so waits look less often here.
    Object.assign(machine, waitingOn({ ...machine, sleep: (ms, signal) => machine.sleep(5 * ms, signal) }));
    // The speed of the real disk must not change the output.
    this.clusters.findSlowSyncs = async () => [];
  }

  /** `tookMs` is virtual time. */
  async type(line: string, changes: Partial<CommandContext> = {}) {
    const words = this.hasNodesOnly ? [...withNodesOnly(this.home, line.split(' '))] : line.split(' ');
    const name = words.splice(0, /^(node|leader) /.test(line) ? 2 : 1).join(' ');
    const { context, outcome } = collectingContext(this.clusters);
    const startedMs = this.system.queue.nowMs;
    const run = () => COMMANDS.run(name, words, { ...context, ownsTerminal: false, ...changes });
    await (name === 'doctor' || name === 'recover' ? this.withRealCopy(run) : run());
    return { ...outcome(), stdout: String(outcome().stdout), tookMs: this.system.queue.nowMs - startedMs };
  }

  /** Every command must succeed. Returns the output of the last one. */
  async output(...lines: readonly string[]): Promise<string> {
    let last = '';
    for (const line of lines) {
      const { code, stderr, stdout } = await this.type(line);
      expect(code, `${line}: ${stdout}${stderr}`).toBe(0);
      last = stdout;
    }
    return last;
  }

  async json<T = ClusterStatus>(line: string): Promise<T> {
    return JSON.parse(await this.output(`${line} --json`));
  }

  /** The command must fail with this code. Returns its error. */
  async fails(line: string, code: string, exitCode = 1) {
    const outcome = await this.type(`${line} --json`);
    const error: { code: string; message: string; hint: string; failed?: unknown } = JSON.parse(
      outcome.stdout,
    ).error;
    expect([error?.code, outcome.code], `${line}: ${error?.message}`).toEqual([code, exitCode]);
    return { ...error, tookMs: outcome.tookMs };
  }

  /** What a command has done to each node, such as `n1 stopped, n2 stopped`. */
  async outcomes(line: string): Promise<string> {
    return (await this.json<NodeActionOutput>(line)).nodes
      .map(({ id, outcome }) => `${id} ${outcome}`)
      .join(', ');
  }

  /** One field of the status of each node. */
  async column<Field extends keyof ClusterStatus['nodes'][number]>(field: Field) {
    return (await this.json('status')).nodes.map((node) => node[field]);
  }

  async findings(line = 'doctor'): Promise<readonly Finding[]> {
    const { error, findings } = JSON.parse((await this.type(`${line} --json`)).stdout);
    expect(error).toBeUndefined();
    return findings;
  }

  /** Types the command at a prompt, and returns the question that it asks. */
  async answer(line: string, answer: 'yes' | 'no'): Promise<string> {
    let asked = '';
    const confirm = async (question: string) => {
      asked = question;
      if (answer === 'no') throw new UserError('NOT_CONFIRMED', 'Nothing was done.');
    };
    const { code, stderr } = await this.type(line, { confirm });
    expect(code, stderr).toBe(answer === 'yes' ? 0 : 1);
    return asked;
  }

  interrupt(line: string, afterMs = 100) {
    const controller = new AbortController();
    this.system.queue.after(afterMs, () => controller.abort());
    return this.type(line, { interruptible: (work) => work(controller.signal) });
  }

  /** Runs an endless command until it has written twice. `change` comes in between. */
  async follow(line: string, change: () => void): Promise<readonly string[]> {
    const controller = new AbortController();
    const written: string[] = [];
    await this.type(line, {
      interruptible: (work) => work(controller.signal),
      write: (text) => (written.push(String(text)) === 1 ? change() : controller.abort()),
    });
    return written;
  }

  /** How each node behaves from its next start on. */
  behave(behaviours: Readonly<Record<string, (node: MemoryNode) => void>>): void {
    this.onNode = (node) => behaviours[node.id]?.(node);
  }

  /** Starts another program, which listens on the port. */
  occupy(port: number): MemoryProcess {
    const program = new MemoryProcess(this.system);
    expect(program.listen(port)).toBe(true);
    return program;
  }

  /** The file of the record. */
  stored(): Record<string, unknown> {
    return Object(this.home.machine.readJson(this.home.recordFile('default')));
  }

  record(cluster = 'default') {
    return requireClusterRecord(this.home, cluster);
  }

  members(): readonly string[] {
    return this.record().members.map(({ id }) => id);
  }

  pids(): readonly number[] {
    return [...this.system.processes.values()].flatMap(({ file, identity }) => (file ? identity.pid : []));
  }

  data(id: string): string {
    return nodeDataFolder(this.home, this.record(), id);
  }

  lose(...ids: readonly string[]): void {
    for (const id of ids) this.files.remove(this.data(id));
  }

  /** Writes the last line of a node that cannot run. */
  logFailure(id: string, code: string, cluster = 'default'): void {
    const line = { level: 60, time: this.system.wallMs(), code, msg: 'it failed' };
    this.files.append(this.home.nodeLogFile(cluster, id), `${JSON.stringify(line)}\n`);
  }

  /** `doctor` and `recover` examine disks and logs without the machine, so they need a copy of the stopped nodes' data on the real disk. */
  async withRealCopy<T>(work: () => Promise<T>): Promise<T> {
    const inUse = nodesIn(this.system).map(({ lockedFolder }) => lockedFolder);
    const copy = (path: string): void => {
      const bytes = this.files.readBytes(path);
      if (bytes === null) mkdirSync(path);
      else if (!path.endsWith('.json')) writeFileSync(path, bytes);
      if (!inUse.includes(path)) for (const name of this.files.listFolder(path)) copy(join(path, name));
    };
    try {
      copy(this.home.folder);
      return await work();
    } finally {
      rmSync(this.home.folder, { recursive: true, force: true });
    }
  }
}
