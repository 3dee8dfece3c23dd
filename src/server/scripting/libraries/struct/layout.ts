/**
 * Compiles a format of `struct` to a list of fields. What its options for byte order and alignment say becomes part of each field. A mistake
 * in the format is therefore reported before any in the values, whereas Redis reports the one that it meets first.
 */
import { countStep } from '../../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { type Compiled, CompiledCache } from '../../compiled-cache.js';
import type { Stack } from '../../machine/stack.js';
import {
  COUNTED_STRING,
  type Field,
  FixedString,
  Gap,
  NumberField,
  type NumberType,
  TERMINATED_STRING,
} from './fields.js';
import { FORMAT, paddingAt } from './records.js';

export interface Layout extends Compiled {
  /** A call has at most 8,000 values, so a far longer format is only good for its size. Only its first fields are here then. */
  readonly fields: readonly Field[];
  readonly hasAllFields: boolean;
  /** The number of values that reading all fields gives. */
  readonly resultCount: number;
  /** The bytes of a record, unless it has a `variableOption`. */
  readonly recordBytes: number;
  /** The first option whose size depends on its value. */
  readonly variableOption: string | null;
  /** The first letter or digit that is no option. In Redis, `size` ignores those, and the other functions refuse them. */
  readonly strayOption: string | null;
}

const INTEGER_BYTES_MAX = 32;
const COUNT_MAX = 2 ** 31 - 1;
const WIDEST_ALIGNMENT = 8;
const FIELDS_MAX = 65_536;
const FIELD_BYTES = 64;
/** The cache is small, so that the layouts of formats that are made from data are collected while they are young. */
const CACHE_BYTES_MAX = 128 * 1024;

/** The type and the size. That of `i` and `I` holds unless a count follows. */
const NUMBERS: ReadonlyMap<string, readonly [NumberType, number]> = new Map([
  ['b', ['signed', 1]],
  ['B', ['unsigned', 1]],
  ['h', ['signed', 2]],
  ['H', ['unsigned', 2]],
  ['i', ['signed', 4]],
  ['I', ['unsigned', 4]],
  ['l', ['signed', 8]],
  ['L', ['unsigned', 8]],
  ['T', ['unsigned', 8]],
  ['f', ['float', 4]],
  ['d', ['float', 8]],
]);
/** These options may be followed by a count. */
const COUNTED_OPTIONS: ReadonlySet<string> = new Set('iIc!');
const DIGIT_ZERO = '0'.charCodeAt(0);

export function refuseOption(lua: Stack, option: string): never {
  return lua.failArgument(FORMAT, `invalid format option '${option}'`);
}

class LayoutBuilder implements Layout {
  readonly fields: Field[] = [];
  hasAllFields = true;
  resultCount = 0;
  recordBytes = 0;
  variableOption: string | null = null;
  strayOption: string | null = null;
  private isBigEndian = false;
  private alignmentMax = 1;

  get sizeBytes(): number {
    return this.fields.length * FIELD_BYTES;
  }

  addOption(lua: Stack, letter: string, count: number | null): void {
    if (count !== null && count > COUNT_MAX) lua.fail('integral size overflow');
    const number = NUMBERS.get(letter);
    if (number !== undefined) this.addNumber(lua, number[0], count ?? number[1]);
    else if (letter === 'c') this.add(count === 0 ? COUNTED_STRING : new FixedString(count ?? 1));
    else if (letter === 's') this.add(TERMINATED_STRING);
    else if (letter === 'x') this.add(new Gap(1));
    else if (letter === '<' || letter === '>') this.isBigEndian = letter === '>';
    else if (letter === '!') this.limitAlignment(lua, count ?? WIDEST_ALIGNMENT);
    else if (letter === ' ') return;
    else if (/[a-z\d]/i.test(letter)) this.strayOption ??= letter;
    else refuseOption(lua, letter);
  }

  private addNumber(lua: Stack, type: NumberType, size: number): void {
    if (size > INTEGER_BYTES_MAX)
      lua.fail(`integral size ${size} is larger than limit of ${INTEGER_BYTES_MAX}`);
    this.add(new NumberField(type, size, Math.min(size || 1, this.alignmentMax), this.isBigEndian));
  }

  private limitAlignment(lua: Stack, alignment: number): void {
    if (!Number.isInteger(Math.log2(alignment))) lua.fail(`alignment ${alignment} is not a power of 2`);
    this.alignmentMax = alignment;
  }

  private add(field: Field): void {
    const { fields } = this;
    const last = fields.at(-1);
    // A format can skip many bytes only by repeating `x`.
    if (field instanceof Gap && last instanceof Gap)
      fields[fields.length - 1] = new Gap(last.size + field.size);
    else if (fields.length < FIELDS_MAX) fields.push(field);
    else this.hasAllFields = false;
    this.resultCount += field.resultCount;
    if (field.size === null) this.variableOption ??= field === COUNTED_STRING ? 'c0' : 's';
    else this.recordBytes += paddingAt(this.recordBytes, field.alignment) + field.size;
  }
}

/** The value of the digits from `start` to `end`, or null if there are none. */
function countIn(format: BinaryString, start: number, end: number): number | null {
  let count = 0;
  for (let at = start; at < end; at += 1) count = 10 * count + format.charCodeAt(at) - DIGIT_ZERO;
  return start < end ? count : null;
}

const isDigit = (code: number): boolean => code >= DIGIT_ZERO && code <= DIGIT_ZERO + 9;

function endOfDigits(format: BinaryString, start: number): number {
  let at = start;
  for (; at < format.length && isDigit(format.charCodeAt(at)); at += 1) countStep();
  return at;
}

/** A zero byte ends the format. */
function compile(lua: Stack, format: BinaryString): Layout {
  const layout = new LayoutBuilder();
  for (let at = 0; at < format.length && format[at] !== '\0';) {
    countStep();
    const letter = format[at] as string;
    const end = COUNTED_OPTIONS.has(letter) ? endOfDigits(format, at + 1) : at + 1;
    layout.addOption(lua, letter, countIn(format, at + 1, end));
    at = end;
  }
  return layout;
}

const cache = new CompiledCache<Layout>(CACHE_BYTES_MAX);

/** The layout of the format that is the first argument. Raises a Lua error if no function accepts it. */
export function checkLayout(lua: Stack): Layout {
  const format = lua.checkText(FORMAT);
  return cache.find(format) ?? cache.keep(format, compile(lua, format));
}
