/**
 * Kills a node while replicas move to it or from it. A schedule cannot do that: a change of the members locks the cluster, so
 * the next step waits until the replicas have arrived.
 */

import { UserError } from '../../../base/errors/user-error.js';
import { Random } from '../../../base/random/random.js';
import { longSleep } from '../../../base/system/long-sleep.js';
import type { Control } from '../../../cluster/api/control.js';
import { ACTION_MS_MAX, endOnceFree } from '../../../cluster/schedule/run-schedule.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import type { FaultLog } from './fault-log.js';

const TEXT = 'kill during a move';
const DOWN_MS_MAX = 2000;

export interface MoveKillsOptions {
  readonly control: Pick<Control, 'act'>;
  readonly faults: Pick<FaultLog, 'begin' | 'end' | 'moment'>;
  readonly seed: number;
  readonly shards: number;
  readonly signal: AbortSignal;
  /** Called if a node that was killed does not start again. */
  readonly notStarted: (node: string) => void;
}

export class MoveKills {
  private readonly random: Random;
  private readonly kills: Promise<void>[] = [];
  /** The next kill comes after this many reports of a moving replica; 0 if none is planned. */
  private reportsLeft = 0;

  constructor(private readonly options: MoveKillsOptions) {
    this.random = new Random(options.seed, 'kills during moves');
  }

  /** Call it before a change of the members. Each change gets one kill, because it is continued only a few times. */
  plan(): void {
    this.reportsLeft = this.random.integer(1, this.options.shards);
  }

  observe(event: ClusterEvent): void {
    if (this.reportsLeft === 0 || event.type !== 'configurationChanged' || event.shard === undefined) return;
    const { learners, voters, votersOutgoing } = event.configuration;
    if (learners.length === 0 && votersOutgoing.length === 0) return;
    this.reportsLeft -= 1;
    if (this.reportsLeft > 0) return;
    const kill = this.kill(this.random.pick([...new Set([...voters, ...votersOutgoing, ...learners])]));
    // `finish` awaits it; until then a failure must not count as unhandled.
    kill.catch(() => undefined);
    this.kills.push(kill);
  }

  /** Plans no further kill, and resolves once the nodes that were killed have been started again. */
  async finish(): Promise<void> {
    this.reportsLeft = 0;
    await Promise.all(this.kills);
  }

  private async kill(node: string): Promise<void> {
    const { control, faults, notStarted, signal } = this.options;
    const downMs = this.random.between(0, DOWN_MS_MAX);
    const patience = { timeoutMs: ACTION_MS_MAX, signal };
    const requested = faults.moment();
    const killed = await control.act('kill', node, { ...patience, ignoresLock: true }).catch(nullIfRefused);
    // The node has left the cluster, or another fault has ended it and will start it again.
    if (killed?.[0]?.outcome !== 'killed') return;
    faults.begin(TEXT, [node], requested);
    await longSleep(downMs, signal);
    const started = await endOnceFree(() => control.act('start', node, patience)).catch(nullIfRefused);
    if (started === null) notStarted(node);
    faults.end(TEXT, [node]);
  }
}

function nullIfRefused(error: unknown): null {
  if (error instanceof UserError) return null;
  throw error;
}
