/** Reads what ActiveSupport::MessagePack writes: a signature, and one value with extensions for Ruby's classes. */
import type { BinaryString } from '../../base/resp/reply.js';
import { toBytes } from '../../base/text/binary-text.js';
import { group, type Item, literal, literalText } from './item.js';
import { readOneValue, unknownExtension } from './message-pack.js';

const SIGNATURE_BYTES = 2;
const SYMBOL = 0;
const JULIAN_DAY_OF_1970 = 2_440_588;
const DAY_MS = 86_400_000;

/** The extensions whose data is text. */
const TEXTS: Readonly<Record<number, string>> = {
  2: 'BigDecimal',
  9: 'TimeZone',
  13: 'URI',
  15: 'Pathname',
  16: 'Regexp',
};

/** The extensions whose data is further values. */
const NESTED: Readonly<Record<number, string>> = {
  3: 'Rational',
  4: 'Complex',
  5: 'DateTime',
  6: 'Date',
  7: 'Time',
  8: 'TimeWithZone',
  10: 'Duration',
  11: 'Range',
  12: 'Set',
  14: 'IPAddr',
  17: 'HashWithIndifferentAccess',
  18: 'SafeBuffer',
  127: 'Object',
};

export function readRailsMessagePack(value: BinaryString): Item {
  return readOneValue(toBytes(value.slice(SIGNATURE_BYTES)), readExtension);
}

function readExtension(type: number, data: Buffer, values: () => Item[]): Item {
  if (type === SYMBOL) return literal(`:${data.toString('latin1')}`);
  if (type in TEXTS) return group('()', [data.toString('latin1')], TEXTS[type]);
  const name = NESTED[type];
  if (name === undefined) return unknownExtension(type, data);
  try {
    return objectOf(name, values());
  } catch {
    // Another version of Rails may write this class differently, which must not hide the rest of the value.
    return unknownExtension(type, data);
  }
}

function objectOf(name: string, parts: readonly Item[]): Item {
  const number = (at: number): number => Number(literalText(parts[at]) ?? Number.NaN);
  if (name === 'Date')
    return literal(new Date((number(0) - JULIAN_DAY_OF_1970) * DAY_MS).toISOString().replace(/T.*/, ''));
  if (name === 'Time' || name === 'TimeWithZone')
    return literal(new Date(1000 * number(0) + Math.floor(number(1) / 1e6)).toISOString());
  return group('()', parts, name);
}
