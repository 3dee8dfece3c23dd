/**
 * Reads what PHP's `serialize` writes, as data. Of the npm packages for it, php-serialize fails on enums and references, and
 * phpunserialize drops the names of classes and rounds large integers.
 */
import type { BinaryString } from '../../base/resp/reply.js';
import { type Group, group, type Item, literal, NESTING_MAX } from './item.js';

/** Throws unless the bytes are exactly one value. */
export function readPhp(bytes: BinaryString): Item {
  const reader = new PhpReader(bytes);
  const item = reader.value(0);
  reader.match(/$/y);
  return item;
}

class PhpReader {
  private at = 0;
  /** What references can name, from 1 on. */
  private readonly numbered: Item[] = [];

  constructor(private readonly bytes: BinaryString) {}

  value(depth: number): Item {
    if (depth > NESTING_MAX) throw new Error('The value is too deep.');
    const type = this.match(/(N(?=;)|[bidsaOCErR](?=:))./y);
    if (type === 'a' || type === 'O') return this.collection(type, depth);
    const item = this.simple(type);
    // PHP gives no number to a reference that was made with &.
    if (type !== 'R') this.numbered.push(item);
    return item;
  }

  /** Returns the first group of the pattern, which must be sticky. */
  match(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.bytes);
    if (found === null) throw new Error('The syntax is wrong.');
    this.at = pattern.lastIndex;
    return found[1] ?? '';
  }

  private simple(type: string): Item {
    switch (type) {
      case 'N':
        return literal(null);
      case 'b':
        return literal(this.match(/([01]);/y) === '1');
      case 'i':
        return literal(this.match(/(-?\d+);/y));
      case 'd':
        return literal(this.match(/(-?(?:INF|NAN|\d+(?:\.\d+)?(?:E[+-]\d+)?));/y));
      case 's':
        return this.counted(/";/y);
      case 'E':
        return literal(this.counted(/";/y).replace(':', '::'));
      case 'C': {
        const name = this.counted(/":/y);
        return group('()', [this.counted(/\}/y, /(\d+):\{/y)], name);
      }
      default: {
        const item = this.numbered[Number(this.match(/(\d+);/y)) - 1];
        if (item === undefined) throw new Error('The reference names nothing.');
        return item;
      }
    }
  }

  private collection(type: 'a' | 'O', depth: number): Group {
    const name = type === 'O' ? this.counted(/":/y) : '';
    const made = group('{}', [], name);
    this.numbered.push(made);
    let isList = type === 'a';
    for (let left = Number(this.match(/(\d+):\{/y)); left > 0; left--) {
      const key = this.simple(this.match(/([is]):/y));
      isList &&= typeof key === 'object' && 'literal' in key && key.literal === String(made.entries.length);
      // The name of a private or protected property begins with its class or *, between zero bytes.
      const shown = type === 'O' && typeof key === 'string' ? key.slice(key.lastIndexOf('\0') + 1) : key;
      made.entries.push([shown, this.value(depth + 1)]);
    }
    this.match(/\}/y);
    return isList
      ? Object.assign(
          made,
          group(
            '[]',
            made.entries.map(([, value]) => value),
          ),
        )
      : made;
  }

  /** Bytes that follow their length. */
  private counted(end: RegExp, start = /(\d+):"/y): BinaryString {
    const length = Number(this.match(start));
    this.at += length;
    const bytes = this.bytes.slice(this.at - length, this.at);
    this.match(end);
    return bytes;
  }
}
