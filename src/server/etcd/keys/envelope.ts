/**
 * A hash with fields that expire is stored in an _envelope_: the head of a hash whose log cannot be replayed. The envelope of a real
 * head has its id, by which `part-collector.ts` finds that the parts are in use.
 *
 * The tail of the envelope is a splice outside any empty collection, and then the value without its seal. Never change this layout.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { HEAD_ID_LENGTH, HEAD_MARK } from '../../../contracts/etcd/value-marks.js';
import { Encoding } from '../../store/keyspace/key-record.js';
import { encodeHead } from './head.js';

const NO_ID = '0'.repeat(HEAD_ID_LENGTH);
const ID_END = HEAD_MARK.length + HEAD_ID_LENGTH;
const AFTER_ID = encodeHead({
  id: NO_ID,
  digest: 'expiring fields4',
  encoding: Encoding.Hash,
  layout: 0,
  packedBytes: 0,
  partCount: 0,
  logBytes: 0,
  baseBytes: 0,
  tail: '\x01\0\0',
}).slice(ID_END);

export function inEnvelope(body: BinaryString, id: string = NO_ID): BinaryString {
  return HEAD_MARK + id + AFTER_ID + body;
}

/** A body without an envelope is returned as it is. */
export function outOfEnvelope(body: BinaryString): BinaryString {
  return body.startsWith(HEAD_MARK) && body.startsWith(AFTER_ID, ID_END)
    ? body.slice(ID_END + AFTER_ID.length)
    : body;
}
