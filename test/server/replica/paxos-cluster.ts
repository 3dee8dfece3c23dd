/** Paxos replicas in one process, with real disks; messages arrive in the next turn of the event loop. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '../../../src/base/random/random.js';
import type { Reply } from '../../../src/base/resp/reply.js';
import type { ReplicaEvent } from '../../../src/contracts/trace/events.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import type { NodeId } from '../../../src/protocols/consensus/types.js';
import type { Host } from '../../../src/server/replica/contract/host.js';
import { StepFeed } from '../../../src/server/replica/contract/step-feed.js';
import type { PaxosReplicaSettings } from '../../../src/server/replica/engines/paxos/paxos-parts.js';
import { PaxosReplica } from '../../../src/server/replica/engines/paxos/paxos-replica.js';
import { nodeFileSystem } from '../../../src/server/wal/files/node-file-system.js';
import { TEST_SEED } from '../../seed.js';

export const TUNING: PaxosReplicaSettings['paxos'] = {
  requestTicks: 1_000,
  resendTicks: 10,
  roundsMax: 100,
  backoffTicksMax: 8,
  waitingPerKeyMax: 1_000,
  requestsMax: 10_000,
  preparesAhead: true,
  takesTurns: true,
  countersReserved: 100,
  collectAfterTicks: 20,
  collectedAtOnceMax: 64,
};

export class PaxosCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'paxos-replica-'));
  readonly replicas = new Map<NodeId, PaxosReplica>();
  readonly events: ReplicaEvent[] = [];
  /** Added to the wall clocks. */
  wallAheadMs = 0;
  /** Added to those of single nodes. */
  readonly aheadMsOf = new Map<NodeId, number>();
  private readonly random = new Random(TEST_SEED, 'hosts');

  constructor(
    private readonly nodes: readonly NodeId[],
    /** For the nodes that start from now on. */
    public settings: Partial<PaxosReplicaSettings> = {},
  ) {}

  async start(...ids: readonly NodeId[]): Promise<void> {
    for (const id of ids) {
      const replica = await PaxosReplica.open(this.settingsOf(id), this.host(id));
      this.replicas.set(id, replica);
      replica.start();
    }
  }

  async stop(...ids: readonly NodeId[]): Promise<void> {
    for (const id of ids) {
      const replica = this.replicas.get(id);
      this.replicas.delete(id);
      replica?.stop();
      await replica?.close();
    }
  }

  async remove(): Promise<void> {
    await this.stop(...this.replicas.keys());
    rmSync(this.folder, { recursive: true });
  }

  ask(id: NodeId, ...words: string[]): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const engine = this.replicas.get(id)?.engine;
      if (engine === undefined) reject(new Error(`${id} is down`));
      else engine.write({ kind: 'single', database: 0, arguments: words }, resolve);
    });
  }

  settingsOf(id: NodeId): PaxosReplicaSettings {
    return {
      id,
      configuration: newConfiguration(this.nodes),
      dataFolder: join(this.folder, id),
      tickMs: 2,
      requestTimeoutMs: 2_000,
      snapshotLogBytes: 1_000_000,
      segmentBytes: 32_768,
      paxos: TUNING,
      ...this.settings,
    };
  }

  host(id: NodeId): Host {
    return {
      fileSystem: nodeFileSystem,
      log: { info: () => {}, warn: () => {}, error: () => {} },
      nowMs: () => performance.now(),
      wallMs: () => Date.now() + this.wallAheadMs + (this.aheadMsOf.get(id) ?? 0),
      random: this.random.next,
      randomBytes: (count) => Uint8Array.from({ length: count }, () => this.random.integer(0, 255)),
      defer: (action) => {
        setImmediate(action);
      },
      every: (intervalMs, action) => {
        const timer = setInterval(action, intervalMs);
        return () => clearInterval(timer);
      },
      after: (delayMs, action) => {
        const timer = setTimeout(action, delayMs);
        return () => clearTimeout(timer);
      },
      send: (to, message) => {
        const peer = this.replicas.get(to);
        if (peer === undefined) return false;
        setImmediate(() => this.replicas.get(to)?.receive(id, message));
        return true;
      },
      flush: () => {},
      record: (event) => {
        this.events.push(event);
      },
      steps: new StepFeed(id, () => performance.now()),
      failed: (error) => {
        throw error;
      },
    };
  }
}
