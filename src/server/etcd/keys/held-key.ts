/** A key as etcd holds it. */

import type { KeyValue } from '../../../contracts/etcd/messages.js';
import { typeName } from '../../store/keyspace/key-record.js';
import { SingleRecord } from '../../store/keyspace/single-record.js';
import { expiryOf } from './lease-ids.js';
import { contentOrHead, PartedRecord } from './parted-record.js';
import { decodeValue } from './stored-value.js';

export interface HeldKey {
  /** Null if etcd does not have the key. One that has expired may still be there. */
  readonly record: SingleRecord | null;
  /** The revision of its last change; 0 if etcd does not have the key. */
  readonly modRevision: number;
  /** 0 if it has none. */
  readonly lease: bigint;
}

/** By the name of the key in etcd. */
export type States = ReadonlyMap<string, HeldKey>;

export const ABSENT: HeldKey = { record: null, modRevision: 0, lease: 0n };

/** The same key with another expiry time. */
export function expiringAt(held: HeldKey, expiresAtMs: number): HeldKey {
  const { record } = held;
  if (record instanceof PartedRecord)
    return {
      ...held,
      record: new PartedRecord(record.name, record.stored, record.head, expiresAtMs).continueFrom(record),
    };
  return { ...held, record: record && new SingleRecord(record.value, record.encoding, expiresAtMs) };
}

/** The revision alone does not say so: etcd uses revisions again after it is restored from a snapshot. */
export function isSame(one: HeldKey, other: HeldKey | undefined): boolean {
  return (
    one.modRevision === other?.modRevision &&
    one.lease === other.lease &&
    typeOf(one) === typeOf(other) &&
    (one.record && contentOrHead(one.record)) === (other.record && contentOrHead(other.record))
  );
}

/** A large collection continues from what the gateway has `seen` of the key. */
export function heldKeyOf(
  { key, lease, modRevision, value }: KeyValue,
  ...seen: readonly (HeldKey | null | undefined)[]
): HeldKey {
  const record = decodeValue(key, value, expiryOf(lease));
  if (record instanceof PartedRecord) for (const one of seen) record.continueFrom(one?.record);
  return { record, modRevision, lease };
}

function typeOf({ record }: HeldKey): string | null {
  return record && typeName(record.encoding);
}
