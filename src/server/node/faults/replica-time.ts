/** The clocks, timers and timeouts that a replica gets. Its ticks also show how long the node was held up. */
import { timeouts } from '../../../base/system/process-timeouts.js';
import type { Host } from '../../replica/contract/host.js';
import type { LifeSigns } from '../loop/life-signs.js';
import type { LoopPauses } from '../loop/loop-pauses.js';
import type { ClockFaults } from './clock-faults.js';

type ReplicaTime = Pick<Host, 'after' | 'alarm' | 'every' | 'machineMs' | 'nowMs' | 'timeouts' | 'wallMs'>;

export function replicaTime(clock: ClockFaults, pauses: LoopPauses, lifeSigns: LifeSigns): ReplicaTime {
  const planTick = (delayMs: number): (() => void) => {
    pauses.ticked(delayMs);
    lifeSigns.ticked(delayMs);
    return timeouts.expectTimer(delayMs / clock.rate);
  };
  return {
    nowMs: clock.nowMs,
    machineMs: () => performance.now(),
    wallMs: clock.wallMs,
    timeouts: timeoutsOn(clock),
    // Work that must be done before the process ends does not rely on timers.
    after: (delayMs, action) => clock.after(delayMs, action),
    every(intervalMs, action) {
      let fired = timeouts.expectTimer(intervalMs / clock.rate);
      const cancel = clock.every(intervalMs, () => {
        fired();
        fired = planTick(intervalMs);
        action();
      });
      return () => {
        fired();
        cancel();
      };
    },
    alarm(delayMs, action) {
      // The process may also stall in the turn after the alarm. So the timer counts as due until it is cancelled, which the next alarm does.
      const fired = planTick(delayMs);
      const cancel = clock.alarm(delayMs, () => {
        lifeSigns.ticked(0);
        action();
      });
      return () => {
        fired();
        cancel();
      };
    },
  };
}

/** The timeouts of the process count true time, while a fault may make the clock of the replica faster or slower. */
function timeoutsOn(clock: ClockFaults): Host['timeouts'] {
  return {
    leftMs(sinceMs, timeoutMs, excuses) {
      const { rate } = clock;
      const trueSinceMs = clock.trueTimeOf(sinceMs);
      return rate * timeouts.leftMs(trueSinceMs, timeoutMs / rate, excuses);
    },
    isStarved: (name) => timeouts.isStarved(name),
    usableMs: (name) => timeouts.usableMs(name),
    noteWork: (name, fromMs) => timeouts.noteWork(name, clock.trueTimeOf(fromMs)),
    start: (timeoutMs, expired) => timeouts.start(timeoutMs / clock.rate, expired, { keepsAlive: false }),
  };
}
