/**
 * Holds back the calls of a gateway while a member of etcd stops. A leader that hands over drops the writes that other members pass on to it,
 * and tells no one. Their outcome would be unknown.
 */
import type { Host } from '../../replica/contract/host.js';

/** The writes that wait must still be answered within their timeout. */
const HOLD_MS_MAX = 2000;

interface Hold {
  /** Null once it was called. */
  idle: (() => void) | null;
}

export class CallGate {
  private readonly holds = new Set<Hold>();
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
    if (this.running === 0) for (const hold of this.holds) report(hold);
  }

  /** Calls `idle` once no call is under way, or the hold is over. The returned function ends the hold. */
  hold(idle: () => void): () => void {
    const hold: Hold = { idle };
    const end = (): void => {
      cancel();
      report(hold);
      this.holds.delete(hold);
      for (const send of this.held.splice(0)) this.pass(send);
    };
    const cancel = this.host.after(HOLD_MS_MAX, end);
    this.holds.add(hold);
    if (this.running === 0) report(hold);
    return end;
  }
}

function report(hold: Hold): void {
  const { idle } = hold;
  hold.idle = null;
  idle?.();
}
