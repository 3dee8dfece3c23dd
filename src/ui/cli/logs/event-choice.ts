/** Selects the events that `conclave events` shows: all events of the given types, or every type with fewer samples. */
import { type ClusterEvent, isSample } from '../../../contracts/trace/events.js';

/** How often samples are shown while there are no other events. */
const SAMPLE_MS = 1000;

/** Empty: all types, but only the latest samples, because they would outnumber all other events. */
export type EventTypes = readonly string[];

export function isWanted(event: ClusterEvent, types: EventTypes): boolean {
  return types.length === 0 || types.includes(event.type);
}

/**
 * The selected events; `events` is in time order. From consecutive samples, only the last of each replica is kept, so that
 * many writes do not hide the other events.
 */
export function chooseEvents(events: readonly ClusterEvent[], types: EventTypes): readonly ClusterEvent[] {
  const wanted = events.filter((event) => isWanted(event, types));
  if (types.length > 0) return wanted;
  const isFollowed = new Set<string>();
  const chosen = wanted.toReversed().filter((event) => {
    if (!isSample(event)) {
      isFollowed.clear();
      return true;
    }
    const isLast = !isFollowed.has(replicaOf(event));
    isFollowed.add(replicaOf(event));
    return isLast;
  });
  return chosen.reverse();
}

function replicaOf({ node, shard }: ClusterEvent): string {
  return `${node} ${shard}`;
}

/** The same for a stream: a sample is held back until another event arrives or a second has passed. */
export class EventSieve {
  /** The latest sample of each replica that has not been shown. */
  private readonly held = new Map<string, ClusterEvent>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly types: EventTypes,
    private readonly show: (event: ClusterEvent) => void,
  ) {}

  add(event: ClusterEvent): void {
    if (!isWanted(event, this.types)) return;
    if (this.types.length === 0 && isSample(event)) {
      this.held.set(replicaOf(event), event);
      this.timer ??= setTimeout(() => this.release(), SAMPLE_MS);
      return;
    }
    this.release();
    this.show(event);
  }

  /** Shows the samples that are held back. */
  release(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const due = [...this.held.values()].sort((one, other) => one.time - other.time);
    this.held.clear();
    for (const event of due) this.show(event);
  }
}
