/** A steady load of writes from several connections, which records what the cluster acknowledged. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Reply } from '../../src/base/resp/reply.js';
import { ClientError } from '../../src/cluster/api/client-error.js';
import { connectToNode } from '../../src/cluster/client/connect-to-node.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { clusterError } from '../../src/cluster/client/translate-errors.js';
import type { MemberAddress } from '../../src/contracts/configuration/configuration.js';

const WRITERS = 6;
/**
 * The pause between two writes of a writer, since nodes and tests share the cores. With all writers together,
 * some write is pending at nearly every moment.
 */
const PACE_MS = 12;
const CALL_MS_MAX = 6000;
const SHARED_COUNTER = 'counter:shared';
const KEYS_PER_READ = 500;

/** Its members may change at any time. */
export interface ObservedCluster {
  readonly members: readonly MemberAddress[];
}

type Outcome = 'acknowledged' | 'rejected' | 'unknown';

export class Load {
  /** The outcome of the write of each key. */
  private readonly writes = new Map<string, Outcome>();
  private readonly sharedReplies: number[] = [];
  private readonly writers: Writer[];
  private readonly runs: Promise<void>[];
  private isStopping = false;
  private unknownIncrements = 0;

  constructor(cluster: ObservedCluster) {
    this.writers = Array.from({ length: WRITERS }, (_, number) => new Writer(cluster, number));
    this.runs = this.writers.map((writer, number) => this.keepWriting(writer, number));
  }

  /** The number of acknowledged writes of unique keys. */
  acknowledged = 0;

  /** Waits until `more` additional writes are acknowledged. */
  async progress(more: number): Promise<void> {
    const goal = this.acknowledged + more;
    await expect.poll(() => this.acknowledged, { interval: 10, timeout: 60_000 }).toBeGreaterThan(goal);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    await Promise.all(this.runs);
    for (const writer of this.writers) writer.close();
  }

  /** Reads everything through `connection` and compares it with the recorded outcomes. */
  async verify(connection: NodeConnection): Promise<void> {
    const keys = [...this.writes.keys()];
    const lost: string[] = [];
    const resurrected: string[] = [];
    for (let first = 0; first < keys.length; first += KEYS_PER_READ) {
      const part = keys.slice(first, first + KEYS_PER_READ);
      const values = await Promise.all(part.map((key) => connection.call(['GET', key], CALL_MS_MAX)));
      for (const [position, key] of part.entries()) {
        const outcome = this.writes.get(key);
        if (values[position] !== null) expect(values[position]).toBe(textOf(key));
        if (outcome === 'acknowledged' && values[position] === null) lost.push(key);
        if (outcome === 'rejected' && values[position] !== null) resurrected.push(key);
      }
    }
    expect(lost, 'acknowledged but lost').toEqual([]);
    expect(resurrected, 'rejected but stored').toEqual([]);
    await this.verifyCounters(connection);
  }

  private async verifyCounters(connection: NodeConnection): Promise<void> {
    for (const [number, { acknowledged, unknown }] of this.writers.entries()) {
      const counted = Number(await connection.call(['GET', `counter:${number}`], CALL_MS_MAX));
      expect(counted).toBeGreaterThanOrEqual(acknowledged);
      expect(counted).toBeLessThanOrEqual(acknowledged + unknown);
    }
    const shared = Number(await connection.call(['GET', SHARED_COUNTER], CALL_MS_MAX));
    const acknowledged = this.sharedReplies.length;
    expect(new Set(this.sharedReplies).size, 'two increments returned the same value').toBe(acknowledged);
    expect(shared).toBeGreaterThanOrEqual(Math.max(0, ...this.sharedReplies));
    expect(shared).toBeLessThanOrEqual(acknowledged + this.unknownIncrements);
  }

  private async keepWriting(writer: Writer, number: number): Promise<void> {
    for (let count = 0; !this.isStopping; count += 1) {
      const key = `key:${number}:${count}`;
      const [set, own, shared] = await Promise.all([
        writer.write(['SET', key, textOf(key)]),
        writer.write(['INCR', `counter:${number}`]),
        writer.write(['INCR', SHARED_COUNTER]),
      ]);
      this.writes.set(key, set.outcome);
      if (set.outcome === 'acknowledged') this.acknowledged += 1;
      writer.count(own.outcome);
      if (shared.outcome === 'acknowledged') this.sharedReplies.push(Number(shared.reply));
      if (shared.outcome === 'unknown') this.unknownIncrements += 1;
      await sleep(PACE_MS);
    }
  }
}

function textOf(key: string): string {
  return `value of ${key}`;
}

/**
 * Writes through any node that answers. Switches to the next one if the connection is lost or there is no
 * leader.
 */
class Writer {
  acknowledged = 0;
  unknown = 0;
  private connection: Promise<NodeConnection> | null = null;

  constructor(
    private readonly cluster: ObservedCluster,
    private next: number,
  ) {}

  count(outcome: Outcome): void {
    if (outcome === 'acknowledged') this.acknowledged += 1;
    if (outcome === 'unknown') this.unknown += 1;
  }

  async write(command: readonly string[]): Promise<{ outcome: Outcome; reply: Reply }> {
    this.connection ??= this.connect();
    const used = this.connection;
    try {
      const connection = await used;
      const reply = await connection.call(command, CALL_MS_MAX);
      const refusal = clusterError(reply, connection.address);
      if (refusal !== null) throw refusal;
      return { outcome: 'acknowledged', reply };
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (this.connection === used) this.leave();
      return { outcome: error.code === 'UNKNOWN_OUTCOME' ? 'unknown' : 'rejected', reply: null };
    }
  }

  close(): void {
    this.leave();
  }

  private leave(): void {
    this.connection?.then(
      (connection) => connection.closeOnceIdle(),
      () => undefined,
    );
    this.connection = null;
  }

  private connect(): Promise<NodeConnection> {
    const { members } = this.cluster;
    const member = members[this.next % members.length]!;
    this.next += 1;
    return connectToNode(member, { password: null, timeoutMs: 1000 });
  }
}
