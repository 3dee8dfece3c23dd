/** The notices between Paxos acceptors and members without a vote, as bytes. */

import {
  type ByteSink,
  readFlag,
  readList,
  readOptional,
  writeList,
  writeOptional,
} from '../../../base/bytes/composite-fields.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import type { DatabaseFigures, Notice } from '../../replica/contract/notice.js';
import { INTERNAL_DATABASE } from '../../store/keyspace/keyspace.js';
import { MalformedFrameError } from './malformed-frame-error.js';
import { readInteger } from './message-codec.js';

/** The numbers are on the wire: never renumber. */
const TYPES = [
  'figures',
  'listExpired',
  'expiredListed',
  'lockChanged',
] as const satisfies readonly Notice['type'][];

export function encodeNotice(output: OutputBuffer, notice: Notice): void {
  output.writeByte(TYPES.indexOf(notice.type));
  switch (notice.type) {
    case 'figures':
      output.writeFloat64(notice.dataBytes);
      output.writeByte(notice.isShortOfRoom ? 1 : 0);
      output.writeFloat64(notice.expiredKeys);
      output.writeFloat64(notice.nextExpiryMs);
      writeList(output, notice.databases, writeDatabase);
      return;
    case 'listExpired':
      output.writeFloat64(notice.nowMs);
      output.writeByte(notice.takesAll ? 1 : 0);
      return;
    case 'expiredListed':
      output.writeByte(notice.takesAll ? 1 : 0);
      writeList(output, notice.registers, writeText);
      return;
    case 'lockChanged':
      output.writeString(notice.name);
      writeOptional(output, notice.text, writeText);
      return;
  }
}

/** Decodes everything left in `reader`. Throws MalformedFrameError or MalformedBytesError if that is not exactly one notice. */
export function decodeNotice(reader: PayloadReader): Notice {
  const type = TYPES[reader.readByte()];
  if (type === undefined) throw new MalformedFrameError('unknown notice');
  const notice = readFields(reader, type);
  reader.expectEnd();
  return notice;
}

function readFields(reader: PayloadReader, type: Notice['type']): Notice {
  switch (type) {
    case 'figures':
      return {
        type,
        dataBytes: readInteger(reader),
        isShortOfRoom: readFlag(reader),
        expiredKeys: readInteger(reader),
        nextExpiryMs: readTime(reader),
        databases: readList(reader, readDatabase),
      };
    case 'listExpired':
      return { type, nowMs: readTime(reader), takesAll: readFlag(reader) };
    case 'expiredListed':
      return { type, takesAll: readFlag(reader), registers: readList(reader, readRegister) };
    case 'lockChanged':
      return { type, name: reader.readString(), text: readOptional(reader, () => reader.readString()) };
  }
}

function writeText(output: ByteSink, text: string): void {
  output.writeString(text);
}

function writeDatabase(output: ByteSink, figures: DatabaseFigures): void {
  output.writeByte(figures.database);
  output.writeCount(figures.keys);
  output.writeCount(figures.expires);
  output.writeFloat64(figures.averageLeftMs);
}

function readDatabase(reader: PayloadReader): DatabaseFigures {
  return {
    database: reader.readByte(),
    keys: reader.readCount(),
    expires: reader.readCount(),
    averageLeftMs: readTime(reader),
  };
}

function readRegister(reader: PayloadReader): string {
  const register = reader.readString();
  if (register.charCodeAt(0) <= INTERNAL_DATABASE) return register;
  throw new MalformedFrameError('a register is in no database');
}

function readTime(reader: PayloadReader): number {
  const ms = reader.readFloat64();
  if (Number.isNaN(ms)) throw new MalformedFrameError('invalid time');
  return ms;
}
