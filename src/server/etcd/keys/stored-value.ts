/**
 * The bytes of a value in etcd. A string is stored as it is. A collection is sealed: a mark, a byte for its type, its packed
 * form, and the SHA-256 of the name of its key and all that. The head of a large collection is sealed in the same way.
 * A hash with fields that expire is first put into an envelope: see `envelope.ts`.
 *
 * Whatever is not sealed for its own key is a string, even a copy of a collection under another name. A string that a client
 * has made to look sealed is sealed once more, as a string. Never change this layout.
 */

import { createHash } from 'node:crypto';
import { MalformedBytesError } from '../../../base/bytes/payload-reader.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { HEAD_MARK, WHOLE_MARK } from '../../../contracts/etcd/value-marks.js';
import { hasFieldTimes } from '../../store/commands/hashes/field-times.js';
import { Encoding, isCollection } from '../../store/keyspace/key-record.js';
import { SingleRecord } from '../../store/keyspace/single-record.js';
import { inEnvelope, outOfEnvelope } from './envelope.js';
import { decodeHead, encodeHead, type Head } from './head.js';
import { PartedRecord } from './parted-record.js';

const SEAL_BYTES = 32;

/** `name` is that of the key in etcd. */
export function encodeValue(name: string, record: SingleRecord): BinaryString {
  if (record instanceof PartedRecord) return record.stored;
  const { encoding, value } = record;
  if (hasFieldTimes(record)) return seal(name, inEnvelope(wholeBody(encoding, value)));
  if (isCollection(encoding)) return seal(name, wholeBody(encoding, value));
  return isSealed(name, value) ? seal(name, wholeBody(Encoding.Automatic, value)) : value;
}

export function decodeValue(name: string, stored: BinaryString, expiresAtMs: number | null): SingleRecord {
  try {
    const record = isSealed(name, stored) ? unseal(name, stored, expiresAtMs) : null;
    if (record !== null) return record;
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) throw error;
  }
  return new SingleRecord(stored, Encoding.Automatic, expiresAtMs);
}

/** Whether `encodeValue` certainly returns the bytes that the record was decoded from. */
export function hasOneForm(record: SingleRecord): boolean {
  return isCollection(record.encoding) || !isMarked(record.value);
}

export function sealHead(name: string, head: Head): BinaryString {
  const body = encodeHead(head);
  return seal(name, hasFieldTimes(head) ? inEnvelope(body, head.id) : body);
}

function isMarked(value: BinaryString): boolean {
  return value.startsWith(WHOLE_MARK) || value.startsWith(HEAD_MARK);
}

function wholeBody(encoding: Encoding, content: BinaryString): BinaryString {
  return WHOLE_MARK + String.fromCharCode(encoding) + content;
}

function seal(name: string, body: BinaryString): BinaryString {
  return body + sealOf(name, body);
}

function isSealed(name: string, stored: BinaryString): boolean {
  if (stored.length <= WHOLE_MARK.length + SEAL_BYTES || !isMarked(stored)) return false;
  return stored.endsWith(sealOf(name, stored.slice(0, -SEAL_BYTES)));
}

/** If no gateway can have written it, this returns null or throws `MalformedBytesError`. */
function unseal(name: string, stored: BinaryString, expiresAtMs: number | null): SingleRecord | null {
  const body = outOfEnvelope(stored.slice(0, -SEAL_BYTES));
  if (body.startsWith(HEAD_MARK)) return new PartedRecord(name, stored, decodeHead(body), expiresAtMs);
  const encoding = body.charCodeAt(WHOLE_MARK.length);
  const content = body.slice(WHOLE_MARK.length + 1);
  if (encoding === Encoding.Automatic) {
    return isSealed(name, content) ? new SingleRecord(content, encoding, expiresAtMs) : null;
  }
  if (!isCollection(encoding) || encoding > Encoding.Stream) return null;
  const record = new SingleRecord(content, encoding, expiresAtMs);
  return record.read().size > 0 ? record : null;
}

function sealOf(name: string, body: BinaryString): BinaryString {
  return createHash('sha256')
    .update(`${name.length} ${name}`, 'latin1')
    .update(body, 'latin1')
    .digest('binary');
}
