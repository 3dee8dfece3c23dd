/** The timeouts of this process, on the clock of `performance.now()`. They are global because a stall is that of the whole thread. */

import type { Scheduler } from '../host/scheduler.js';
import { ANY_DELAY, type Excuses, SELF, SLOW_MACHINE, Timeouts, type Witness } from '../progress/timeouts.js';
import { WAIT_MS_MAX } from '../text/duration.js';
import { StarvationCheck, sampleOf } from './starvation.js';

/** A test suite may open hundreds of clusters, but waits only for its latest ones. */
const WITNESSES_MAX = 8;

const own = new StarvationCheck();
const witnesses = new Map<string, Witness>();
let explicitTimeouts = 0;

const time: Pick<Scheduler, 'after' | 'nowMs'> = {
  nowMs: () => performance.now(),
  after(delayMs, action, keepsAlive = true) {
    const timer = setTimeout(action, Math.min(delayMs, WAIT_MS_MAX));
    if (!keepsAlive) timer.unref();
    return () => clearTimeout(timer);
  },
};

export const timeouts: Timeouts = new Timeouts({
  ...time,
  names: () => [SELF, ...[...witnesses.values()].flatMap((witness) => [...witness.names()])],
  look(name) {
    const causes = [...witnesses.values()].map((witness) => witness.look(name));
    const isStarved = (name === SELF && own.look(sampleOf([process.pid]))) || causes.includes('starvation');
    return isStarved ? 'starvation' : (causes.find((cause) => cause !== null) ?? null);
  },
  usableMs: (name) =>
    [...witnesses.values()].reduce((ms, witness) => ms + (witness.usableMs?.(name) ?? 0), 0),
});

export const processScheduler: Scheduler = {
  ...time,
  timeouts,
  wallMs: () => Date.now(),
  defer: (action) => setImmediate(action),
  soon: (action) => process.nextTick(action),
};

/** From now on, the timeouts take evidence from the witness with this key. */
export function addWitness(key: string, create: () => Witness): void {
  const witness = witnesses.get(key) ?? create();
  witnesses.delete(key);
  witnesses.set(key, witness);
  for (const oldest of [...witnesses.keys()].slice(0, -WITNESSES_MAX)) witnesses.delete(oldest);
}

/** The user has named a timeout, as with `--timeout`. Until the returned function is called, once, nothing extends it. */
export function beginExplicitTimeout(): () => void {
  explicitTimeouts += 1;
  return () => {
    explicitTimeouts -= 1;
  };
}

/** Runs `work` under an explicit timeout if the user has named one. */
export async function underTimeout<T>(named: number | undefined, work: () => Promise<T>): Promise<T> {
  const end = named === undefined ? undefined : beginExplicitTimeout();
  try {
    return await work();
  } finally {
    end?.();
  }
}

/** For a timeout that the user may have named. */
function unlessExplicit(excuses: Excuses): Excuses {
  return (cause, name) => explicitTimeouts === 0 && excuses(cause, name);
}

/** For a tool that waits for the reply to a command. */
export const AWAITING_REPLY: Excuses = unlessExplicit(ANY_DELAY);
/** For a tool that waits for a condition. Clients that keep a node at work must not prolong that. */
export const AWAITING_CONDITION: Excuses = unlessExplicit(SLOW_MACHINE);
