/** The kinds of field in a record of `struct`. Each knows how it is written and how it is read. */
import { toUint64 } from '../../numbers.js';
import type { RecordReader, RecordWriter } from './records.js';

export interface Field {
  /** Null if it depends on the value. */
  readonly size: number | null;
  readonly alignment: number;
  /** By how much reading it raises the number of results. */
  readonly resultCount: 0 | 1;
  write(record: RecordWriter): void;
  read(record: RecordReader): void;
}

export type NumberType = 'signed' | 'unsigned' | 'float';

/** Every number passes through these bytes, in which its lowest byte is first. An integer has zeros beyond them. */
const cell = new DataView(new ArrayBuffer(8));

export class NumberField implements Field {
  readonly resultCount = 1;

  constructor(
    private readonly type: NumberType,
    readonly size: number,
    readonly alignment: number,
    private readonly isBigEndian: boolean,
  ) {}

  write(record: RecordWriter): void {
    const { size } = this;
    const value = record.takeNumber();
    if (this.type !== 'float') cell.setBigUint64(0, toUint64(value), true);
    else if (size === 4) cell.setFloat32(0, value, true);
    else cell.setFloat64(0, value, true);
    const start = record.output.claim(size);
    const { bytes } = record.output;
    for (let rank = 0; rank < size; rank += 1)
      bytes[start + this.offsetOf(rank)] = rank < cell.byteLength ? cell.getUint8(rank) : 0;
  }

  read(record: RecordReader): void {
    const start = record.take(this.size);
    const { bytes } = record.lua.machine;
    const used = Math.min(this.size, cell.byteLength);
    for (let rank = 0; rank < used; rank += 1)
      cell.setUint8(rank, bytes[start + this.offsetOf(rank)] as number);
    record.lua.pushNumber(this.valueInCell(used));
  }

  /** The lowest byte has the rank 0. */
  private offsetOf(rank: number): number {
    return this.isBigEndian ? this.size - 1 - rank : rank;
  }

  private valueInCell(byteCount: number): number {
    if (this.type === 'float') return byteCount === 4 ? cell.getFloat32(0, true) : cell.getFloat64(0, true);
    const bits = cell.getBigUint64(0, true);
    return Number(
      this.type === 'signed' ? BigInt.asIntN(8 * byteCount, bits) : BigInt.asUintN(8 * byteCount, bits),
    );
  }
}

/** Bytes without a value. */
export class Gap implements Field {
  readonly alignment = 1;
  readonly resultCount = 0;

  constructor(readonly size: number) {}

  write(record: RecordWriter): void {
    record.addZeros(this.size);
  }

  read(record: RecordReader): void {
    record.take(this.size);
  }
}

/** The first bytes of a string. */
export class FixedString implements Field {
  readonly alignment = 1;
  readonly resultCount = 1;

  constructor(readonly size: number) {}

  write(record: RecordWriter): void {
    // Redis names the argument after the one that is too short.
    if (record.takeString() < this.size) record.lua.failArgument(record.position + 1, 'string too short');
    record.addString(this.size);
  }

  read(record: RecordReader): void {
    record.lua.pushRange(record.take(this.size), this.size);
  }
}

/** A string whose length is the value before it. Among the results, it takes the place of that value. */
export const COUNTED_STRING: Field = {
  size: null,
  alignment: 1,
  resultCount: 0,
  write: (record) => record.addString(record.takeString()),
  read(record) {
    const length = record.withdrawLength();
    record.lua.pushRange(record.take(length), length);
  },
};

/** A string that ends with a zero byte. */
export const TERMINATED_STRING: Field = {
  size: null,
  alignment: 1,
  resultCount: 1,
  write(record) {
    record.addString(record.takeString());
    record.addZeros(1);
  },
  read(record) {
    const length = record.bytesBeforeZero();
    record.lua.pushRange(record.take(length + 1), length);
  },
};
