/** What a replica gets from a simulated process in place of Node.js: virtual timers, seeded chance and a silent log. */

import { Timeouts, type Witness } from '../../../base/progress/timeouts.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Host } from '../../../server/replica/contract/host.js';
import { StepFeed } from '../../../server/replica/contract/step-feed.js';
import type { Interpreter } from '../../../server/store/commands/scripts/interpreter.js';
import type { NodeClock } from './clock.js';
import type { RandomStreams } from './random-streams.js';

/** The delay of `setImmediate`: long enough to batch messages that arrive together. */
const TURN_MS = 0.02;
const LOG: Host['log'] = {
  info: () => {},
  warn: () => {},
  // A real node survives a bug in a request. A simulation is there to show it.
  error: (fields) => {
    if ('err' in fields) throw fields.err;
  },
};

/** Runs `action` in the process, unless that has ended by then. */
export type PlanAction = (delayMs: number, action: () => void) => void;

interface SimulatedProcess extends Pick<Host, 'failed' | 'fileSystem' | 'record' | 'send'> {
  readonly id: NodeId;
  readonly clock: NodeClock;
  readonly random: RandomStreams;
  readonly interpreter: Interpreter | undefined;
  readonly plan: PlanAction;
  /** Without one, all time counts against timeouts. */
  readonly witness: Witness | undefined;
  readonly sleeps?: boolean | undefined;
}

export function simulatedHost({
  clock,
  id,
  interpreter,
  plan,
  random,
  sleeps,
  witness,
  ...ports
}: SimulatedProcess): Host & { readonly timeouts: Timeouts | undefined } {
  const time: Pick<Host, 'after' | 'nowMs'> = {
    nowMs: clock.nowMs,
    after: (delayMs, action) => after(plan, delayMs, action),
  };
  const timeouts = witness && new Timeouts({ ...time, ...witness });
  return {
    ...ports,
    log: LOG,
    ...(interpreter !== undefined && { interpreter }),
    ...time,
    timeouts,
    machineMs: clock.trueMs,
    wallMs: clock.wallMs,
    random: (purpose = 'commands') => random.of(purpose).next(),
    randomBytes: (count) => Uint8Array.from({ length: count }, () => random.of('salts').integer(0, 255)),
    defer: (action) => plan(TURN_MS, action),
    every: (intervalMs, action) => every(plan, intervalMs, action, timeouts),
    alarm: sleeps ? (delayMs, action) => alarm(plan, delayMs, action, timeouts) : undefined,
    flush: () => {},
    steps: new StepFeed(id, clock.nowMs),
  };
}

export function after(plan: PlanAction, delayMs: number, action: () => void): () => void {
  let isCancelled = false;
  plan(delayMs, () => {
    if (!isCancelled) action();
  });
  return () => {
    isCancelled = true;
  };
}

/** As on a real node, the timer counts as due until it is cancelled, which the next alarm does. */
function alarm(
  plan: PlanAction,
  delayMs: number,
  action: () => void,
  timeouts: Timeouts | undefined,
): () => void {
  const fired = timeouts?.expectTimer(delayMs);
  const cancel = after(plan, Math.max(0, delayMs), action);
  return () => {
    fired?.();
    cancel();
  };
}

function every(
  plan: PlanAction,
  intervalMs: number,
  action: () => void,
  timeouts: Timeouts | undefined,
): () => void {
  let fired = timeouts?.expectTimer(intervalMs);
  let isCancelled = false;
  const again = (): void => {
    fired?.();
    if (isCancelled) return;
    fired = timeouts?.expectTimer(intervalMs);
    plan(intervalMs, again);
    action();
  };
  plan(intervalMs, again);
  return () => {
    isCancelled = true;
  };
}
