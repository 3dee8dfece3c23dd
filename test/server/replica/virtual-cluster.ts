/** The scripted cluster as tests need it: by default three nodes, whose timers run, and whose messages arrive by themselves. */

import type { Reply } from '../../../src/base/resp/reply.js';
import type { Engine } from '../../../src/server/replica/contract/engine.js';
import type { Host } from '../../../src/server/replica/contract/host.js';
import type { ReplicaMessage } from '../../../src/server/replica/contract/replica-message.js';
import { PaxosReplica } from '../../../src/server/replica/engines/paxos/paxos-replica.js';
import type { RaftReplicaSettings } from '../../../src/server/replica/engines/raft/raft-parts.js';
import { RaftReplica } from '../../../src/server/replica/engines/raft/raft-replica.js';
import type { SingleCommand } from '../../../src/server/store/command.js';
import { commandTable } from '../../../src/server/store/commands/command-table.js';
import type { Interpreter } from '../../../src/server/store/commands/scripts/interpreter.js';
import { ScriptedCluster } from '../../../src/verify/sim/world/scripted-cluster.js';
import { plain } from '../store/machine.js';
import { TUNING } from './paxos-cluster.js';

const RAFT = {
  electionTimeoutTicksMin: 10,
  electionTimeoutTicksMax: 20,
  heartbeatTicks: 3,
  messageBytesMax: 1e6,
  inflightMessagesMax: 2,
  inflightBytesMax: 1e7,
  uncommittedBytesMax: 1e7,
  snapshotChunkBytesMax: 1e6,
  logMemoryBytesMax: 1e6,
};

export const single = (text: string): SingleCommand => ({
  kind: 'single',
  database: 0,
  arguments: text.split(' '),
});

interface Setup {
  nodes?: number;
  seed?: number;
  names?: string[];
}

export class VirtualCluster extends ScriptedCluster {
  /** Applies from the next restart. */
  dataBytesMax = 1e9;
  leaseMs: number | undefined;
  /** Likewise, under Raft. */
  raftSettings: Partial<RaftReplicaSettings> = {};
  interpreter: Interpreter | null = null;
  /** A node that gets no messages. */
  cutOff: string | null = null;
  isLost = (_message: ReplicaMessage): boolean => false;
  /** Nodes whose messages are lost in both directions. */
  readonly isolated = new Set<string>();
  /** The present generation of the endpoint's connections to each node. */
  readonly generations = new Map<string, number>();
  /** What each node's replica was last opened with. */
  readonly hosts = new Map<string, Host>();

  constructor(
    private readonly engine: 'raft' | 'paxos',
    { nodes = 3, seed = 1, names = Array.from({ length: nodes }, (_, at) => `n${at + 1}`) }: Setup = {},
  ) {
    super(names, names.length, {}, seed);
  }

  /** Starts all nodes anew. Under Raft, n1 leads. */
  async restart(): Promise<this> {
    for (const node of this.nodes) node.kill();
    for (const node of this.nodes) node.deploy();
    await this.pass(600);
    await this.lead('n1');
    return this;
  }

  async lead(id: string): Promise<void> {
    for (const node of this.nodes) node.transferLeadership(id);
    await this.pass(100);
  }

  /** Sends all commands at once. */
  async ask(id: string, ...texts: readonly string[]): Promise<unknown[]> {
    const replies: unknown[] = [];
    let left = texts.length;
    await this.call(id, (engine, done) => {
      for (const [at, command] of texts.map(single).entries()) {
        const answer = (reply: Reply): void => {
          replies[at] = plain(reply);
          left -= 1;
          if (left === 0) done(null);
        };
        if (commandTable.get(command.arguments[0] ?? '')?.kind === 'write') engine.write(command, answer);
        else engine.read(command, 'linearizable', answer);
      }
    });
    return replies;
  }

  async call<Result = Reply>(
    id: string,
    action: (engine: Engine, done: (result: Result) => void) => void,
  ): Promise<Result> {
    const results: Result[] = [];
    action(this.node(id).replica?.engine as Engine, (result) => results.push(result));
    await this.until(() => results.length > 0);
    return results[0] as Result;
  }

  protected transmit(from: string, to: string, message: ReplicaMessage): boolean {
    if (this.isolated.has(from) || this.isolated.has(to) || this.isLost(message)) return true;
    if (to !== this.cutOff) this.queue.after(0.1, () => this.node(to).receive(from, message));
    return true;
  }

  protected open(id: string, simulated: Host): Promise<RaftReplica | PaxosReplica> {
    const { interpreter } = this;
    const host = {
      ...simulated,
      isFenced: (node: string, generation: number) => generation < (this.generations.get(node) ?? 0),
      ...(interpreter && { interpreter }),
    };
    this.hosts.set(id, host);
    const settings = {
      id,
      dataFolder: `/${id}`,
      tickMs: 10,
      requestTimeoutMs: 3000,
      snapshotLogBytes: 1e9,
      segmentBytes: 65_536,
      dataBytesMax: this.dataBytesMax,
    };
    return this.engine === 'raft'
      ? RaftReplica.open(
          { ...settings, bootstrap: this.founders, leaseMs: this.leaseMs, raft: RAFT, ...this.raftSettings },
          host,
        )
      : PaxosReplica.open({ ...settings, configuration: this.founders, paxos: TUNING }, host);
  }
}
