/** Follows the messages of adapters during one run, to find the writes that a fault in the body of a test would never meet. */
import type { RecordedRequest, Recording } from '../../../contracts/recording/recording.js';
import type { AdapterMessage, TestId } from '../adapters/protocol.js';
import { testText } from '../exploration.js';

/** Writes that belong neither to the body of a test nor to its set-up. */
export interface Stray {
  /** They came while no adapter was connected, from a process without tests, from a test without a body, or from a test that ran again. */
  readonly place: 'script' | 'no test' | 'no body' | 'again';
  readonly id: TestId | null;
  readonly writes: readonly RecordedRequest[];
}

export class StrayFinder {
  hasTraffic = false;
  readonly strays: Stray[] = [];
  /** Where the writes belong that arrive now. It is null during set-up and bodies. */
  private place: Omit<Stray, 'writes'> | null = { place: 'script', id: null };
  /** The time of the last request that has been assigned to a place. */
  private assignedMs = Number.NEGATIVE_INFINITY;
  private readonly tests = new Set<string>();

  constructor(private readonly recorded: () => Recording | null) {}

  /** Writes are strays until a test or a body begins, which shows that they were its set-up. */
  received(message: AdapterMessage): void {
    if (message.type === 'hello') this.moveTo({ place: 'no test', id: null });
    else if (message.type === 'end') this.moveTo(null, message.result !== 'passed');
    else if (message.type === 'body') this.moveTo(this.place?.place === 'again' ? this.place : null, true);
    else if (message.type === 'teardown') this.moveTo(null);
    else if (message.type === 'setup') {
      const id = { file: message.file, name: message.name };
      this.moveTo({ place: this.tests.has(testText(id)) ? 'again' : 'no body', id }, true);
      this.tests.add(testText(id));
    }
  }

  /** Call it also when the command has ended. */
  disconnected(): void {
    this.moveTo({ place: 'script', id: null });
  }

  private moveTo(next: StrayFinder['place'], wasSetUp = false): void {
    const { place } = this;
    this.place = next;
    const recording = (place ?? next) ? this.recorded() : null;
    if (recording === null) return;
    const writes = recording.requests.filter(({ atMs, isWrite }) => isWrite && atMs > this.assignedMs);
    this.assignedMs = writes.at(-1)?.atMs ?? this.assignedMs;
    this.hasTraffic ||= recording.commands > 0;
    if (place !== null && !wasSetUp && writes.length > 0) this.strays.push({ ...place, writes });
  }
}
