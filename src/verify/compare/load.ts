/** The load of a comparison: each client reads and writes its own keys as fast as it can. */

import { longestDelayMs, MESSAGES_PER_TIMEOUT, type ZoneSettings } from '../../contracts/zones/zone-delay.js';
import { FinalValues } from '../check/final-values.js';
import { Load } from '../workload/clients/load.js';
import type { Target } from '../workload/clients/roaming-client.js';
import { type Answer, type Request, single } from '../workload/operation-log.js';
import type { LocatedCompletion } from './figures.js';
import type { ComparePlan } from './plan.js';
import { Workload } from './workload.js';

/** How long to wait for an answer before switching to another node, if distance adds nothing. */
const SWITCH_AFTER_MS = 1000;

export class MeasuredLoad {
  readonly clients: Load;
  readonly expected = new FinalValues();
  /** Times are on the monotonic clock. There may be millions, so the commands are not kept. */
  readonly completions: LocatedCompletion[] = [];

  constructor(
    target: Target,
    plan: Pick<ComparePlan, 'clients' | 'keys' | 'readPercent' | 'seed'> & ZoneSettings,
  ) {
    const answerMsMax = SWITCH_AFTER_MS + MESSAGES_PER_TIMEOUT * longestDelayMs(plan);
    const plans = Array.from({ length: plan.clients }, (_, client) => {
      const workload = new Workload({ ...plan, client });
      const next = (): readonly Request[] => [this.request(client, workload)];
      return { name: `c${client + 1}`, node: client, answerMsMax, next };
    });
    this.clients = new Load(target, plans, null);
  }

  private request(client: number, workload: Workload): Request {
    const operation = workload.next();
    const { key, value } = operation;
    const startedMs = performance.now();
    const ended = ({ outcome }: Answer, node: string): void => {
      this.completions.push({
        client,
        node,
        isRead: value === null,
        startedMs,
        endedMs: performance.now(),
        outcome,
      });
      if (value === null || outcome === 'refused') return;
      // The writes of a key never overlap, so their count orders them even if the clock has not advanced.
      const from = this.completions.length;
      this.expected.wrote(key, {
        value,
        from,
        until: outcome === 'unknown' ? Number.POSITIVE_INFINITY : from,
      });
      if (outcome === 'unknown') workload.giveUp(operation);
    };
    return { command: value === null ? single('GET', key) : single('SET', key, value), ended };
  }
}
