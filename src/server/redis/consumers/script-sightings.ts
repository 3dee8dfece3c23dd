/** The sightings as the scripts that run on this node see them. What a request changes counts only if none of its scripts is aborted. */

import {
  type ConsumerName,
  type Sighting,
  Sightings,
  type StreamName,
} from '../../replica/contract/sightings.js';
import type { ScriptRun, WithSightings } from '../../store/commands/scripts/interpreter.js';
import type { ClientServerOptions } from '../context/server-context.js';
import { withSightings } from './sighted-replies.js';

export function sightingsForScripts({
  scheduler,
  sightings,
}: Pick<ClientServerOptions, 'scheduler' | 'sightings'>): WithSightings {
  const drafts = new WeakMap<ScriptRun['request'], Draft>();
  /** By the words of a script. One that loses a race runs again, and must then find the consumers that it has deleted. */
  const forgotten = new WeakMap<object, readonly Sighting[]>();
  const begin = ({ commandArguments, request }: ScriptRun): Draft => {
    for (const sighting of forgotten.get(commandArguments) ?? []) sightings.restore(sighting);
    const draft = new Draft(sightings, scheduler.wallMs);
    drafts.set(request, draft);
    request.onFinish = () => forgotten.set(commandArguments, draft.apply());
    return draft;
  };
  return (call, run, read) =>
    withSightings(drafts.get(run.request) ?? begin(run), call, sightings.nextMs(), read);
}

/** Holds only the changes, and shows them on top of the node's sightings. */
class Draft extends Sightings {
  constructor(
    private readonly node: Sightings,
    wallMs: () => number,
  ) {
    super(wallMs, () => undefined);
  }

  /** Returns the last sightings of the consumers that the node forgets. */
  apply(): readonly Sighting[] {
    return [...super.all()].flatMap((change) => {
      if (change.isGone) return this.node.forget(change, change.consumer, change.timeMs);
      this.node.see(change, change.timeMs);
      return [];
    });
  }

  override all(): Iterable<Sighting> {
    return [...this.unchanged(this.node.all()), ...super.all()];
  }

  override find(name: ConsumerName): Sighting | undefined {
    return super.find(name) ?? this.node.find(name);
  }

  override seenMs(sighting: Sighting): number {
    return this.node.seenMs(sighting);
  }

  override sightingsOf(name: StreamName): readonly Sighting[] {
    return [...this.unchanged(this.node.sightingsOf(name)), ...super.sightingsOf(name)];
  }

  private unchanged(sightings: Iterable<Sighting>): readonly Sighting[] {
    return [...sightings].filter((sighting) => super.find(sighting) === undefined);
  }
}
