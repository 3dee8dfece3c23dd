/** The real rule for timeouts, on the time and the evidence that a test gives. */
import { SELF, Timeouts, type Witness } from '../../../src/base/progress/timeouts.js';
import { EventQueue } from '../../../src/verify/sim/world/event-queue.js';

export function virtualTimeouts(nowMs?: () => number) {
  const queue = new EventQueue();
  const evidence: Record<string, ReturnType<Witness['look']>> = {};
  const looks: string[] = [];
  const timeouts = new Timeouts({
    nowMs: nowMs ?? (() => queue.nowMs),
    after(delayMs, action) {
      let isCancelled = false;
      queue.after(delayMs, () => isCancelled || action());
      return () => {
        isCancelled = true;
      };
    },
    names: () => [SELF, 'n1', 'n2'],
    look(name) {
      looks.push(name);
      return evidence[name] ?? null;
    },
  });
  return { timeouts, queue, evidence, looks };
}
