/**
 * The first byte of a record in a snapshot or a Paxos register: its encoding in bits 0, 1 and 3, and in bit 2 whether it
 * expires. Never change the meaning of these bits.
 */
import type { Encoding } from '../keyspace/key-record.js';

const EXPIRES_FLAG = 4;
const HEAD_LIMIT = 16;

export function recordHead(encoding: number, expires: boolean): number {
  return (encoding & 3) | (expires ? EXPIRES_FLAG : 0) | ((encoding & 4) << 1);
}

/** Null if this version does not know the head. */
export function encodingIn(head: number): Encoding | null {
  return head < HEAD_LIMIT ? (((head & 3) | ((head & 8) >> 1)) as Encoding) : null;
}

export function expiresIn(head: number): boolean {
  return (head & EXPIRES_FLAG) !== 0;
}
