/** The logs of the groups, as they follow from the checkpoint and the entries of the shared log. No I/O. */
import { NewerFormatError } from '../../../contracts/versions/newer-format.js';
import { EntryList } from '../../../protocols/consensus/entry-list.js';
import {
  EntryKind,
  type GroupId,
  type HardState,
  type LogEntry,
  type LogIndex,
} from '../../../protocols/consensus/types.js';
import { DamagedLogError, DamagedRecordError } from '../errors.js';
import { EMPTY_LOG, entriesViolation, INITIAL_HARD_STATE, type LogPosition } from '../log/log-checks.js';
import { GroupPlaces } from './group-places.js';
import { decodeParts, type Part } from './parts.js';

export class GroupImage {
  hardState: HardState = INITIAL_HARD_STATE;
  /** Consecutive. The first ones may be gone with the beginning of the shared log. */
  entries = new EntryList();
  /** The entries up to here were given up, so a snapshot must have them. */
  releasedIndex: LogIndex = 0;
  readonly places = new GroupPlaces();

  /** `end`: null while nothing shows where the log ends. */
  constructor(public end: LogPosition | null) {}

  /** Returns why the part cannot belong to this log, or null. */
  apply({ action, entries, hardState, reset }: Part, sharedIndex: LogIndex, offset: number): string | null {
    this.hardState = hardState ?? this.hardState;
    if (reset !== null && action === 'covered') this.releasedIndex = reset.index;
    else if (reset !== null) this.restartAt(reset);
    const first = entries[0];
    const last = entries.at(-1);
    if (first === undefined || last === undefined) return null;
    const violation = entriesViolation(this.end ?? first, entries, null);
    if (violation !== null) return violation;
    const firstKept = this.entries.get(0)?.index ?? first.index;
    if (first.index <= firstKept) this.entries = new EntryList();
    else this.entries.truncate(first.index - firstKept);
    for (const entry of entries) this.entries.push(entry);
    this.places.add({ firstIndex: first.index, sharedIndex, offset }, last.index);
    this.end = { index: last.index, term: last.term };
    return null;
  }

  /**
   * Keeps only the entries after the group's snapshot. `restarted`: the log ended before the snapshot or contradicted it, and is
   * empty now. `gap`: entries between the two are missing, and nothing was changed.
   */
  connect(snapshot: LogPosition): 'connected' | 'restarted' | 'gap' {
    const { end, entries } = this;
    const firstIndex = entries.get(0)?.index ?? (end ?? snapshot).index + 1;
    if (firstIndex > snapshot.index + 1 || this.releasedIndex > snapshot.index) return 'gap';
    if (end === null || end.index < snapshot.index || this.contradicts(snapshot, firstIndex)) {
      this.restartAt(snapshot);
      return 'restarted';
    }
    entries.dropFirst(snapshot.index + 1 - firstIndex);
    this.places.release(snapshot.index);
    return 'connected';
  }

  restartAt({ index, term }: LogPosition): void {
    this.entries = new EntryList();
    this.places.clear();
    this.end = { index, term };
  }

  /** Terms never decrease, so the next entry can show a conflict even if the snapshot's last one is gone. */
  private contradicts({ index, term }: LogPosition, firstIndex: LogIndex): boolean {
    const same = this.entries.get(index - firstIndex);
    return same === null ? (this.entries.get(0)?.term ?? term) < term : same.term !== term;
  }
}

/** `folder` is named in errors. Throws DamagedLogError or NewerFormatError. */
export function groupImages(
  checkpoint: Uint8Array,
  entries: Iterable<LogEntry>,
  folder: string,
): Map<GroupId, GroupImage> {
  const images = new Map<GroupId, GroupImage>();
  const damaged = (index: LogIndex, reason: string): DamagedLogError =>
    new DamagedLogError(folder, 0, `in entry ${index}, ${reason}`);
  const replay = (data: Uint8Array, sharedIndex: LogIndex): void => {
    try {
      for (const [part, offset] of decodeParts(data)) {
        const violation = applyPart(images, part, sharedIndex, offset);
        if (violation !== null) throw damaged(sharedIndex, `group ${part.group}: ${violation}`);
      }
    } catch (error) {
      if (!(error instanceof DamagedRecordError)) throw error;
      throw error.isNewer
        ? new NewerFormatError('sharedLog', folder, error.message)
        : damaged(sharedIndex, error.message);
    }
  };
  replay(checkpoint, 0);
  for (const { data, index, kind } of entries) {
    if (kind !== EntryKind.Groups) throw damaged(index, 'there is data of a cluster without shards');
    replay(data, index);
  }
  return images;
}

function applyPart(
  images: Map<GroupId, GroupImage>,
  part: Part,
  sharedIndex: LogIndex,
  offset: number,
): string | null {
  const { action, group } = part;
  if (action === 'drop') {
    images.delete(group);
    return null;
  }
  const image = action === 'create' ? new GroupImage(EMPTY_LOG) : (images.get(group) ?? new GroupImage(null));
  images.set(group, image);
  return image.apply(part, sharedIndex, offset);
}
