/**
 * Decodes the requests of clients: arrays of bulk strings, or lines typed by hand ("inline"). Works like the
 * server of Redis 7, including its limits and error texts. The bytes may be split anywhere; this never
 * affects the requests or the errors.
 */

import { InputBuffer } from '../bytes/input-buffer.js';
import { latin1Text } from '../bytes/latin1-text.js';
import { decodeInteger } from './decode-integer.js';
import { REQUEST_ARGUMENTS_MAX, STRING_TOO_LONG, TOO_MANY_ARGUMENTS, VALUE_BYTES_MAX } from './limits.js';
import { beginsTls, ProtocolError, UNWANTED_TLS } from './protocol-error.js';
import type { BinaryString, ErrorReply } from './reply.js';
import { splitArguments } from './split-arguments.js';

const NUL = 0;
const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
const DOLLAR = 36;
const ASTERISK = 42;

const LINE_BYTES_MAX = 64 * 1024;
/** The largest length that may be announced: Redis's default for `proto-max-bulk-len`. */
const BULK_BYTES_MAX = 512 * 1024 * 1024;
const ARGUMENTS_MAX = 2 ** 31 - 1;
/** `$0\r\n\r\n`: the shortest possible argument. */
const ARGUMENT_BYTES_MIN = 6;
/** The approximate memory of an argument besides its bytes. */
const ARGUMENT_OVERHEAD_BYTES = 16;
/** An array that grows takes room for 17 arguments at once. Beyond that, a mere announcement reserves no memory. */
const RESERVED_ARGUMENTS_MAX = 17;
const NO_ARGUMENTS: BinaryString[] = [];
/** A longer name is not kept for the next request. */
const KEPT_NAME_BYTES_MAX = 32;
const UNAUTHENTICATED_ARGUMENTS_MAX = 10;
const UNAUTHENTICATED_BULK_BYTES_MAX = 16_384;

/**
 * A request line of HTTP, or its first header. A web page may have made a browser connect, so the connection
 * must end.
 */
const HTTP_LINE =
  /^(?:post|host:)(?:\s|$)|^(?:GET|HEAD|PUT|DELETE|OPTIONS|CONNECT|PATCH|TRACE) \S+ HTTP\/\d/i;

export interface RequestLimits {
  /** One whole request including its headers, in bytes. Lines typed by hand are also limited to 64 KiB. */
  readonly requestBytesMax: number;
}

export class RequestDecoder {
  /** Until this is true, only small requests are accepted. Applies from the next request on. */
  authenticated: boolean;
  /** Whether any request has been a line typed by hand. */
  hasInlineRequests = false;

  private readonly input = new InputBuffer();
  /** Of the current request; the first `argumentCount` are filled. */
  private arguments = NO_ARGUMENTS;
  private argumentCount = 0;
  private argumentsLeft = 0;
  /** -1 until the header of the next argument has been read. */
  private bulkLength = -1;
  private requestBytes = 0;
  /** Bytes of the current argument that were skipped, because it is too long to be kept. */
  private skippedBytes = 0;
  /** Why the current request cannot run. */
  private refusal: ErrorReply | null = null;
  /** How many bytes of the current line were already searched for its end. */
  private scannedBytes = 0;
  private failed = false;
  private givenRefusal: ErrorReply | null = null;
  private given = 0;
  private lastName: BinaryString = '';

  constructor(
    private readonly limits: RequestLimits,
    options: { readonly authenticated: boolean },
  ) {
    this.authenticated = options.authenticated;
  }

  /** Adds received bytes. The chunk must not be changed afterwards. Ignored after a protocol error. */
  push(chunk: Buffer): void {
    if (!this.failed) this.input.push(chunk);
  }

  /**
   * The next complete request, starting with its name, never empty; null until more bytes are pushed. Throws
   * ProtocolError once if the client broke the protocol: send its `reply`, then close the connection.
   */
  next(): BinaryString[] | null {
    const request = this.readRequest();
    this.input.releaseIfEmpty();
    return request;
  }

  /** The complete requests that follow the one that `next` has just returned, up to any protocol error. They stay in the input. */
  *upcoming(): Generator<readonly BinaryString[]> {
    const { bytes, end, start } = this.input;
    const ahead = new RequestDecoder(this.limits, this);
    ahead.push(bytes.subarray(start, end));
    try {
      for (let request = ahead.next(); request !== null; request = ahead.next()) yield request;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }

  /** Whether a request is incomplete. Valid once `next` has returned null. */
  get isHalfRequestPending(): boolean {
    return this.argumentsLeft > 0 || this.input.start !== this.input.end;
  }

  /** Bytes received but not yet returned as a request. */
  get pendingBytes(): number {
    return this.requestBytes + (this.input.end - this.input.start);
  }

  /** The memory of everything not yet returned, in bytes. */
  get heldBytes(): number {
    return this.requestBytes + this.argumentCount * ARGUMENT_OVERHEAD_BYTES + this.input.capacity;
  }

  /** The memory of the last request that `next` returned, in bytes. */
  get givenBytes(): number {
    return this.given;
  }

  /**
   * Why the last request that `next` returned cannot run, or null. An argument longer than any value may be
   * was skipped and replaced by an empty one. If there were too many arguments, only the first ones are kept.
   */
  get refusalOfGiven(): ErrorReply | null {
    return this.givenRefusal;
  }

  /** Discards everything received and accepts nothing more. */
  close(): void {
    this.failed = true;
    this.input.clear();
    this.arguments = NO_ARGUMENTS;
    this.argumentCount = 0;
    this.argumentsLeft = 0;
    this.requestBytes = 0;
  }

  private readRequest(): BinaryString[] | null {
    while (!this.failed) {
      if (this.argumentsLeft > 0) return this.readArguments();
      const { bytes, start, end } = this.input;
      if (start === end) break;
      if (bytes[start] === ASTERISK) {
        if (!this.readArrayHeader()) break;
      } else {
        const request = this.readLine();
        if (request === null) break;
        if (request.length > 0) return request;
      }
    }
    return null;
  }

  /** Reads `*<count>`. False: more bytes are needed. An empty array is not a request, and is skipped. */
  private readArrayHeader(): boolean {
    const lineEnd = this.findHeaderEnd('too big mbulk count string');
    if (lineEnd < 0) return false;
    const { bytes, start } = this.input;
    const count = decodeInteger(bytes, start + 1, lineEnd);
    if (!(count <= ARGUMENTS_MAX)) this.fail('invalid multibulk length');
    if (count > UNAUTHENTICATED_ARGUMENTS_MAX && !this.authenticated) {
      this.fail('unauthenticated multibulk length');
    }
    this.takeRequestBytes(lineEnd + 2 - start, count * ARGUMENT_BYTES_MIN);
    this.input.start = lineEnd + 2;
    if (count <= 0) this.requestBytes = 0;
    else {
      this.argumentsLeft = count;
      this.arguments = new Array(Math.min(count, RESERVED_ARGUMENTS_MAX));
    }
    if (count > REQUEST_ARGUMENTS_MAX) this.refusal = TOO_MANY_ARGUMENTS;
    return true;
  }

  private readArguments(): BinaryString[] | null {
    const input = this.input;
    while (this.argumentsLeft > 0) {
      if (this.bulkLength < 0 && !this.readBulkHeader()) return null;
      if (this.bulkLength > VALUE_BYTES_MAX || this.argumentCount === REQUEST_ARGUMENTS_MAX) {
        if (!this.skipArgument()) return null;
        continue;
      }
      const end = input.start + this.bulkLength;
      // The two bytes after an argument are skipped without a check, as in Redis.
      if (end + 2 > input.end) return null;
      const isName = this.argumentCount === 0;
      this.addArgument(isName ? this.readName(end) : latin1Text(input.bytes, input.start, end));
      this.requestBytes += this.bulkLength + 2;
      this.bulkLength = -1;
      this.argumentsLeft -= 1;
      input.start = end + 2;
    }
    const request = this.arguments;
    this.given = this.requestBytes + request.length * ARGUMENT_OVERHEAD_BYTES;
    this.arguments = NO_ARGUMENTS;
    this.argumentCount = 0;
    this.requestBytes = 0;
    this.givenRefusal = this.refusal;
    this.refusal = null;
    return request;
  }

  private addArgument(text: BinaryString): void {
    this.arguments[this.argumentCount] = text;
    this.argumentCount += 1;
  }

  /** Clients often repeat a command. Its name then needs no new string, and no new hash when it is looked up. */
  private readName(end: number): BinaryString {
    const { bytes, start } = this.input;
    const { lastName } = this;
    let isSame = lastName.length === end - start;
    for (let at = 0; isSame && at < lastName.length; at += 1)
      isSame = bytes[start + at] === lastName.charCodeAt(at);
    if (isSame) return lastName;
    const name = latin1Text(bytes, start, end);
    if (name.length <= KEPT_NAME_BYTES_MAX) this.lastName = name;
    return name;
  }

  /** Skips the received part of an argument that is too long. False: more bytes are needed. */
  private skipArgument(): boolean {
    const { input } = this;
    const left = this.bulkLength + 2 - this.skippedBytes;
    const skipped = Math.min(left, input.end - input.start);
    input.start += skipped;
    this.skippedBytes += skipped;
    if (skipped < left) return false;
    if (this.argumentCount < REQUEST_ARGUMENTS_MAX) this.addArgument('');
    this.argumentsLeft -= 1;
    this.bulkLength = -1;
    this.skippedBytes = 0;
    this.refusal ??= STRING_TOO_LONG;
    return true;
  }

  /** Reads `$<length>`. False: more bytes are needed. */
  private readBulkHeader(): boolean {
    const lineEnd = this.findHeaderEnd('too big bulk count string');
    if (lineEnd < 0) return false;
    const { bytes, start } = this.input;
    if (bytes[start] !== DOLLAR) {
      this.fail(`expected '$', got '${String.fromCharCode(bytes[start] ?? 0)}'`);
    }
    const length = decodeInteger(bytes, start + 1, lineEnd);
    if (!(length >= 0 && length <= BULK_BYTES_MAX)) this.fail('invalid bulk length');
    if (length > UNAUTHENTICATED_BULK_BYTES_MAX && !this.authenticated) {
      this.fail('unauthenticated bulk length');
    }
    this.takeRequestBytes(lineEnd + 2 - start, length > VALUE_BYTES_MAX ? 0 : length);
    this.bulkLength = length;
    this.input.start = lineEnd + 2;
    return true;
  }

  /** Counts a header, and rejects the request as soon as the announced bytes exceed the limit. */
  private takeRequestBytes(headerBytes: number, announcedBytes: number): void {
    this.requestBytes += headerBytes;
    if (this.requestBytes + announcedBytes > this.limits.requestBytesMax) {
      this.fail(`a request may have at most ${this.limits.requestBytesMax} bytes`, true);
    }
  }

  /** The index of the carriage return that ends the current header line; -1: more bytes are needed. */
  private findHeaderEnd(tooLong: string): number {
    const { bytes, start, end } = this.input;
    const limit = Math.min(end, start + LINE_BYTES_MAX + 1);
    let at = start + this.scannedBytes;
    while (at < limit && bytes[at] !== CARRIAGE_RETURN) at += 1;
    if (at - start > LINE_BYTES_MAX) this.fail(tooLong);
    // The line feed after it must have arrived too.
    const isComplete = at + 1 < end;
    this.scannedBytes = isComplete ? 0 : at - start;
    return isComplete ? at : -1;
  }

  /** A line typed by hand: its arguments, empty for an empty line; null if more bytes are needed. */
  private readLine(): BinaryString[] | null {
    const lineFeed = this.findLineFeed();
    if (lineFeed < 0) return null;
    const { bytes, start } = this.input;
    const hasReturn = lineFeed > start && bytes[lineFeed - 1] === CARRIAGE_RETURN;
    const line = bytes.toString('latin1', start, hasReturn ? lineFeed - 1 : lineFeed);
    this.input.start = lineFeed + 1;
    this.givenRefusal = null;
    this.given = line.length;
    this.hasInlineRequests = true;
    if (HTTP_LINE.test(line)) this.fail('this port speaks RESP, not HTTP');
    return splitArguments(line) ?? this.fail('unbalanced quotes in request');
  }

  private findLineFeed(): number {
    const { bytes, start, end } = this.input;
    if (beginsTls(bytes, start)) this.fail(UNWANTED_TLS);
    const limit = Math.min(end, start + LINE_BYTES_MAX + 1);
    let at = start + this.scannedBytes;
    while (at < limit && bytes[at] !== LINE_FEED) {
      // Redis never finds the end of such a line, and waits forever.
      if (bytes[at] === NUL) this.fail('zero byte in inline request');
      at += 1;
    }
    if (at - start > LINE_BYTES_MAX) this.fail('too big inline request');
    const isComplete = at < end;
    this.scannedBytes = isComplete ? 0 : at - start;
    return isComplete ? at : -1;
  }

  private fail(detail: string, isTooLarge = false): never {
    this.close();
    throw new ProtocolError(detail, isTooLarge);
  }
}
