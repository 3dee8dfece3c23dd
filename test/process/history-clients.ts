/** Clients of different nodes that use the same few keys, and the history of what they sent and got back. */

import { expect, onTestFinished } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { ENGINES, type EngineName } from '../../src/contracts/report/engines.js';
import { checkHistory } from '../../src/verify/check/check-history.js';
import { Load } from '../../src/verify/workload/clients/load.js';
import { KeyGroup } from '../../src/verify/workload/key-group.js';
import { historyOf, OperationLog } from '../../src/verify/workload/operation-log.js';
import { type ObservedCluster, targetOf } from './target.js';

const GROUPS = 3;
const CLIENTS_PER_GROUP = 3;
const KEYS = 3;
/** Longer than a node needs to report that an outcome is unknown. */
const ANSWER_MS_MAX = 8000;
const CHECK_MS_MAX = 120_000;
const STEP_MS_MAX = 100;

/** While this process stalls, its clients send nothing. That is no gap in the service, so a stall counts only as one step. */
function clockWithoutStalls(): () => number {
  let [lastMs, elapsedMs] = [performance.now(), 0];
  const read = (): number => {
    const nowMs = performance.now();
    elapsedMs += Math.min(nowMs - lastMs, STEP_MS_MAX);
    lastMs = nowMs;
    return elapsedMs;
  };
  const steps = setInterval(read, STEP_MS_MAX / 4);
  onTestFinished(() => clearInterval(steps));
  return read;
}

export class HistoryClients {
  private readonly log = new OperationLog(clockWithoutStalls());
  private readonly load: Load;

  /** Without a pause between their operations, the clients use all the processor time that they can get. */
  constructor(cluster: ObservedCluster, engine: EngineName, seed: number, pauseMs = 0) {
    const clients = Array.from({ length: GROUPS }, (_, place) => {
      const random = new Random(seed, `group ${place}`);
      const group = new KeyGroup({
        // Commands with several keys need them in one slot.
        prefix: `{g${place}}`,
        keys: KEYS,
        workload: 'strings',
        traits: ENGINES[engine],
        random,
      });
      return Array.from({ length: CLIENTS_PER_GROUP }, (__, node) => ({
        name: `c${place}.${node}`,
        node,
        answerMsMax: ANSWER_MS_MAX,
        next: () => [group.next(false)],
        pauseMs: () => pauseMs,
      }));
    });
    this.load = new Load(targetOf(cluster), clients.flat(), this.log);
    void this.load.start();
    onTestFinished(() => this.load.close());
  }

  /** Waits until `more` additional operations have taken effect. */
  async progress(more: number): Promise<void> {
    const goal = this.log.tally.acknowledged + more;
    await expect.poll(() => this.log.tally.acknowledged, { timeout: 60_000 }).toBeGreaterThan(goal);
  }

  /** Stops the clients, and expects their history to be linearizable. */
  async verify(): Promise<void> {
    await this.load.stop();
    this.load.close();
    const history = historyOf(this.log.operations);
    const startedMs = performance.now();
    const elapsedMs = (): number => performance.now() - startedMs;
    const result = checkHistory(history, { timeMs: CHECK_MS_MAX, elapsedMs });
    console.log(`${history.length} operations, ${result.tally.unknownOutcomes} of unknown outcome`);
    expect(result).toMatchObject({ verdict: 'Ok' });
  }

  /** The longest time in which no operation took effect. */
  get longestGapMs(): number {
    const times = historyOf(this.log.operations).flatMap(({ completed }) => completed ?? []);
    return times.reduce((longest, time, at) => Math.max(longest, time - (times[at - 1] ?? time)), 0);
  }
}
