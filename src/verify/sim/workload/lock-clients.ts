/** The clients of a run that compete for locks. They have judges of their own, and are not part of the history. */

import type { Reply } from '../../../base/resp/reply.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { single } from '../../workload/operation-log.js';
import { type LockPlan, type Plan, slowdownOf } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { ClientPorts } from './clients.js';
import { Contender, type ContenderPorts } from './contender.js';
import { keyPrefixesOf } from './key-prefixes.js';
import { hasDriftingClocks, LockJudge } from './lock-judge.js';

const LAST_TTL_MS = 60_000;
const LAST_WAIT_MS = 1_000;
const RETRY_MS = 50;

export class LockClients {
  private readonly judges: readonly LockJudge[];
  private readonly lastPatienceMs: number;
  private isStopped = false;
  private isAbandoned = false;

  constructor(
    plan: Plan,
    { contenders, locks, ttlMs }: LockPlan,
    private readonly ports: ClientPorts,
  ) {
    const { nodes, queue } = ports;
    const nowMs = (): number => queue.nowMs;
    const drifts = hasDriftingClocks(plan);
    const prefixes = keyPrefixesOf(plan);
    this.lastPatienceMs = 2 * LAST_WAIT_MS * slowdownOf(plan);
    this.judges = Array.from(
      { length: locks },
      (_, place) =>
        new LockJudge(`${prefixes[place % prefixes.length]}lock${place + 1}`, drifts ? 0 : ttlMs, nowMs),
    );
    const after: ContenderPorts['after'] = (delayMs, action) =>
      queue.after(delayMs, () => {
        if (!this.isStopped) action();
      });
    const { hasTransactions } = ENGINES[plan.engine];
    const shared = { nodes, ttlMs, hasTransactions, nowMs, after };
    for (let place = 0; place < contenders; place += 1) {
      const name = `l${place + 1}`;
      const random = ports.random.of(name);
      const call: ContenderPorts['call'] = (...request) => this.call(name, ...request);
      new Contender(name, this.judges[place % locks] as LockJudge, { ...shared, random, call }).begin();
    }
  }

  get grantCount(): number {
    return this.judges.reduce((count, judge) => count + judge.grantCount, 0);
  }

  /** Holders and waiters vanish. */
  stop(): void {
    this.isStopped = true;
  }

  lostPower(): void {
    for (const judge of this.judges) judge.lostPower();
  }

  /** `recover` may lose locks and their queues, so nothing is demanded of them afterwards. */
  abandon(): void {
    this.isStopped = true;
    this.isAbandoned = true;
  }

  /** Lets one more client wait for each lock. The returned set has the locks that it has not got yet. */
  takeAll(members: readonly SimulatedNode[]): ReadonlySet<string> {
    const { queue, random } = this.ports;
    if (this.isAbandoned) return new Set();
    const missing = new Set(this.judges.map(({ name }) => name));
    const acquire = (judge: LockJudge): void => {
      const words = [
        'LOCK',
        'ACQUIRE',
        judge.name,
        'last',
        String(LAST_TTL_MS),
        'WAIT',
        String(LAST_WAIT_MS),
      ];
      const sentMs = queue.nowMs;
      this.call('last', 'last', random.pick(members), single(...words), this.lastPatienceMs, (reply) => {
        if (typeof reply !== 'number') queue.after(RETRY_MS, () => acquire(judge));
        else {
          missing.delete(judge.name);
          judge.granted('last', reply, sentMs);
        }
      });
    };
    for (const judge of this.judges) {
      judge.begin('last');
      acquire(judge);
    }
    return missing;
  }

  /** A contender calls under a new name in each attempt, but remains the same `sender`. */
  private call(sender: string, ...request: Parameters<ContenderPorts['call']>): void {
    const [client, node, command, patienceMs, done] = request;
    const { clients, observer, queue } = this.ports;
    const connectedMs = queue.nowMs;
    let isOver = false;
    const end = (reply?: Reply): void => {
      if (isOver) return;
      isOver = true;
      observer.completed(client, command, reply ?? null);
      try {
        if (!this.isAbandoned) done(reply);
      } catch (error) {
        if (!(error instanceof ViolationError)) throw error;
        this.ports.violated(error);
      }
    };
    observer.invoked(client, node.id, command);
    const answered = (reply: Reply): void => node.faults.passReply(connectedMs, () => end(reply));
    node.faults.passRequest(() => clients.send(node, command, answered, sender));
    queue.after(patienceMs, () => end());
  }
}
