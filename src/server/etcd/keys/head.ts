/**
 * The _head_ of a large collection is the value of its key. The content is a log of splices (`store/collections/splices.ts`): first the
 * numbered parts under the id of the head, and then the tail, which is in the head itself. So most writes store nothing but the head,
 * and a gateway that reads the head also has the newest changes.
 *
 * A head is a mark, its id and digest, the counts in `COUNTS`, and the tail. `stored-value.ts` seals it. Never change this layout.
 *
 * A gateway must replay the whole log when it first uses a collection. Storing the pages of the collection's tree
 * instead would avoid that, but a scattered write would then need one operation of etcd for each page.
 */

import { createHash } from 'node:crypto';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { PayloadWriter } from '../../../base/bytes/payload-writer.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { HEAD_ID_LENGTH, HEAD_MARK } from '../../../contracts/etcd/value-marks.js';
import type { Host } from '../../replica/contract/host.js';
import { type CollectionEncoding, Encoding, isCollection } from '../../store/keyspace/key-record.js';

/** The first byte of a part says whether it has splices itself, or stands for the chunks of a draft. */
export const SPLICES = 's';
export const CHUNKS = 'd';
const DIGEST_BYTES = 16;
export const FIRST_DIGEST: BinaryString = '\0'.repeat(DIGEST_BYTES);
const COUNTS = ['encoding', 'layout', 'packedBytes', 'partCount', 'logBytes', 'baseBytes'] as const;
const COUNT_BYTES_MAX = 5;

export interface Head {
  /** At most one head has it. Once none has, none ever will again. */
  readonly id: string;
  /** Covers all parts. A restored etcd may hold other parts under the same numbers. */
  readonly digest: BinaryString;
  readonly encoding: CollectionEncoding;
  /** These two are those of the `Collection`. */
  readonly layout: number;
  readonly packedBytes: number;
  readonly partCount: number;
  /** The length of the whole log, and of its _base_, the beginning that its first write has stored. */
  readonly logBytes: number;
  readonly baseBytes: number;
  readonly tail: BinaryString;
}

export function newId(host: Pick<Host, 'randomBytes'>): string {
  return Buffer.from(host.randomBytes(HEAD_ID_LENGTH / 2)).toString('hex');
}

export function digestWith(digest: BinaryString, part: BinaryString): BinaryString {
  return createHash('sha256')
    .update(digest + part, 'latin1')
    .digest('binary')
    .slice(0, DIGEST_BYTES);
}

/** The splices that lead from an earlier head of the same log to this one; null if parts must be fetched for that. */
export function splicesSince({ digest, partCount, tail }: Head, head: Head): BinaryString | null {
  if (head.digest === digest) return head.tail.startsWith(tail) ? head.tail.slice(tail.length) : null;
  const hasTailMoved = head.partCount === partCount + 1 && head.digest === digestWith(digest, SPLICES + tail);
  return hasTailMoved ? head.tail : null;
}

export function encodeHead(head: Head): BinaryString {
  const counts = new PayloadWriter(COUNTS.length * COUNT_BYTES_MAX);
  for (const name of COUNTS) counts.writeCount(head[name]);
  return HEAD_MARK + head.id + head.digest + String.fromCharCode(...counts.take()) + head.tail;
}

/** Throws `MalformedBytesError`. */
export function decodeHead(text: BinaryString): Head {
  const reader: PayloadReader = new PayloadReader(Buffer.from(text, 'latin1'), HEAD_MARK.length);
  const id = text.slice(reader.pass(HEAD_ID_LENGTH), reader.position);
  const digest = text.slice(reader.pass(DIGEST_BYTES), reader.position);
  const counts = Object.fromEntries(COUNTS.map((name) => [name, reader.readCount()])) as Record<
    (typeof COUNTS)[number],
    number
  >;
  const { encoding } = counts;
  if (!isCollection(encoding) || encoding > Encoding.Stream) reader.fail('a head has no type');
  return { ...counts, id, digest, encoding, tail: text.slice(reader.position) };
}
