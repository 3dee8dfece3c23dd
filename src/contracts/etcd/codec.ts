/** Encodes and decodes the messages of the schema with protobufjs, and derives their types from it. */
import protobuf, { type Long } from 'protobufjs/light.js';
import { countStep } from '../../base/progress/work-meter.js';
import { SCHEMA } from './schema.js';

/** Converts between conclave's values and those of protobufjs. */
interface Conversion {
  toWire(value: unknown): unknown;
  fromWire(value: unknown): unknown;
}

const SCALARS = {
  bool: { type: 'bool', toWire: Boolean, fromWire: Boolean },
  string: { type: 'string', toWire: String, fromWire: String },
  /** Exact up to 2^53. It also serves for enumerations. */
  number: {
    type: 'int64',
    toWire: Number,
    fromWire: ({ high, low }: Long): number => high * 2 ** 32 + (low >>> 0),
  },
  /** All 64 bits, such as the id of a member or of a lease. */
  id: {
    type: 'uint64',
    toWire: (id: bigint): Long => ({
      low: Number(id & 0xffff_ffffn),
      high: Number(id >> 32n),
      unsigned: true,
    }),
    fromWire: ({ high, low }: Long): bigint => (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0),
  },
  /** A binary string: one character for each byte. */
  bytes: {
    type: 'bytes',
    toWire: (text: string): Buffer => Buffer.from(text, 'latin1'),
    fromWire: (bytes: Buffer): string => (bytes.length === 0 ? '' : bytes.toString('latin1')),
  },
};

type Schema = typeof SCHEMA;
type Scalar = keyof typeof SCALARS;
export type MessageName = keyof Schema;
type Field<Type = Scalar | MessageName> = readonly [id: number, type: Type, rule?: 'repeated'];
type Values = Record<string, unknown>;

type ValueOf<Declared, Messages extends Record<MessageName, unknown>> =
  Declared extends Field<infer Type extends Scalar>
    ? Repeated<Declared, ReturnType<(typeof SCALARS)[Type]['fromWire']>, never>
    : Declared extends Field<infer Type extends MessageName>
      ? Repeated<Declared, Messages[Type], null>
      : never;
type Repeated<Declared, Item, Missing> = Declared extends { 2: 'repeated' }
  ? readonly Item[]
  : Item | Missing;

/** What encoders take, by the name of the message. */
export type Sent = {
  [Name in MessageName]: { readonly [Key in keyof Schema[Name]]?: ValueOf<Schema[Name][Key], Sent> };
};

/** What decoders return. A field that was left out is zero or empty, or null if it is a message. */
export type Received = {
  [Name in MessageName]: { readonly [Key in keyof Schema[Name]]: ValueOf<Schema[Name][Key], Received> };
};

export interface Codec<Name extends MessageName> {
  encode(message: Sent[Name]): Buffer;
  /** Skips unknown fields, and throws if the bytes are malformed. */
  decode(bytes: Buffer): Received[Name];
}

const root = new protobuf.Root();
const conversions = new Map<string, Conversion>(Object.entries(SCALARS));

export function codecOf<Name extends MessageName>(name: Name): Codec<Name> {
  const { fromWire, toWire } = conversionOf(name);
  const type = root.lookupType(name);
  return {
    encode: (message) => type.encode(toWire(message) as Values).finish() as Buffer,
    decode: (bytes) => fromWire(type.decode(bytes)) as Received[Name],
  };
}

function conversionOf(name: Scalar | MessageName): Conversion {
  return conversions.get(name) ?? declare(name as MessageName);
}

function declare(name: MessageName): Conversion {
  const conversion: Conversion = {
    toWire: (message: Values) => {
      const wire: Values = {};
      // Defaults must be left out: to etcd, an empty `rangeEnd` that is present means every key from `key` on.
      for (const { key, toWire } of fields) if (message[key]) wire[key] = toWire(message[key]);
      return wire;
    },
    fromWire: (wire: Values | null) => {
      if (wire === null) return null;
      countStep();
      const message: Values = {};
      for (const { key, fromWire } of fields) message[key] = fromWire(wire[key]);
      return message;
    },
  };
  // It is registered before its fields, because a transaction contains transactions.
  conversions.set(name, conversion);
  const declared = new protobuf.Type(name);
  root.add(declared);
  const fields = Object.entries<Field>(SCHEMA[name]).map(([key, [id, type, rule]]) => {
    declared.add(new protobuf.Field(key, id, type in SCALARS ? SCALARS[type as Scalar].type : type, rule));
    return { key, ...(rule ? listOf(conversionOf(type)) : conversionOf(type)) };
  });
  return conversion;
}

function listOf({ fromWire, toWire }: Conversion): Conversion {
  return {
    toWire: (items: readonly unknown[]) => items.map(toWire),
    fromWire: (items: readonly unknown[]) => items.map(fromWire),
  };
}
