/** Finds the timeline that has a point: the one that leads to the present, or one that a rewind has pinned (see `wal/pins.ts`). */
import type { Point } from '../../contracts/past/past.js';
import type { PastRefusal, PastSource } from '../../contracts/past/service.js';
import { deletePin, listPins, type Pin, pinFolder } from '../wal/pins.js';
import type { PastHost } from './host.js';
import { linkFiles } from './node-files.js';
import { RefusedError, Timeline } from './timeline.js';

/** This bounds the use of the disk. A further pin is needed only for a point that none of them has. */
const PINS_MAX = 3;

export interface Place {
  readonly timeline: Timeline;
  readonly revision: number;
}

export class Timelines {
  readonly present: Timeline;
  private source: PastSource = { folders: [], commitIndex: 0, term: 0 };
  /** Only the last one stays open, because each holds its log in memory. */
  private opened: { readonly name: string; readonly timeline: Timeline } | null = null;
  private held: { readonly pin: Pin; readonly isOwn: boolean } | null = null;

  constructor(private readonly host: PastHost) {
    this.present = new Timeline(host);
  }

  locate(source: PastSource): void {
    this.source = source;
    this.present.locate(source);
  }

  /** Without a point, it finds the present. Throws `RefusedError`. */
  async find(point: Point | undefined): Promise<Place> {
    const { present } = this;
    const [newest] = point === undefined ? [] : await this.pins();
    if (point === undefined || newest === undefined)
      return { timeline: present, revision: await present.revisionOf(point) };
    try {
      return await placeIn(present, point);
    } catch (error) {
      if (!isRefusal(error, 'too old', 'damaged')) throw error;
      const pinned = await this.findPinned(point);
      if (pinned !== null) return pinned;
      const { refusal } = error;
      const hasGap = refusal.kind === 'too old' && newest.commitIndex < refusal.oldest.revision;
      throw hasGap ? new RefusedError({ ...refusal, pinnedUntil: newest.commitIndex }) : error;
    }
  }

  /** Keeps a revision within reach until `unpin`, also if this process is killed. Throws the errors of the file system. */
  async pin(revision: number): Promise<void> {
    const { beginning, commitIndex, folders, term } = this.source;
    const { disk } = this.host;
    const found = await this.findPinned({ revision });
    const pin = found?.pin ?? { beginning: beginning?.revision ?? 0, commitIndex, term };
    this.held = { pin, isOwn: found === null };
    if (found !== null) return;
    const links = await Promise.allSettled(folders.map((one) => linkFiles(disk, one, pinFolder(one, pin))));
    for (const old of (await listPins(disk, folders)).slice(PINS_MAX)) await deletePin(disk, folders, old);
    for (const link of links) if (link.status === 'rejected') throw link.reason;
  }

  /** A rewind of some keys leaves the pin of an earlier attempt, which may have been meant for the other keys too. */
  async unpin(isOfAllKeys: boolean): Promise<void> {
    const { held } = this;
    this.held = null;
    if (held !== null && (held.isOwn || isOfAllKeys))
      await deletePin(this.host.disk, this.source.folders, held.pin);
  }

  private async pins(): Promise<readonly Pin[]> {
    const { beginning, commitIndex, folders } = this.source;
    return (await listPins(this.host.disk, folders)).filter(
      (pin) => pin.beginning === (beginning?.revision ?? 0) && pin.commitIndex <= commitIndex,
    );
  }

  private async findPinned(point: Point): Promise<(Place & { readonly pin: Pin }) | null> {
    for (const pin of await this.pins()) {
      try {
        const place = await placeIn(this.open(pin), point);
        // A time after the last write of a pin may also be after entries that are gone.
        if ('revision' in point || place.revision < (await place.timeline.lastWrite()))
          return { ...place, pin };
      } catch (error) {
        if (!isRefusal(error, 'too old', 'too new', 'damaged')) throw error;
      }
    }
    return null;
  }

  private open(pin: Pin): Timeline {
    const name = pinFolder('', pin);
    if (this.opened?.name === name) return this.opened.timeline;
    const timeline = new Timeline(this.host);
    const folders = this.source.folders.map((folder) => pinFolder(folder, pin));
    timeline.locate({ ...this.source, folders, commitIndex: pin.commitIndex, term: pin.term });
    this.opened = { name, timeline };
    return timeline;
  }
}

async function placeIn(timeline: Timeline, point: Point): Promise<Place> {
  const revision = await timeline.revisionOf(point);
  await timeline.requireReach(revision);
  return { timeline, revision };
}

function isRefusal(error: unknown, ...kinds: readonly PastRefusal['kind'][]): error is RefusedError {
  return error instanceof RefusedError && kinds.includes(error.refusal.kind);
}
