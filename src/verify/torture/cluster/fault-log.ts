/** Records which faults were in force when. */
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { endsProcesses, firstWord, stopsNodes } from './stopping-faults.js';

type OpenFault = Omit<FaultPeriod, 'untilMs'>;

/** Steps that end earlier faults, and which of them. */
const UNDOING: Readonly<Record<string, (fault: OpenFault, nodes: readonly string[]) => boolean>> = {
  heal: (fault) => !stopsNodes(fault),
  start: (fault, nodes) => endsProcesses(fault) && fault.nodes.every((node) => nodes.includes(node)),
  resume: (fault, nodes) =>
    firstWord(fault.text) === 'pause' && fault.nodes.every((node) => nodes.includes(node)),
};

export class FaultLog {
  readonly periods: FaultPeriod[] = [];
  private open: readonly OpenFault[] = [];

  /** `ended`: called with each fault that is over. */
  constructor(
    private readonly nowMs: () => number,
    private readonly ended: (period: FaultPeriod) => void,
  ) {}

  /** The faults in force. */
  get now(): readonly string[] {
    return this.open.map(({ text }) => text);
  }

  /** A step of the schedule has taken effect. */
  begin(text: string, nodes: readonly string[]): void {
    const isUndone = UNDOING[firstWord(text)];
    if (isUndone === undefined) this.open = [...this.open, { text, nodes, fromMs: this.nowMs() }];
    else this.endAll((fault) => isUndone(fault, nodes));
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
    for (const fault of over) {
      const period = { ...fault, untilMs: this.nowMs() };
      this.periods.push(period);
      this.ended(period);
    }
  }
}
