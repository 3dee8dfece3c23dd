/** Real etcd processes, and gateways in front of them, for tests and benchmarks. Everything ends with `stop`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { identityOf, stateOf } from '../../../src/base/process/process-identity.js';
import { findProgram } from '../../../src/base/system/programs.js';
import type { EtcdAccess, NodeConfiguration } from '../../../src/contracts/configuration/configuration.js';

export const hasEtcd = findProgram('etcd', process.env) !== null;

const HOST = '127.0.0.1';
const NODE_PROGRAM = fileURLToPath(new URL('../../../dist/node/main.js', import.meta.url));
const PORTS_PER_MEMBER = 4;
const MEBIBYTE = 1024 * 1024;
const LIMITS = {
  connectionsMax: 1000,
  requestBytesMax: 64 * MEBIBYTE,
  pipelineDepthMax: 10_000,
  outputBytesMax: 128 * MEBIBYTE,
  inputBytesTotalMax: 256 * MEBIBYTE,
  outputBytesTotalMax: 256 * MEBIBYTE,
  halfRequestMs: 60_000,
  snapshotLogBytes: 64 * MEBIBYTE,
};

/** A process that can be killed, paused and started again with the same command line. */
export class RestartableProcess {
  private child: ChildProcess | null = null;

  constructor(
    private readonly program: string,
    private readonly options: readonly string[],
    private readonly logFile: string,
  ) {}

  start(): void {
    const log = openSync(this.logFile, 'a');
    // In a session of its own, like the nodes of a cluster: Linux shares the processor between sessions.
    this.child = spawn(this.program, this.options, { stdio: ['ignore', log, log], detached: true });
  }

  /** One thread takes the signal, and the others keep answering until that one gets a processor. */
  async pause(): Promise<void> {
    const identity = this.child?.pid === undefined ? null : identityOf(this.child.pid);
    this.child?.kill('SIGSTOP');
    while (identity !== null && stateOf(identity) === 'running') await sleep(1);
  }

  resume(): void {
    this.child?.kill('SIGCONT');
  }

  async kill(): Promise<void> {
    const { child } = this;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }
}

/** An etcd member and the gateway that prefers it. */
export interface EtcdNode {
  readonly id: string;
  readonly endpoint: string;
  /** Where the gateway serves Redis clients. */
  readonly port: number;
  readonly member: RestartableProcess;
  readonly gateway: RestartableProcess;
}

interface StartOptions {
  /** Added to the command line of every member. */
  readonly options?: readonly string[];
  /** How the gateways connect, as far as it differs from `accessTo`. */
  readonly access?: Partial<EtcdAccess>;
  /** The members then need a certificate in `options`. */
  readonly isSecure?: boolean;
  readonly requestTimeoutMs?: number;
}

/** For tests without faults: a stall of the machine fails no request. */
export const PATIENT: StartOptions = { requestTimeoutMs: 15_000 };
/** Nor does it cause an election among several members, which would lose writes. */
export const STEADY: StartOptions = { ...PATIENT, options: ['--election-timeout', '3000'] };

export class EtcdCluster {
  private constructor(
    readonly folder: string,
    readonly nodes: readonly EtcdNode[],
  ) {}

  /** `ports`: four for each node. */
  static start(
    ports: readonly number[],
    { access = {}, isSecure = false, options = [], requestTimeoutMs = 3000 }: StartOptions = {},
  ): EtcdCluster {
    const urlOf = (port: number): string => `${isSecure ? 'https' : 'http'}://${HOST}:${port}`;
    const folder = mkdtempSync(join(tmpdir(), 'conclave-etcd-'));
    const planned = Array.from({ length: ports.length / PORTS_PER_MEMBER }, (_, position) => {
      const [client = 0, peer = 0, port = 0, gatewayPeer = 0] = ports.slice(PORTS_PER_MEMBER * position);
      return { id: `n${position + 1}`, client, peer, port, gatewayPeer };
    });
    const initial = planned.map(({ id, peer }) => `${id}=http://${HOST}:${peer}`).join();
    const members = planned.map(({ gatewayPeer, id, port }) => ({
      id,
      host: HOST,
      clientPort: port,
      peerPort: gatewayPeer,
    }));
    const nodes = planned.map(({ client, id, peer, port }): EtcdNode => {
      const endpoint = urlOf(client);
      const others = planned.filter((one) => one.id !== id).map((one) => urlOf(one.client));
      const file = join(folder, id, 'node.json');
      mkdirSync(join(folder, id));
      writeFileSync(
        file,
        JSON.stringify(
          gatewayConfiguration(
            id,
            members,
            { ...accessTo([endpoint, ...others]), ...access },
            folder,
            requestTimeoutMs,
          ),
        ),
      );
      const command = [
        ...['--name', id, '--data-dir', join(folder, id, 'etcd'), '--log-level', 'error'],
        ...['--listen-client-urls', endpoint, '--advertise-client-urls', endpoint],
        ...['--listen-peer-urls', `http://${HOST}:${peer}`],
        ...['--initial-advertise-peer-urls', `http://${HOST}:${peer}`, '--initial-cluster', initial],
        // A member that comes back does not depose the leader. This is the default from etcd 3.5 on.
        '--pre-vote',
        ...options,
      ];
      return {
        id,
        endpoint,
        port,
        member: new RestartableProcess('etcd', command, join(folder, id, 'etcd.log')),
        gateway: new RestartableProcess(process.execPath, [NODE_PROGRAM, file], join(folder, id, 'node.log')),
      };
    });
    for (const { member } of nodes) member.start();
    return new EtcdCluster(folder, nodes);
  }

  startGateways(): void {
    for (const { gateway } of this.nodes) gateway.start();
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.flatMap(({ gateway, member }) => [gateway.kill(), member.kill()]));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function gatewayConfiguration(
  nodeId: string,
  members: NodeConfiguration['members'],
  etcd: EtcdAccess,
  folder: string,
  requestTimeoutMs: number,
): NodeConfiguration {
  return {
    version: 1,
    clusterName: 'default',
    clusterId: 'etcd-test',
    clusterSecret: '0'.repeat(64),
    nodeId,
    engine: 'etcd',
    members,
    founders: members.map(({ id }) => id),
    dataFolder: join(folder, nodeId, 'data'),
    heartbeatMs: 50,
    electionTimeoutMs: 300,
    messageDelayMs: 0,
    password: null,
    limits: { ...LIMITS, requestTimeoutMs },
    etcd,
  };
}

function accessTo(endpoints: readonly string[]): EtcdAccess {
  return {
    endpoints,
    prefix: 'conclave/',
    caFile: null,
    certificateFile: null,
    keyFile: null,
    user: null,
    passwordFile: null,
  };
}
