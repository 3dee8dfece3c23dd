/** The failures of Redis that this node imitates. `../interception/redis-failures.ts` has what they do to a connection. */

import type { Cancel } from '../../../base/host/scheduler.js';
import { every } from '../../../base/host/waiting.js';
import { journalFileName } from '../../../contracts/faults/journal.js';
import type { FaultInForce } from '../../../contracts/faults/saved-fault.js';
import type { FrontEndHost, Journal } from '../host.js';

/** A blocked client sends nothing, so its node must look for a failover that a command on another node has caused. */
const POLL_MS = 10;

/** The server that connections were talking to is gone. */
export interface ServerLoss {
  /** It concerns the connections that were opened until then, in milliseconds since the epoch. */
  readonly atMs: number;
  /** False: they are left with a replica. */
  readonly closes: boolean;
}

export class RedisFaults {
  isActive = false;
  /** In milliseconds since the epoch; null unless clients get LOADING. */
  loading: { readonly sinceMs: number; readonly untilMs: number } | null = null;
  closesUnknown = false;
  /** The names of the journals of the faults in force. */
  private names: ReadonlySet<string> = new Set();
  private readonly failovers = new Map<string, Failovers>();
  private stopPolling: Cancel | undefined;

  /** `lost` is called when the open connections are to lose their server. */
  constructor(
    private readonly host: Pick<FrontEndHost, 'openJournal' | 'scheduler'>,
    private readonly lost: (loss: ServerLoss) => void,
  ) {}

  /** Replaces all faults. It ignores those that are no failure of Redis. */
  set(all: readonly FaultInForce[]): void {
    const faults = all.filter(
      (fault) =>
        fault.of === 'redis' ||
        (fault.of === 'commands' && ['failover', 'forget-scripts'].includes(fault.rule.effect.type)),
    );
    const before = this.names;
    this.names = new Set(faults.map(journalFileName));
    this.isActive = faults.length > 0;
    this.loading = null;
    this.closesUnknown = false;
    for (const [name, failovers] of this.failovers) {
      if (this.names.has(name)) continue;
      // Other nodes have shown its last failover, so this one must, too.
      failovers.catchUp();
      failovers.journal.close();
      this.failovers.delete(name);
    }
    for (const fault of faults) this.use(fault, !before.has(journalFileName(fault)));
    this.stopPolling?.();
    if (faults.some(({ of }) => of === 'commands'))
      this.stopPolling = every(this.host.scheduler, POLL_MS, () => this.catchUp());
  }

  /** Carries out the failovers that commands have caused since the last call, on any node. */
  catchUp(): void {
    for (const each of this.failovers.values()) if (each.isByCommand) each.catchUp();
  }

  /** Whether a failover has made the master forget the script with this SHA1, in lower case. */
  hasForgotten(sha: string): boolean {
    return [...this.failovers.values()].some((each) => each.hasForgotten(sha));
  }

  /** Call it when a client sends the text of a script to the master. */
  learn(sha: string): void {
    for (const each of this.failovers.values())
      if (each.hasForgotten(sha)) each.journal.append({ type: 'script', sha });
  }

  private use(fault: FaultInForce, isNew: boolean): void {
    const { sinceMs } = fault;
    if (fault.of === 'redis') {
      const { rule } = fault;
      if (rule.type === 'close-unknown') this.closesUnknown = true;
      else if (isNew && (rule.closes || rule.type === 'failover'))
        this.lost({ atMs: sinceMs, closes: rule.closes });
      if (rule.type === 'loading') this.loading = { sinceMs, untilMs: sinceMs + rule.forMs };
      if (rule.type !== 'failover') return;
    }
    if (!isNew) return;
    const name = journalFileName(fault);
    const rule = fault.of === 'commands' ? fault.rule : null;
    const struck = (): void => {
      // A connection is accepted only after `catchUp`, so all that are open by then are older than the failover.
      if (rule?.effect.type !== 'forget-scripts')
        this.lost({ atMs: Number.POSITIVE_INFINITY, closes: false });
    };
    this.failovers.set(name, new Failovers(this.host.openJournal(name, rule), rule !== null, struck));
  }
}

/**
 * The failovers of one fault: its start, or else each of its strikes. The replicated cache keeps all scripts, since the former master
 * still knows them. The journal lists those that the new one has been sent. `forget-scripts` is a failover that spares the connections.
 */
class Failovers {
  /** The strikes that this node has carried out. */
  private strikes = 0;

  constructor(
    readonly journal: Journal,
    readonly isByCommand: boolean,
    private readonly struck: () => void,
  ) {}

  catchUp(): void {
    this.journal.catchUp();
    const before = this.strikes;
    this.strikes = this.journal.summary.strikes;
    if (this.strikes > before) this.struck();
  }

  hasForgotten(sha: string): boolean {
    if ((this.isByCommand && this.strikes === 0) || this.journal.summary.scripts.has(sha)) return false;
    this.catchUp();
    return !this.journal.summary.scripts.has(sha);
  }
}
