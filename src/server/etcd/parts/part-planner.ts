/** Decides how each collection that a write has changed is stored: as one value, as more splices of its log, or as the base of a new log. */

import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { ReadonlyCollection } from '../../store/collections/collection.js';
import { splicesBetween } from '../../store/collections/splices.js';
import { isCollection } from '../../store/keyspace/key-record.js';
import type { SingleRecord } from '../../store/keyspace/single-record.js';
import { collectionTooLarge } from '../error-replies.js';
import { PARTED_BYTES_MAX } from '../keys/key-cache.js';
import type { KeyNames } from '../keys/key-names.js';
import { PartedRecord } from '../keys/parted-record.js';
import type { Trial } from '../trial.js';
import { type Draft, lengthOf, type WantedDraft } from './drafts.js';
import type { PartNames, PartSettings } from './part-layout.js';
import { logBytesOf, type Plan, PlannedRecord } from './planned-record.js';
import type { PrefixMark } from './prefix-mark.js';

/** A collection with a log, as etcd has it or as an earlier write of the same call leaves it. */
type Logged = PartedRecord | PlannedRecord;

/** A plan, and the splices that it still lacks. */
type Step = readonly [plan: Plan, splices: readonly Uint8Array[]];

const NEW_LOG: Plan = { origin: null, undo: '', draft: null, splices: '' };
const NO_DRAFTS: ReadonlyMap<string, WantedDraft> = new Map();

export class PartPlanner {
  constructor(
    private readonly keyNames: KeyNames,
    private readonly names: PartNames,
    private readonly settings: PartSettings,
    private readonly mark: Pick<PrefixMark, 'exists'>,
  ) {}

  /** Replaces the large collections among the changes by `PlannedRecord`s. Returns the drafts that must be written first, by key. */
  plan(trial: Trial, drafts: ReadonlyMap<string, Draft>): ReadonlyMap<string, WantedDraft> | ErrorReply {
    const { inlineBytesMax, tailBytesMax, wholeBytesMax } = this.settings;
    const large: [string, SingleRecord][] = [];
    let roomBytes = inlineBytesMax;
    for (const [name, record] of trial.changes) {
      if (record === null) continue;
      const isLarge = isCollection(record.encoding) && record.valueLength > wholeBytesMax / 2;
      if (isLarge && this.keyNames.placeOf(name) !== null) large.push([name, record]);
      else roomBytes -= record.valueLength;
    }
    if (large.length === 0) return NO_DRAFTS;
    const predecessors = predecessorsOf(large, trial);
    // A script that takes the name of a key from a counter stores the same content under another name after a lost race.
    const spareBases = [...drafts].flatMap(([name, draft]) =>
      draft.origin === null && !trial.changes.has(name) ? [draft] : [],
    );
    const wanted = new Map<string, WantedDraft>();
    for (const [name, record] of large) {
      const before = predecessors.get(name);
      if (before === undefined && (record.valueLength <= wholeBytesMax || !this.mark.exists)) continue;
      if (record.valueLength > PARTED_BYTES_MAX) return collectionTooLarge(PARTED_BYTES_MAX);
      const collection = record.read();
      const draft = drafts.get(name) ?? (before === undefined ? spareBases.shift() : undefined);
      const drafted = draft && withDraft(draft, before, collection);
      const bytesMax = Math.max(roomBytes, tailBytesMax);
      const undoBytes = drafted?.[0].undo.length ?? 0;
      const usesDraft = drafted && undoBytes + lengthOf(drafted[1]) <= bytesMax;
      const [plan, splices] = usesDraft ? drafted : this.withoutDraft(before, collection);
      const bytes = lengthOf(splices) + (usesDraft ? undoBytes : 0);
      if (bytes > bytesMax) wanted.set(name, { origin: plan.origin, collection, splices });
      else {
        roomBytes -= bytes;
        const longer = { ...plan, splices: plan.splices + joined(splices) };
        trial.changes.set(name, new PlannedRecord(record, longer, this.names, tailBytesMax));
      }
    }
    return wanted;
  }

  private withoutDraft(before: Logged | undefined, collection: ReadonlyCollection): Step {
    return (before && this.continued(before, collection)) ?? [NEW_LOG, splicesBetween(null, collection)];
  }

  /**
   * Null if a new base is due. That bounds the room that a collection takes in etcd and the time to load it, and on average it adds at
   * most two bytes for each byte that changes.
   */
  private continued(before: Logged, collection: ReadonlyCollection): Step | null {
    const plan = before instanceof PlannedRecord ? before.plan : { ...NEW_LOG, origin: before };
    const splices = splicesBetween(before.read(), collection);
    const logBytes = logBytesOf(plan) + lengthOf(splices) - this.settings.slackBytes;
    const changedBytes = logBytes - (plan.origin?.head.baseBytes ?? logBytes);
    const { packedBytes } = collection;
    return changedBytes > packedBytes / 2 || logBytes > 2 * packedBytes ? null : [plan, splices];
  }
}

/**
 * A draft stays useful although others have changed the collection since it was made. The log takes their changes back, continues with the
 * draft, and then makes them again. A base needs only the last of these steps. Null if the draft belongs to a log that has ended.
 */
function withDraft(draft: Draft, before: Logged | undefined, collection: ReadonlyCollection): Step | null {
  let plan = { ...NEW_LOG, draft };
  if (draft.origin !== null) {
    const origin = before instanceof PlannedRecord ? before.plan.origin : before;
    if (origin?.head.id !== draft.id) return null;
    plan = { ...plan, origin, undo: joined(splicesBetween(origin.read(), draft.origin.read())) };
  }
  return [plan, splicesBetween(draft.collection, collection)];
}

function joined(splices: readonly Uint8Array[]): BinaryString {
  return Buffer.concat(splices).toString('latin1');
}

/**
 * For each key, the record whose log it continues: one with the very same content, as after RENAME, or else its own. Only a key that
 * changes gives up its log, and only once, so two heads never share an id.
 */
function predecessorsOf(
  large: readonly (readonly [string, SingleRecord])[],
  { changes, looked }: Trial,
): ReadonlyMap<string, Logged> {
  const free = new Map<string, Logged>();
  for (const name of changes.keys()) {
    const record = looked.get(name)?.record;
    if (record instanceof PlannedRecord || (record instanceof PartedRecord && record.isLoaded))
      free.set(name, record);
  }
  const byTree = new Map([...free].map(([name, record]) => [record.read().tree, name]));
  const predecessors = new Map<string, Logged>();
  const take = (name: string, source = ''): void => {
    const record = free.get(source);
    if (record === undefined || predecessors.has(name)) return;
    predecessors.set(name, record);
    free.delete(source);
  };
  for (const [name, record] of large) take(name, byTree.get(record.read().tree));
  for (const [name] of large) take(name, name);
  return predecessors;
}
