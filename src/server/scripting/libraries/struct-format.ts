/** Turns a format of `struct` into its fields. What the letters for byte order and alignment say is part of each field. */
import { countStep } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Stack } from '../machine/stack.js';

const INTEGER_BYTES_MAX = 32;
const COUNT_MAX = 2 ** 31 - 1;

/** `chars` has a fixed size, `counted` is `c0`, and `terminated` ends with a zero byte. */
type Kind = 'signed' | 'unsigned' | 'float' | 'gap' | 'chars' | 'counted' | 'terminated' | 'unknown';

export interface Field {
  readonly letter: string;
  readonly kind: Kind;
  /** 0 if it depends on the value. */
  readonly size: number;
  readonly isBigEndian: boolean;
  readonly alignment: number;
}

/** The kind and the size. That of `i`, `I` and `c` holds unless a count follows. */
const LETTERS: ReadonlyMap<string, readonly [Kind, number]> = new Map([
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
  ['x', ['gap', 1]],
  ['c', ['chars', 1]],
  ['s', ['terminated', 0]],
]);
const DIGITS = /\d+/y;

/** Fields are made as they are needed. So a fault in the format comes after those of earlier values, and a long format takes no memory. */
export function* fieldsOf(lua: Stack, format: BinaryString): Generator<Field> {
  let isBigEndian = false;
  let alignmentMax = 1;
  for (let at = 0; at < format.length && format[at] !== '\0'; ) {
    countStep();
    const letter = format[at] as string;
    DIGITS.lastIndex = at + 1;
    const digits = ('iIc!'.includes(letter) && DIGITS.exec(format)?.[0]) || '';
    at += 1 + digits.length;
    const count = digits === '' ? null : Number(digits);
    if (count !== null && count > COUNT_MAX) lua.fail('integral size overflow');
    if (letter === '<' || letter === '>') isBigEndian = letter === '>';
    else if (letter === '!') {
      alignmentMax = count ?? 8;
      if (!Number.isInteger(Math.log2(alignmentMax))) lua.fail(`alignment ${count} is not a power of 2`);
    } else if (letter !== ' ') {
      const [kind, usualSize] = LETTERS.get(letter) ?? ['unknown', 0];
      const size = count ?? usualSize;
      if (kind !== 'chars' && size > INTEGER_BYTES_MAX)
        lua.fail(`integral size ${size} is larger than limit of ${INTEGER_BYTES_MAX}`);
      const alignment = kind === 'chars' || size === 0 ? 1 : Math.min(size, alignmentMax);
      yield { letter, kind: kind === 'chars' && size === 0 ? 'counted' : kind, size, isBigEndian, alignment };
    }
  }
}

/** The bytes between an offset and the field. This is a true alignment only for powers of two, but it is Redis's for all sizes. */
export function paddingBefore({ alignment }: Field, offset: number): number {
  const mask = alignment - 1;
  return (alignment - (offset & mask)) & mask;
}
