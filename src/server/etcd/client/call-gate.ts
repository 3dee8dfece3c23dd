/**
 * Holds back the calls of a gateway while a member of etcd stops. A leader that hands over drops the writes that other members pass on to it,
 * and tells no one. Their outcome would be unknown.
 */
import type { Host } from '../../replica/contract/host.js';

/** The writes that wait must still be answered within their timeout. */
const HOLD_MS_MAX = 2000;

export class CallGate {
  /** For each hold, the function that reports that no call is under way. */
  private readonly holds = new Set<() => void>();
  private readonly held: (() => void)[] = [];
  private running = 0;

  constructor(private readonly host: Pick<Host, 'after'>) {}

  /** Runs `send` now, or after the holds. Call `ended` once for each. */
  pass(send: () => void): void {
    if (this.holds.size > 0) this.held.push(send);
    else {
      this.running += 1;
      send();
    }
  }

  ended(): void {
    this.running -= 1;
    if (this.running === 0) for (const report of this.holds) report();
  }

  /** Calls `idle` once no call is under way, or the hold is over. The returned function ends the hold. */
  hold(idle: () => void): () => void {
    let isReported = false;
    const report = (): void => {
      if (isReported) return;
      isReported = true;
      idle();
    };
    const end = (): void => {
      cancel();
      report();
      this.holds.delete(report);
      for (const send of this.held.splice(0)) this.pass(send);
    };
    const cancel = this.host.after(HOLD_MS_MAX, end);
    this.holds.add(report);
    if (this.running === 0) report();
    return end;
  }
}
