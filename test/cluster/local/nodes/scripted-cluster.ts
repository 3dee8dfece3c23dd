/** A cluster in memory, whose nodes report what a test has set. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { NodeActionResult, Patience } from '../../../../src/cluster/api/control.js';
import type { NodeProcessState } from '../../../../src/cluster/api/status.js';
import type { Restartable } from '../../../../src/cluster/local/nodes/restartable.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord, MemberAddress } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { ObservedNode } from '../../../../src/cluster/local/state/observed-node.js';
import type { EngineName } from '../../../../src/contracts/report/engines.js';
import { clusterRecord } from '../cluster-record.js';

/** The first of `voters` leads, unless `leader` is set. */
export interface ScriptedGroup {
  voters: string[];
  votersOutgoing?: string[];
  learners?: string[];
  leader?: string;
  /** By default 100. */
  commitIndex?: number;
  /** The entries that nodes have applied, if they are behind. */
  applied?: Record<string, number>;
  recovering?: string[];
  /** Nodes that have not heard from the leader. */
  leaderless?: string[];
}

export interface Scene extends Partial<ScriptedGroup> {
  readonly nodes?: number;
  readonly engine?: EngineName;
  readonly shards?: ScriptedGroup[];
  /** By default a node runs and answers. */
  readonly states?: Record<string, NodeProcessState | 'silent'>;
  /** Pairs of nodes. */
  readonly cut?: string[][];
}

export class ScriptedCluster implements Restartable {
  readonly home = realHome(mkdtempSync(join(tmpdir(), 'conclave-test-')));
  readonly record: ClusterRecord;
  readonly ids: string[];
  readonly group: ScriptedGroup;
  readonly shards: ScriptedGroup[];
  readonly states: NonNullable<Scene['states']>;
  readonly ctrlC = new AbortController();
  patience: Patience = { timeoutMs: 600_000, signal: this.ctrlC.signal };
  /** Pairs of a node and the peer that it cannot send to yet. */
  unconnected: string[][] = [];
  /** Nodes at which reads fail, whatever they report. */
  unreadable: string[] = [];
  /** The nodes of each restart, with commas. */
  readonly restarts: string[] = [];
  beforeRestart: (id: string) => void = () => {};
  afterRestart: (id: string) => void = () => {};
  private readonly pids: Map<string, number>;

  constructor(private readonly scene: Scene = {}) {
    const { engine = 'raft', learners = [], nodes = 3, shards = [], states = {} } = scene;
    this.ids = Array.from({ length: nodes }, (_, place) => `n${place + 1}`);
    this.group = { voters: this.ids.filter((id) => !learners.includes(id)), ...scene };
    this.shards = shards;
    this.states = { ...states };
    this.pids = new Map(this.ids.map((id, place) => [id, place + 1]));
    const replicas = shards[0]?.voters.length;
    this.record = clusterRecord(
      this.ids.map((id, place) => ({ id, host: '127.0.0.1', clientPort: 7401 + place })),
      {
        ...{ engine, learners, electionTimeoutMs: 0 },
        ...(replicas && { sharding: { shards: shards.length, replicas, redirects: false } }),
      },
    );
    onTestFinished(() => rmSync(this.home.folder, { recursive: true }));
  }

  /** From now on, a wait ends with its first look. */
  runOutOfTime(): void {
    this.patience = { ...this.patience, timeoutMs: 0 };
  }

  async observe(): Promise<readonly ObservedNode[]> {
    return this.record.members.map((member: MemberAddress) => {
      const state = this.states[member.id] ?? 'running';
      return {
        member,
        process: state === 'silent' ? 'running' : state,
        identity: { pid: this.pids.get(member.id) },
        report: state === 'running' ? this.reportOf(member.id) : null,
      } as ObservedNode;
    });
  }

  async missingRead({ member: { id } }: ObservedNode): Promise<string | null> {
    return this.unreadable.includes(id) ? `${id} does not reach a majority` : null;
  }

  async restart(ids: readonly string[]): Promise<readonly NodeActionResult[]> {
    for (const id of ids) this.beforeRestart(id);
    this.restarts.push(ids.join());
    return ids.map((id) => {
      const pid = 100 + (this.pids.get(id) ?? 0);
      this.pids.set(id, pid);
      this.states[id] = 'running';
      this.afterRestart(id);
      return { id, outcome: 'restarted', pid };
    });
  }

  private reportOf(id: string): object {
    const peers = this.ids
      .filter((peer) => peer !== id)
      .map((peer) => {
        const link = this.scene.cut?.some((pair) => pair.includes(id) && pair.includes(peer)) ? 'cut' : 'ok';
        const connected = !this.unconnected.some(([from, to]) => from === id && to === peer);
        return { id: peer, connected, sending: link, receiving: link };
      });
    const held = this.shards.flatMap((group, shard) =>
      group.voters.includes(id) ? { ...replicaOf(id, group), shard } : [],
    );
    const holders = this.ids.map((name) => ({ name, weight: 1 }));
    const { engine, sharding } = this.record;
    return {
      ...replicaOf(id, this.group),
      ...{ engine, id, peers, nodes: this.ids, faults: [], snapshotsSent: [] },
      recovering: this.group.recovering?.includes(id) ? 'it has lost its log' : null,
      sharding: sharding ? { ...sharding, placementVersion: 1, placementAlgorithm: 1, holders, held } : null,
    };
  }
}

function replicaOf(id: string, group: ScriptedGroup): object {
  const { commitIndex = 100, learners = [], voters, votersOutgoing = [], leader = voters[0] } = group;
  return {
    ...{ role: leader === id ? 'leader' : 'follower', term: 2, lastLogTerm: 2 },
    leader: group.leaderless?.includes(id) ? null : leader,
    ...{ commitIndex, lastLogIndex: commitIndex, lastApplied: group.applied?.[id] ?? commitIndex },
    ...{ voters, votersOutgoing, learners, isRecovering: group.recovering?.includes(id) ?? false },
  };
}
