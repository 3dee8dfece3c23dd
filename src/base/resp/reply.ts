/**
 * The reply to a command, before it is encoded for a protocol version. A plain string is a bulk string and
 * binary-safe: each character is one byte, 0 to 255 (latin1). The same holds for keys, values and arguments
 * everywhere between the decoder and the encoder.
 */
import type { ErrorCode, ErrorText } from './error-code.js';

/** Each character is one byte, 0 to 255. */
export type BinaryString = string;

/** A command with its arguments, or some of them. */
export type Words = readonly BinaryString[];

/**
 * A long bulk string as bytes, which never change: the value in a store, not a copy of it. Only replies that a
 * node builds have it.
 */
export class BytesReply {
  constructor(readonly bytes: Buffer) {}
}

/** `+OK`: a short text without line breaks. */
export class SimpleString {
  constructor(readonly text: string) {}
}

/** `-ERR …`: `message` begins with its upper-case code, as in `ERR syntax error`. */
export class ErrorReply {
  constructor(message: ErrorText);
  /** The error of another program, which may begin with any word. */
  constructor(message: string, origin: 'received');
  constructor(readonly message: string) {}

  /** The first word, if it is a code; otherwise null. */
  get code(): string | null {
    return CODE.exec(this.message)?.[1] ?? null;
  }

  /** The text after the code. */
  get detail(): string {
    return this.message.replace(CODE, '');
  }
}

const CODE = /^([A-Z][A-Z_]*) /;

/** Whether a reply is an error of one kind. */
export function isError(reply: Reply, code: ErrorCode): boolean {
  return reply instanceof ErrorReply && reply.code === code;
}

/** A map in RESP3, a flat array in RESP2. */
export class MapReply {
  constructor(readonly entries: ReadonlyArray<readonly [Reply, Reply]>) {}
}

/** An array of pairs in RESP3, a flat array in RESP2: members with their scores, for example. */
export class PairsReply extends MapReply {
  declare readonly kind: 'pairs';
}

/** A map in RESP3, an array of pairs in RESP2, as XREAD answers. */
export class NestedMapReply extends MapReply {
  declare readonly kind: 'nested map';
}

/** A set in RESP3, an array in RESP2. */
export class SetReply {
  constructor(readonly items: readonly Reply[]) {}
}

/** A double in RESP3, a bulk string in RESP2. */
export class DoubleReply {
  constructor(readonly value: number) {}
}

/** Text for people: verbatim (`txt`) in RESP3, a bulk string in RESP2. */
export class VerbatimReply {
  constructor(readonly text: BinaryString) {}
}

/** Out-of-band data: a push in RESP3, an array in RESP2. */
export class PushReply {
  constructor(readonly items: readonly Reply[]) {}
}

/** A push for many connections, which is measured and encoded only once. */
export class SharedPushReply extends PushReply {
  /** By protocol version. */
  readonly encoded: (readonly (BinaryString | Buffer)[] | undefined)[] = [];
  bytesMax: number | null = null;
}

/** The null array of RESP2 (`*-1`), which EXEC returns if a watched key has changed; null in RESP3. */
export const NULL_ARRAY: unique symbol = Symbol('null array');

/**
 * `number` and `bigint` are 64-bit integers, `null` is the null bulk string, and booleans are 1 or 0 in
 * RESP2.
 */
export type Reply =
  | BinaryString
  | number
  | bigint
  | boolean
  | null
  | typeof NULL_ARRAY
  | BytesReply
  | SimpleString
  | ErrorReply
  | MapReply
  | SetReply
  | DoubleReply
  | VerbatimReply
  | PushReply
  | readonly Reply[];

export const OK = new SimpleString('OK');
export const QUEUED = new SimpleString('QUEUED');
