/** A cluster of real node processes, started and stopped by the real command in a separate home folder. */

import { spawn } from 'node:child_process';
import { existsSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { type LinkTarget, linkTlsOf } from '../../src/base/host/link.js';
import { identityOf, stateOf } from '../../src/base/process/process-identity.js';
import type { Backend } from '../../src/cluster/api/backend.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { nodeReport, type ReportDetail } from '../../src/cluster/client/node-report.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { findNodeProcesses } from '../../src/cluster/local/processes/process-table.js';
import { isPortFree } from '../../src/cluster/local/real-machine/network.js';
import type { Home } from '../../src/cluster/local/registry/home.js';
import type {
  MemberAddress,
  NodeConfiguration,
  NodeLimits,
} from '../../src/contracts/configuration/configuration.js';
import type { RaftReport } from '../../src/contracts/report/raft-report.js';
import type { ClusterEvent } from '../../src/contracts/trace/events.js';
import { freeBasePort } from '../cluster/local/free-ports.js';
import { Conclave, type ConclaveOptions, type Outcome } from '../commands/conclave.js';
import { connectToNode } from '../connect-to-node.js';

const NODE_ENTRY = fileURLToPath(new URL('../../dist/node/main.js', import.meta.url));
const ANSWER_MS_MAX = 20_000;
/** Long enough for a running node to answer, even on a busy machine. */
const STATUS_MS_MAX = 5000;
const CLUSTER = 'default';
const EVENTS_MAX = 1000;
const LOG_LINES_SHOWN = 12;

export interface UpOptions extends Pick<ConclaveOptions, 'timing'> {
  readonly nodes: number;
  /** Further flags of `conclave up`. */
  readonly flags?: readonly string[];
}

export class Cluster {
  readonly home: Home;
  private readonly ports: number[] = [];

  private constructor(private readonly conclave: Conclave) {
    this.home = conclave.home;
  }

  /**
   * Starts a cluster for the current test. When the test ends, stops the cluster and checks that nothing is
   * left.
   */
  static async up(options: UpOptions): Promise<Cluster> {
    const cluster = await Cluster.upForAll(options);
    onTestFailed(() => cluster.showLogs());
    onTestFinished(() => cluster.close());
    return cluster;
  }

  /** Like `up`, but for several tests: the caller has to call `close`. */
  static async upForAll(options: UpOptions): Promise<Cluster> {
    const cluster = new Cluster(new Conclave({ timing: options.timing }));
    try {
      const basePort = String(await freeBasePort(options.nodes));
      await cluster.command(
        'up',
        ...['--nodes', String(options.nodes), '--base-port', basePort],
        ...(options.flags ?? []),
      );
      cluster.ports.push(...cluster.members.flatMap((member) => [member.clientPort, member.peerPort]));
      return cluster;
    } catch (error) {
      cluster.conclave.remove();
      throw error;
    }
  }

  /** Without the proxy. */
  get members(): readonly MemberAddress[] {
    const record: { members: readonly MemberAddress[]; proxy?: string } = JSON.parse(
      readFileSync(this.home.recordFile(CLUSTER), 'utf8'),
    );
    return record.members.filter(({ id }) => id !== record.proxy);
  }

  private get access(): { password: null; tls: LinkTarget['tls'] } {
    return {
      password: null,
      tls: linkTlsOf(JSON.parse(readFileSync(this.home.recordFile(CLUSTER), 'utf8'))),
    };
  }

  get ids(): string[] {
    return this.members.map((member) => member.id);
  }

  get backend(): Backend {
    return new LocalClusters(this.home).open(CLUSTER);
  }

  /** Call the result once, to get the commands for which `dev` would have printed a note since now. */
  followUnsupported(): () => string[] {
    const commands = new Set<string>();
    const stop = this.backend.observer.followUnsupported(({ command }) => commands.add(command));
    return () => {
      stop();
      return [...commands];
    };
  }

  member(id: string): MemberAddress {
    return this.members.find((member) => member.id === id)!;
  }

  configuration(id: string): NodeConfiguration {
    return JSON.parse(readFileSync(this.home.nodeConfigurationFile(CLUSTER, id), 'utf8'));
  }

  /** The entries of the log file of a node, oldest first. */
  log(id: string): Record<string, unknown>[] {
    const text = readFileSync(this.home.nodeLogFile(CLUSTER, id), 'utf8');
    return text.split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line)] : []));
  }

  /** Runs `conclave` and returns its outcome, even a failure. */
  async run(...args: string[]): Promise<Outcome> {
    const outcome = await this.conclave.run(args);
    return { ...outcome, stdout: Buffer.from(outcome.stdout, 'latin1').toString() };
  }

  /** Runs a `conclave` command, and throws if it fails. */
  async command(...args: string[]): Promise<string> {
    const { stdout, stderr, code } = await this.run(...args);
    if (code !== 0) throw new Error(`conclave ${args.join(' ')}: exit code ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  async start(...ids: string[]): Promise<void> {
    await this.command('node', 'start', ids.join(','));
  }

  /**
   * Starts all nodes, which must be down, with limits that have no flags (the command would overwrite them).
   * Returns a promise for the exit code of each node.
   */
  async startWith(limits: Partial<NodeLimits>): Promise<Map<string, Promise<number | null>>> {
    const exits = this.ids.map((id) => {
      const configuration = this.configuration(id);
      const changed = { ...configuration, limits: { ...configuration.limits, ...limits } };
      writeFileSync(this.home.nodeConfigurationFile(CLUSTER, id), JSON.stringify(changed));
      return [id, this.spawnNode(id)] as const;
    });
    // A majority can elect a leader before the last node listens.
    await this.untilAnswering(this.ids);
    await this.leader();
    return new Map(exits);
  }

  /** Starts a node process with a configuration file. Resolves with its exit code when it ends. */
  spawnNode(id: string, file = this.home.nodeConfigurationFile(CLUSTER, id)): Promise<number | null> {
    const log = openSync(this.home.nodeLogFile(CLUSTER, id), 'a');
    const child = spawn(process.execPath, [NODE_ENTRY, file], {
      detached: true,
      stdio: ['ignore', log, log],
    });
    child.unref();
    return new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('exit', resolve);
    });
  }

  /**
   * Starts nodes that are down without running a command, which is faster, and waits until they answer
   * clients.
   */
  async revive(...ids: readonly string[]): Promise<void> {
    for (const id of ids) void this.spawnNode(id);
    await this.untilAnswering(ids);
  }

  private async untilAnswering(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      await expect.poll(() => this.answers(id), { interval: 20, timeout: 60_000 }).toBe(true);
    }
  }

  private async answers(id: string): Promise<boolean> {
    try {
      (await connectToNode(this.member(id), { ...this.access, timeoutMs: ANSWER_MS_MAX })).close();
      return true;
    } catch {
      return false;
    }
  }

  /** Null if the node is not running. */
  pid(id: string): number | null {
    return findNodeProcesses(this.home).find((found) => found.node === id)?.identity.pid ?? null;
  }

  /** Sends a signal, and resolves once it has taken effect. */
  async signal(id: string, signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT' | 'SIGTERM'): Promise<void> {
    const identity = identityOf(this.pid(id)!)!;
    process.kill(identity.pid, signal);
    const expected = { SIGKILL: 'ended', SIGTERM: 'ended', SIGSTOP: 'paused', SIGCONT: 'running' }[signal];
    await expect.poll(() => stateOf(identity), { interval: 2, timeout: 30_000 }).toBe(expected);
  }

  /** A connection that is closed when the test ends. */
  async connect(id: string): Promise<NodeConnection> {
    const connection = await connectToNode(this.member(id), {
      ...this.access,
      isVisible: true,
      timeoutMs: ANSWER_MS_MAX,
    });
    onTestFinished(() => connection.close());
    return connection;
  }

  /** The report of a node; null if it does not answer. A digest requires a pass over all keys. */
  async status(id: string, detail: ReportDetail = 'with digest'): Promise<RaftReport | null> {
    try {
      const connection = await connectToNode(this.member(id), { ...this.access, timeoutMs: STATUS_MS_MAX });
      try {
        return await nodeReport(connection, 'raft', STATUS_MS_MAX, detail);
      } finally {
        connection.close();
      }
    } catch {
      return null;
    }
  }

  /** The elections that the nodes started after `sinceMs`, in milliseconds since the epoch. */
  async elections(among: readonly string[], sinceMs: number): Promise<ClusterEvent[]> {
    const events = await Promise.all(among.map((id) => this.events(id)));
    return events.flat().filter((event) => event.type === 'electionStarted' && event.time > sinceMs);
  }

  /** The past events of a node, oldest first. */
  async events(id: string): Promise<ClusterEvent[]> {
    const connection = await this.connect(id);
    const reply = await connection.call(['EVENTS', 'COUNT', String(EVENTS_MAX)], ANSWER_MS_MAX);
    return (reply as string[]).map((text) => JSON.parse(text));
  }

  statuses(): Promise<(RaftReport | null)[]> {
    return Promise.all(this.ids.map((id) => this.status(id)));
  }

  /** Waits until every node answers, and under Paxos is connected to every other node. */
  async healthy(): Promise<void> {
    await this.command('wait', '--for', 'healthy', '--timeout', '60s');
  }

  /** Waits until one of the nodes reports to be the leader, and returns its report. */
  async leader(among: readonly string[] = this.ids): Promise<RaftReport> {
    let leader: RaftReport | undefined;
    const findLeader = async (): Promise<string | undefined> => {
      const statuses = await Promise.all(among.map((id) => this.status(id, 'without digest')));
      const leaders = statuses.filter((status) => status?.role === 'leader').map((status) => status!);
      leader = leaders.sort((one, other) => other.term - one.term)[0];
      return leader?.id;
    };
    await expect.poll(findLeader, { interval: 20, timeout: 60_000 }).toBeDefined();
    return leader!;
  }

  others(id: string): string[] {
    return this.ids.filter((other) => other !== id);
  }

  /** Waits until every node has applied the same entries and has the same digest. Returns their reports. */
  async converged(): Promise<readonly RaftReport[]> {
    let statuses: (RaftReport | null)[] = [];
    const spread = async (): Promise<number> => {
      statuses = await this.statuses();
      if (statuses.includes(null)) return Number.NaN;
      const positions = statuses.flatMap((status) => [status!.lastApplied, status!.lastLogIndex]);
      return Math.max(...positions) - Math.min(...positions);
    };
    await expect.poll(spread, { interval: 50, timeout: 60_000 }).toBe(0);
    expect(new Set(statuses.map((status) => status!.digest)).size, 'different digests').toBe(1);
    return statuses.map((status) => status!);
  }

  /** Stops the cluster with `conclave down`, and checks that no process, port or file is left. */
  async close(): Promise<void> {
    if (!existsSync(this.home.folder)) return;
    try {
      await this.command('down', '--wipe', '--yes');
      expect(findNodeProcesses(this.home), 'processes are left').toEqual([]);
      const isFree = await Promise.all(this.ports.map(isPortFree));
      expect(this.ports.filter((_, position) => !isFree[position])).toEqual([]);
      expect(filesIn(this.home.folder), 'files are left').toEqual([]);
    } finally {
      this.conclave.remove();
    }
  }

  private showLogs(): void {
    if (!existsSync(this.home.recordFile(CLUSTER))) return;
    for (const id of this.ids) {
      const lines = readFileSync(this.home.nodeLogFile(CLUSTER, id), 'utf8').trimEnd().split('\n');
      console.error(`the last lines of the log of ${id}:\n${lines.slice(-LOG_LINES_SHOWN).join('\n')}`);
    }
  }
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => join(entry.parentPath, entry.name));
}

/** The path of an external program; null if it is not installed. */
export function findProgram(name: string): string | null {
  const places = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name));
  return places.find((place) => existsSync(place)) ?? null;
}

/** Whether an external program that a test needs is installed. */
export function hasProgram(name: string): boolean {
  return findProgram(name) !== null;
}
