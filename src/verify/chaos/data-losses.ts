/** Counts the data that the faults of a run take on purpose. A report must name it, since conclave loses none by itself. */
import { formatCount } from '../../base/text/count.js';
import { type Backend, controlOf } from '../../cluster/api/backend.js';
import type { ClusterFault } from '../../cluster/api/faults/fault-control.js';

/** A busy node may end a fault this much too late. */
const LATE_STRIKE_MS = 5000;

export class DataLosses {
  /** Null: nothing was to be evicted. */
  private evicted: number | null = null;
  /** The strikes of each fault that loses writes, as last read. */
  private readonly lostWrites = new Map<ClusterFault, number>();
  private unfinished: readonly ClusterFault[] = [];
  private reading: Promise<void> = Promise.resolve();

  /** Call it for each fault that has begun. */
  note(backend: Backend, fault: ClusterFault): void {
    if (fault.evicted !== undefined) this.evicted = (this.evicted ?? 0) + fault.evicted;
    const [kind, , effect] = fault.text.toLowerCase().split(' ');
    if (kind === 'command' && effect === 'lose-write') this.unfinished = [...this.unfinished, fault];
    // Only the journals of recent faults are kept, so a long run cannot read them all at its end.
    this.reading = this.read(backend).catch(() => undefined);
  }

  /** Sentences for the report; none if no such fault has begun. Call it once the command has ended. */
  async sentences(backend: Backend): Promise<readonly string[]> {
    await this.reading;
    await this.read(backend);
    const lost = [...this.lostWrites.values()].reduce((sum, count) => sum + count, 0);
    return [
      ...(this.lostWrites.size === 0
        ? []
        : [`lose-write lost ${formatCount(lost, 'acknowledged write')} on purpose.`]),
      ...(this.evicted === null ? [] : [`evict deleted ${formatCount(this.evicted, 'key')} on purpose.`]),
    ];
  }

  private async read(backend: Backend): Promise<void> {
    const faults = this.unfinished;
    this.unfinished = faults.filter(
      ({ untilMs }) => untilMs === null || untilMs + LATE_STRIKE_MS > Date.now(),
    );
    for (const fault of faults) {
      const { strikes } = await controlOf(backend).faults.journal(fault);
      this.lostWrites.set(fault, Math.max(strikes, this.lostWrites.get(fault) ?? 0));
    }
  }
}
