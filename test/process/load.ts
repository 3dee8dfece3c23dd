/** A steady load of writes from several connections, which records what the cluster acknowledged. */
import { expect, onTestFinished } from 'vitest';
import { ErrorReply } from '../../src/base/resp/reply.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { judgeFinalValues } from '../../src/verify/torture/checks/final-values.js';
import { Load as Clients } from '../../src/verify/workload/clients/load.js';
import { type Answer, OperationLog, type Request, single } from '../../src/verify/workload/operation-log.js';
import { type ObservedCluster, targetOf } from './target.js';

const WRITERS = 6;
/**
 * The pause between two writes of a writer, since nodes and tests share the cores. With all writers together,
 * some write is pending at nearly every moment.
 */
const PACE_MS = 12;
const CALL_MS_MAX = 6000;
const SHARED_COUNTER = 'counter:shared';
const KEYS_PER_READ = 500;

export class Load {
  private readonly log = new OperationLog(() => performance.now());
  private readonly keys = new Set([SHARED_COUNTER]);
  private readonly sharedReplies: number[] = [];
  private readonly clients: Clients;

  constructor(cluster: ObservedCluster) {
    const writers = Array.from({ length: WRITERS }, (_, node) => ({
      name: `c${node}`,
      node,
      answerMsMax: CALL_MS_MAX,
      next: () => this.nextWrites(node),
      pauseMs: () => PACE_MS,
    }));
    this.clients = new Clients(targetOf(cluster), writers, this.log);
    void this.clients.start();
    onTestFinished(() => this.clients.close());
  }

  /** The number of acknowledged writes of unique keys. */
  acknowledged = 0;

  /** Waits until `more` additional writes are acknowledged. */
  async progress(more: number): Promise<void> {
    const goal = this.acknowledged + more;
    await expect.poll(() => this.acknowledged, { interval: 10, timeout: 60_000 }).toBeGreaterThan(goal);
  }

  async stop(): Promise<void> {
    await this.clients.stop();
    this.clients.close();
  }

  /** Reads everything through `connection` and compares it with the recorded outcomes. */
  async verify(connection: NodeConnection): Promise<void> {
    const reads = new OperationLog(() => performance.now());
    const read = async (key: string): Promise<void> => {
      const operation = reads.begin('final', connection.address.id, single('GET', key));
      reads.end(operation, {
        outcome: 'acknowledged',
        response: await connection.call(['GET', key], CALL_MS_MAX),
      });
    };
    for (const keys = [...this.keys]; keys.length > 0;)
      await Promise.all(keys.splice(0, KEYS_PER_READ).map(read));
    const errors = [...this.log.operations, ...reads.operations].filter(
      ({ outcome, response }) => outcome === 'acknowledged' && response instanceof ErrorReply,
    );
    expect(errors).toEqual([]);
    expect(judgeFinalValues(this.log.operations, reads.operations)).toEqual([]);
    const { sharedReplies } = this;
    const shared = Number(await connection.call(['GET', SHARED_COUNTER], CALL_MS_MAX));
    expect(new Set(sharedReplies).size, 'two increments returned the same value').toBe(sharedReplies.length);
    expect(shared).toBeGreaterThanOrEqual(Math.max(0, ...sharedReplies));
  }

  private nextWrites(writer: number): readonly Request[] {
    const [key, counter] = [`key:${writer}:${this.keys.size}`, `counter:${writer}`];
    this.keys.add(key).add(counter);
    const written = ({ outcome }: Answer): void => {
      if (outcome === 'acknowledged') this.acknowledged += 1;
    };
    const incremented = ({ outcome, response }: Answer): void => {
      if (outcome === 'acknowledged') this.sharedReplies.push(Number(response));
    };
    return [
      { command: single('SET', key, `value of ${key}`), ended: written },
      { command: single('INCR', counter) },
      { command: single('INCR', SHARED_COUNTER), ended: incremented },
    ];
  }
}
