/** Records which faults were in force when. */
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { findKind } from '../../../contracts/faults/catalogue.js';
import type { Disturbance } from '../availability/disturbance.js';
import type { RunFault } from '../run.js';
import { endsProcesses, firstWord, isStopOrRestart, stopsNodes } from './stopping-faults.js';

/** The state of a run at one moment. `sent` counts the requests so far, and `open` those that have not ended. */
export interface Moment extends Pick<Disturbance, 'fromMs' | 'members' | 'zones'> {
  readonly sent: number;
  readonly open: number;
}

interface OpenFault extends Omit<FaultPeriod, 'untilMs'> {
  /** The requests that had ended before it could meet them. */
  readonly missed: number;
  readonly disturbance: Omit<Disturbance, 'untilMs'>;
}

/** Steps that end earlier faults, and which of them. */
const UNDOING: Readonly<Record<string, (fault: OpenFault, nodes: readonly string[]) => boolean>> = {
  heal: (fault) => !stopsNodes(fault),
  start: (fault, nodes) => endsProcesses(fault) && fault.nodes.every((node) => nodes.includes(node)),
  resume: (fault, nodes) =>
    firstWord(fault.text) === 'pause' && fault.nodes.every((node) => nodes.includes(node)),
};

export class FaultLog {
  readonly periods: RunFault[] = [];
  /** Also has what was attempted in vain. */
  readonly disturbances: Disturbance[] = [];
  private open: readonly OpenFault[] = [];

  /** `ended`: called with each fault that is over. */
  constructor(
    readonly moment: () => Moment,
    private readonly ended: (period: RunFault) => void,
  ) {}

  /** The faults in force. */
  get now(): readonly string[] {
    return this.open.map(({ text }) => text);
  }

  /** A step of the schedule has taken effect, at some time since it was `requested`. `away`: see `Disturbance.nodes`. */
  begin(text: string, nodes: readonly string[], requested: Moment, away: readonly string[] = nodes): void {
    const isUndone = UNDOING[firstWord(text)];
    const isInstant = findKind(firstWord(text))?.isInstant === true;
    const { fromMs } = isStopOrRestart({ text }) ? requested : this.moment();
    const { open, sent } = isInstant || stopsNodes({ text }) ? requested : this.moment();
    const fault = {
      text,
      nodes,
      fromMs,
      missed: sent - open,
      disturbance: { ...requested, text, nodes: away },
    };
    if (isUndone === undefined) this.open = [...this.open, fault];
    else this.endAll((one) => isUndone(one, nodes));
    if (isInstant) this.endAll((one) => one === fault);
  }

  /** Something may have disturbed the cluster in a way that is not known. */
  doubt(text: string, fromMs: number, untilMs: number = Number.POSITIVE_INFINITY): void {
    this.disturbances.push({ text, nodes: [], members: [], fromMs, untilMs });
  }

  /** A fault is over because its time was up. */
  end(text: string, nodes: readonly string[]): void {
    const first = this.open.find((fault) => fault.text === text && fault.nodes.join() === nodes.join());
    this.endAll((fault) => fault === first);
  }

  /** Ends the faults that had no duration. */
  endAll(isOver: (fault: OpenFault) => boolean = () => true): void {
    const over = this.open.filter(isOver);
    this.open = this.open.filter((fault) => !over.includes(fault));
    const now = this.moment();
    for (const { disturbance, missed, ...fault } of over) {
      const period = { ...fault, untilMs: now.fromMs, requests: now.sent - missed };
      this.disturbances.push({ ...disturbance, untilMs: now.fromMs });
      this.periods.push(period);
      this.ended(period);
    }
  }
}
