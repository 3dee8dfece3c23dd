/** Shared by all benchmarks: a temporary cluster, functions to run programs, and statistics. */

import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { nodeReport } from '../../src/cluster/client/node-report.js';
import { realHome } from '../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import type { MemberAddress } from '../../src/contracts/configuration/configuration.js';
import { etcdUrlsOf, socketOf } from '../../src/contracts/configuration/etcd-sockets.js';
import type { PaxosReport } from '../../src/contracts/report/paxos-report.js';
import type { RaftReport } from '../../src/contracts/report/raft-report.js';
import type { ClusterEvent } from '../../src/contracts/trace/events.js';
import { withNodesOnly } from '../commands/nodes-only.js';
import { connectToNode } from '../connect-to-node.js';

export const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));
/** What a benchmark with `--heartbeat` compares the defaults with. */
export const FIXED_HEARTBEAT = '--no-adaptive-heartbeat';
const COMMAND_MS_MAX = 300_000;
const CLUSTER = 'default';
const POLL_MS = 10;
const ANSWER_MS_MAX = 5000;

/** Runs a program and returns its output. Throws if the program fails. */
export async function program(
  file: string,
  args: readonly string[],
  env = process.env,
  cwd?: string,
): Promise<string> {
  const options = { cwd, env, timeout: COMMAND_MS_MAX, killSignal: 'SIGKILL' } as const;
  return (await promisify(execFile)(file, args, options)).stdout;
}

/** Builds `NAME.go` of this folder with Debian's packages, and returns the program, which is in `folder`. */
export async function buildGoProgram(name: string, folder: string): Promise<string> {
  const source = fileURLToPath(new URL(`../../test/benchmarks/${name}.go`, import.meta.url));
  const file = join(folder, name);
  const environment = { ...process.env, GO111MODULE: 'off', GOPATH: '/usr/share/gocode' };
  await program('go', ['build', '-o', file, source], environment);
  return file;
}

export function requireProgram(name: string): void {
  if ((process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, name)))) return;
  console.error(`This benchmark needs ${name}.`);
  process.exit(1);
}

export class BenchmarkCluster {
  readonly home = realHome(mkdtempSync(join(tmpdir(), 'conclave-benchmark-')));

  /** `launcher` is the `bin/run.js` of a build. */
  private constructor(readonly launcher: string) {}

  /** Runs `work` with an empty home folder, then stops and deletes everything that it started. */
  static async run<T>(work: (cluster: BenchmarkCluster) => Promise<T>, launcher = RUN): Promise<T> {
    const cluster = new BenchmarkCluster(resolve(launcher));
    try {
      return await work(cluster);
    } finally {
      if (existsSync(cluster.home.recordFile(CLUSTER))) await cluster.conclave('down', '--wipe', '--yes');
      rmSync(cluster.home.folder, { recursive: true, force: true });
    }
  }

  /** A new cluster gets an endpoint only if a flag asks for one, since most benchmarks measure the nodes. */
  conclave(...args: string[]): Promise<string> {
    return program(process.execPath, [this.launcher, ...withNodesOnly(this.home, args)], {
      ...process.env,
      CONCLAVE_HOME: this.home.folder,
    });
  }

  etcdSocketOf(node: string): string {
    return join(this.home.etcdSocketsFolder(CLUSTER), socketOf(etcdUrlsOf(node).client));
  }

  get members(): ClusterRecord['members'] {
    const record: ClusterRecord = JSON.parse(readFileSync(this.home.recordFile(CLUSTER), 'utf8'));
    return record.members;
  }

  connect(member: MemberAddress): Promise<NodeConnection> {
    return connectToNode(member, { password: null, timeoutMs: ANSWER_MS_MAX });
  }

  status(member: MemberAddress): Promise<RaftReport> {
    return this.ask(member, (connection) => nodeReport(connection, 'raft', ANSWER_MS_MAX));
  }

  /** The status of a node in a Paxos cluster. */
  paxosStatus(member: MemberAddress): Promise<PaxosReport> {
    return this.ask(member, (connection) => nodeReport(connection, 'paxos', ANSWER_MS_MAX));
  }

  private async ask<T>(
    member: MemberAddress,
    question: (connection: NodeConnection) => Promise<T>,
  ): Promise<T> {
    const connection = await this.connect(member);
    try {
      return await question(connection);
    } finally {
      connection.close();
    }
  }

  async leader(): Promise<RaftReport> {
    for (;;) {
      const statuses = await Promise.all(this.members.map((member) => this.status(member)));
      const leader = statuses.find((status) => status.role === 'leader');
      if (leader !== undefined) return leader;
      await sleep(POLL_MS);
    }
  }

  async leaderPort(): Promise<number> {
    const { id } = await this.leader();
    return this.members.find((member) => member.id === id)?.clientPort ?? 0;
  }

  /** The sum of these fields of INFO over all nodes. It needs redis-cli. */
  async total(...fields: string[]): Promise<number> {
    let sum = 0;
    for (const { clientPort } of this.members) {
      const info = await program('redis-cli', ['-p', String(clientPort), 'INFO', 'cpu', 'memory']);
      for (const field of fields) sum += Number(new RegExp(`^${field}:([\\d.]+)`, 'm').exec(info)?.[1]);
    }
    return sum;
  }

  /** The processor time of all nodes since their start. */
  cpuSeconds(): Promise<number> {
    return this.total('used_cpu_user', 'used_cpu_sys');
  }

  async events(): Promise<readonly ClusterEvent[]> {
    return JSON.parse(await this.conclave('events', '--count', '10000', '--json'));
  }
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await work();
  return performance.now() - started;
}

export function median(numbers: readonly number[]): number {
  const sorted = [...numbers].sort((one, other) => one - other);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? Number.NaN)) / 2;
}

/** The medians of two measurements that take turns. */
export async function alternately(
  one: () => Promise<number>,
  other: () => Promise<number>,
  rounds = 3,
): Promise<[number, number]> {
  const ones: number[] = [];
  const others: number[] = [];
  while (ones.length < rounds) {
    ones.push(await one());
    others.push(await other());
  }
  return [median(ones), median(others)];
}

/** For example `median of 20: 412 ms (301 to 600)`. */
export function summary(numbers: readonly number[], unit: string): string {
  const [least, middle, most] = [Math.min(...numbers), median(numbers), Math.max(...numbers)].map(Math.round);
  return `median of ${numbers.length}: ${middle} ${unit} (${least} to ${most})`;
}

/** Prints two figures and their ratio. */
export function report(
  title: string,
  [one, other]: readonly [number, number],
  unit: string,
  goal: string,
): void {
  const ratio = (one / other).toFixed(2);
  console.log(
    `${title}: ${Math.round(one)} and ${Math.round(other)} ${unit}, ratio ${ratio} (goal: ${goal})`,
  );
}
