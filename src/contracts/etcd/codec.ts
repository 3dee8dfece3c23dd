/**
 * Encodes and decodes protocol buffers, as far as etcd needs them. A kind of message is a table of its fields, from which its
 * types, encoder and decoder are derived. Byte strings are binary strings: one character for each byte.
 *
 * Unknown fields are skipped, because newer versions of etcd send more.
 */
import { WireReader } from './wire-reader.js';
import { WireWriter } from './wire-writer.js';

const VARINT = 0;
const LENGTH_DELIMITED = 2;
/** A tag is the number of a field times this, plus its wire type. */
const WIRE_TYPES = 8;

/** `Sent` is what an encoder takes, `Received` what a decoder returns. */
export interface Field<Received, Sent = Received> {
  readonly number: number;
  readonly wireType: number;
  /** What a field that was left out means. */
  readonly missing: Received;
  write(writer: WireWriter, value: Sent): void;
  /** `before` is the value so far, for fields that are repeated. */
  read(reader: WireReader, before: Received): Received;
}

type FieldTable = Readonly<Record<string, Field<unknown>>>;

export type Received<Table extends FieldTable> = {
  readonly [Name in keyof Table]: Table[Name]['missing'];
};

export type Sent<Table extends FieldTable> = {
  readonly [Name in keyof Table]?: Parameters<Table[Name]['write']>[1];
};

/** Whole numbers up to 2^53, and members of enumerations. */
export function number(fieldNumber: number): Field<number> {
  return {
    number: fieldNumber,
    wireType: VARINT,
    missing: 0,
    write: (writer, value) => writer.writeVarint(value),
    read: (reader) => reader.readVarint(),
  };
}

/** 64 bits, such as the id of a member or of a lease. */
export function id(fieldNumber: number): Field<bigint> {
  return {
    number: fieldNumber,
    wireType: VARINT,
    missing: 0n,
    write: (writer, value) => writer.writeId(value),
    read: (reader) => reader.readId(),
  };
}

export function flag(fieldNumber: number): Field<boolean> {
  return {
    number: fieldNumber,
    wireType: VARINT,
    missing: false,
    write: (writer, value) => writer.writeVarint(value ? 1 : 0),
    read: (reader) => reader.readVarint() !== 0,
  };
}

export function bytes(fieldNumber: number): Field<string> {
  return {
    number: fieldNumber,
    wireType: LENGTH_DELIMITED,
    missing: '',
    write: (writer, value) => {
      writer.writeString(value);
      writer.writeVarint(value.length);
    },
    read: (reader) => reader.readString(reader.readVarint()),
  };
}

export function nested<Received, Sent>(
  fieldNumber: number,
  message: () => Pick<MessageCodec<Received, Sent>, 'read' | 'write'>,
): Field<Received | null, Sent> {
  return {
    number: fieldNumber,
    wireType: LENGTH_DELIMITED,
    missing: null,
    write: (writer, value) => {
      const before = writer.length;
      message().write(writer, value);
      writer.writeVarint(writer.length - before);
    },
    read: (reader) => {
      const length = reader.readVarint();
      return message().read(reader, reader.position + length);
    },
  };
}

/** A field that may be there any number of times. */
export function list<Received, Sent>(
  item: Field<Received, Sent>,
): Field<readonly NonNullable<Received>[], readonly Sent[]> {
  return {
    ...item,
    missing: [],
    write: (writer, values) => {
      for (let at = values.length - 1; at >= 0; at -= 1) {
        item.write(writer, values[at] as Sent);
        if (at > 0) writer.writeVarint(tagOf(item));
      }
    },
    read: (reader, before) => {
      const value = item.read(reader, item.missing) as NonNullable<Received>;
      if (before.length === 0) return [value];
      (before as NonNullable<Received>[]).push(value);
      return before;
    },
  };
}

export interface MessageCodec<Received, Sent> {
  encode(message: Sent): Buffer;
  /** Throws `RangeError` if the bytes end too early. */
  decode(bytes: Buffer): Received;
  write(writer: WireWriter, message: Sent): void;
  read(reader: WireReader, end: number): Received;
}

export function message<Table extends FieldTable>(table: Table): MessageCodec<Received<Table>, Sent<Table>> {
  const named = Object.entries(table);
  const backwards = named.toReversed().map(([name, field]) => ({ name, field, tag: tagOf(field) }));
  const byTag = new Map(named.map(([name, field]) => [tagOf(field), { name, field }]));
  const missing = Object.fromEntries(named.map(([name, field]) => [name, field.missing]));
  const write = (writer: WireWriter, values: Sent<Table>): void => {
    for (const { field, name, tag } of backwards) {
      const value: unknown = values[name];
      if (value === undefined || value === field.missing) continue;
      if (Array.isArray(value) && value.length === 0) continue;
      field.write(writer, value);
      writer.writeVarint(tag);
    }
  };
  const read = (reader: WireReader, end: number): Received<Table> => {
    const values: Record<string, unknown> = { ...missing };
    while (reader.position < end) {
      const tag = reader.readVarint();
      const known = byTag.get(tag);
      if (known === undefined) reader.skipValue(tag % WIRE_TYPES);
      else values[known.name] = known.field.read(reader, values[known.name]);
    }
    return values as Received<Table>;
  };
  return {
    write,
    read,
    encode: (values) => {
      const writer = new WireWriter();
      write(writer, values);
      return writer.take();
    },
    decode: (encoded) => read(new WireReader(encoded), encoded.length),
  };
}

function tagOf({ number: fieldNumber, wireType }: Pick<Field<unknown>, 'number' | 'wireType'>): number {
  return fieldNumber * WIRE_TYPES + wireType;
}
