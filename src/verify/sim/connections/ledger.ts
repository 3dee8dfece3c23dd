/**
 * What one client has sent and been told, and whether that is true. Each sending of a write appends a token of its own to the client's key.
 * So the final value lists all that took effect, in order, and the reply to a write or a read names a place in that list.
 */

import { ViolationError } from '../violation.js';

const TOKEN_BYTES = 6;

/** What keeps commands in order: a connection, or all calls of one of conclave's own clients. */
export interface Way {
  readonly name: string;
  readonly kind: 'direct' | 'endpoint' | 'own client';
  /** `left`: the client has closed it. `dropped`: the other side has. `drained`: the other side has, in a planned stop. */
  end: 'left' | 'dropped' | 'drained' | null;
}

export interface Write {
  readonly token: string;
  readonly way: Way;
  /** A number is the length of the value after it, as the reply has said. */
  outcome: number | 'unanswered' | 'unknown' | 'refused';
  /** The write before it in the same transaction. */
  readonly follows: Write | null;
}

export interface Read {
  readonly way: Way;
  /** How many writes were sent before it, and the greatest length that a reply had shown by then. */
  readonly writesBefore: number;
  readonly knownLength: number;
  length: number | null;
}

export class Ledger {
  private readonly writes: Write[] = [];
  private readonly reads: Read[] = [];
  private knownLength = 0;

  constructor(readonly key: string) {}

  write(way: Way, follows: Write | null = null): Write {
    const token = `${this.writes.length + 1};`.padStart(TOKEN_BYTES, '0');
    const write: Write = { token, way, outcome: 'unanswered', follows };
    this.writes.push(write);
    return write;
  }

  read(way: Way): Read {
    const read = { way, writesBefore: this.writes.length, knownLength: this.knownLength, length: null };
    this.reads.push(read);
    return read;
  }

  /** Takes the reply to a write or a read that has succeeded. */
  answered(request: Write | Read, length: number): void {
    if ('token' in request) request.outcome = length;
    else request.length = length;
    this.knownLength = Math.max(this.knownLength, length);
  }

  /** Throws `ViolationError` unless the final value of the key agrees with all that the client was told. `mayLackEnd`: a power failure has ended the client, and perhaps undone its last writes. */
  judge(value: string, mayLackEnd = false): void {
    if (mayLackEnd) this.forgetRepliesBeyond(value.length);
    /** For each write that took effect, the length of the value after it. */
    const lengths = new Map<Write, number>();
    for (let length = TOKEN_BYTES; length - TOKEN_BYTES < value.length; length += TOKEN_BYTES) {
      const token = value.slice(length - TOKEN_BYTES, length);
      const write = this.writes[Number.parseInt(token, 10) - 1];
      if (write?.token !== token)
        throw new ViolationError('replies are true', `${this.key} has ${token}, which nobody sent`);
      if (lengths.has(write)) throw violation('writes happen once', write, 'took effect twice');
      lengths.set(write, length);
    }
    for (const write of this.writes) judgeOutcome(write, lengths);
    this.judgeOrder([...lengths.keys()]);
    for (const read of this.reads) this.judgeRead(read, lengths);
  }

  private forgetRepliesBeyond(length: number): void {
    for (const write of this.writes)
      if (typeof write.outcome === 'number' && write.outcome > length) write.outcome = 'unknown';
    for (const read of this.reads) if ((read.length ?? 0) > length) read.length = null;
  }

  /** Tokens rise with the time of sending. A client has only one way at a time, so a higher token of another way is one of a later way. */
  private judgeOrder(done: readonly Write[]): void {
    const highest = new Map<Way, Write>();
    for (const write of done) {
      const { outcome, token, way } = write;
      // An own client goes on once it has reported an outcome as unknown.
      if (way.kind === 'own client' && outcome === 'unknown') continue;
      for (const [other, later] of highest) {
        if (later.token < token) continue;
        const what = `took effect after ${later.token} of ${other.name}`;
        if (other === way) throw violation('connections keep their order', write, what);
        if (way.kind === 'endpoint' && way.end !== 'left' && outcome === 'unanswered')
          throw violation('given-up connections do nothing', write, what);
      }
      highest.set(way, write);
    }
  }

  private judgeRead(read: Read, lengths: ReadonlyMap<Write, number>): void {
    const { knownLength, length, way, writesBefore } = read;
    if (length === null) return;
    if (length < knownLength || length > TOKEN_BYTES * lengths.size) {
      const message = `a read of ${way.name} found ${length} bytes in ${this.key}, after a reply had shown ${knownLength}`;
      throw new ViolationError('replies are true', message);
    }
    for (const [at, write] of this.writes.entries()) {
      if (write.way !== way || typeof write.outcome !== 'number') continue;
      const isSeen = write.outcome <= length;
      if (at < writesBefore && !isSeen)
        throw violation('connections keep their order', write, 'was missed by a read that followed it');
      // An own client may have to repeat a read when later writes are done.
      if (at >= writesBefore && isSeen && way.kind !== 'own client')
        throw violation('connections keep their order', write, 'was seen by a read that came before it');
    }
  }
}

function judgeOutcome(write: Write, lengths: ReadonlyMap<Write, number>): void {
  const { follows, outcome, way } = write;
  const length = lengths.get(write);
  if (typeof outcome === 'number' && length !== outcome)
    throw violation(
      'replies are true',
      write,
      `was answered with ${outcome}, but ${length ? `made ${length}` : 'is lost'}`,
    );
  if (outcome === 'refused' && length !== undefined)
    throw violation('replies are true', write, 'was refused, but took effect');
  if (outcome === 'unanswered' && way.end === 'drained' && length !== undefined)
    throw violation('planned stops lose no reply', write, 'took effect, but was not answered');
  const before = follows === null ? length : lengths.get(follows);
  if (follows !== null && length !== (before && before + TOKEN_BYTES))
    throw violation('replies are true', write, `was torn from ${follows.token} of its transaction`);
}

function violation(invariant: string, { token, way }: Write, what: string): ViolationError {
  return new ViolationError(invariant, `the write ${token} of ${way.name} ${what}`);
}
