/**
 * Logs problems with the connections between nodes. The other side usually tries again at once, and must not fill the
 * log: each problem is logged once per time window, with the number of repetitions.
 */
import { processName } from '../../contracts/members/proxy-name.js';
import type { TransportOptions } from './transport-options.js';

const WINDOW_MS = 10_000;
const KEYS_MAX = 256;

/** Problems of the same kind with the same peer count as repetitions, whatever their wording. */
export interface ConnectionProblem {
  /** The id of the peer, or the address of an unproven connection without its port. */
  readonly who: string;
  readonly kind: string | number;
  readonly reason: string;
}

export class ConnectionLog {
  private readonly logged = new Map<string, { readonly atMs: number; repeated: number }>();

  constructor(private readonly options: Pick<TransportOptions, 'host' | 'log'>) {}

  /** This node closed a connection to its peer port, or did not accept it. */
  refused(problem: ConnectionProblem): void {
    this.add(problem, 'closed a connection to the peer port');
  }

  /** The connection that this node dialled to `peer` has a problem. Returns whether it was logged. */
  dialled(peer: string, reason: string): boolean {
    return this.add(
      { who: peer, kind: `dialled ${reason}`, reason },
      `problem with the connection to ${processName(peer)}`,
    );
  }

  private add({ who, kind, reason }: ConnectionProblem, message: string): boolean {
    const key = `${kind} ${who}`;
    const nowMs = this.options.host.scheduler.nowMs();
    const last = this.logged.get(key);
    if (last !== undefined && nowMs - last.atMs < WINDOW_MS) {
      last.repeated += 1;
      return false;
    }
    if (this.logged.size >= KEYS_MAX) this.logged.clear();
    this.logged.set(key, { atMs: nowMs, repeated: 0 });
    const repeated = last === undefined || last.repeated === 0 ? {} : { repeated: last.repeated };
    this.options.log.warn({ peer: processName(who), reason, ...repeated }, message);
    return true;
  }
}
