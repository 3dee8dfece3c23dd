/** A large collection as a write leaves it, with what its log gains. It turns that into the operations of a transaction. */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { SentCompare, SentOperation } from '../../../contracts/etcd/messages.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { CollectionEncoding } from '../../store/keyspace/key-record.js';
import { SingleRecord } from '../../store/keyspace/single-record.js';
import { CHUNKS, digestWith, FIRST_DIGEST, type Head, SPLICES } from '../keys/head.js';
import { PartedRecord } from '../keys/parted-record.js';
import { sealHead } from '../keys/stored-value.js';
import { type Draft, isIntact } from './drafts.js';
import { LOG, type PartNames } from './part-layout.js';

/** The tail of a contested collection may be this many times as long. Its head is then still short enough for etcd to compare. */
const CONTESTED_TAIL_FACTOR = 3;

export interface Plan {
  /** The record whose log continues; null for a new log. The same transaction compares its key, and changes or deletes it. */
  readonly origin: PartedRecord | null;
  /** The splices before the draft. They take back what others have changed since it was made. */
  readonly undo: BinaryString;
  readonly draft: Draft | null;
  /** The splices after the draft. */
  readonly splices: BinaryString;
}

/** What a transaction needs besides the head, which is the value of `record`. */
export interface Publication {
  readonly record: PartedRecord;
  readonly compare: readonly SentCompare[];
  readonly success: readonly SentOperation[];
}

export function logBytesOf({ draft, origin, splices, undo }: Plan): number {
  return (origin?.head.logBytes ?? 0) + undo.length + (draft?.addedBytes ?? 0) + splices.length;
}

/** The tail of the origin must come before the draft, so it becomes a part. */
function partsForDraft({ draft, origin, undo }: Plan): BinaryString[] {
  if (draft === null) return [];
  const before = (origin?.head.tail ?? '') + undo;
  return [...(before === '' ? [] : [SPLICES + before]), `${CHUNKS}${draft.folder}/${draft.chunkCount}`];
}

export class PlannedRecord extends SingleRecord {
  constructor(
    record: SingleRecord,
    readonly plan: Plan,
    private readonly names: PartNames,
    private readonly tailBytesMax: number,
  ) {
    super(record.edit(), record.encoding, record.expiresAtMs);
  }

  /** At most so many are added to that of the head: a part and the owner, and for a draft two more parts and its count. */
  get furtherOperations(): number {
    return this.plan.draft === null ? 2 : 5;
  }

  /** The length of the splices that travel in the transaction. */
  get sentBytes(): number {
    const { origin, splices, undo } = this.plan;
    return (origin?.head.tail.length ?? 0) + undo.length + splices.length;
  }

  private get tail(): BinaryString {
    const { draft, origin, splices } = this.plan;
    return draft === null && origin !== null ? origin.head.tail + splices : splices;
  }

  /**
   * How much of the tail becomes a part. Gateways that take turns on a collection have seen its last head. If the part is exactly the
   * tail of that head, they need not fetch it.
   */
  private movedBytes(isContested: boolean): number {
    const { plan, tail, tailBytesMax } = this;
    if (tail.length <= tailBytesMax) return 0;
    const keepsSplices = isContested && plan.splices.length <= CONTESTED_TAIL_FACTOR * tailBytesMax;
    return tail.length - (keepsSplices ? plan.splices.length : 0);
  }

  /** Unless the transaction `hasRoom` for further operations, a long tail stays in the head until a later write. */
  publish(name: string, hasRoom: boolean, isContested: boolean): Publication {
    const { names, plan, tail } = this;
    const { draft, origin } = plan;
    const logBytes = logBytesOf(plan);
    const {
      baseBytes = logBytes,
      digest = FIRST_DIGEST,
      id = draft?.id ?? names.newId(),
      partCount = 0,
    } = origin?.head ?? {};
    const movedBytes = hasRoom ? this.movedBytes(isContested) : 0;
    invariant(draft === null || draft.id === id, 'a draft is published in another log than its own');
    const parts = partsForDraft(plan);
    if (movedBytes > 0) parts.push(SPLICES + tail.slice(0, movedBytes));
    const collection = this.edit();
    const head: Head = {
      id,
      digest: parts.reduce(digestWith, digest),
      encoding: this.encoding as CollectionEncoding,
      layout: collection.layout,
      packedBytes: collection.packedBytes,
      partCount: partCount + parts.length,
      logBytes,
      baseBytes,
      tail: tail.slice(movedBytes),
    };
    const success: SentOperation[] = parts.map((value, at) => ({
      put: { key: names.numbered(id, LOG, partCount + at), value },
    }));
    if (head.partCount > 0 && (partCount === 0 || origin?.name !== name))
      success.push({ put: { key: names.ownerOf(id), value: name } });
    if (draft !== null) success.push({ deleteRange: { key: names.draftOf(id, draft.folder) } });
    return {
      record: new PartedRecord(name, sealHead(name, head), head, this.expiresAtMs).load(collection),
      compare: draft === null ? [] : [isIntact(names, draft)],
      success,
    };
  }
}
