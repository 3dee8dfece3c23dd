/** Lists, optional values and flags in a payload, whatever their items are. */
import type { PayloadReader } from './payload-reader.js';

/** What `PayloadWriter` and `OutputBuffer` have in common. */
export interface ByteSink {
  writeByte(byte: number): void;
  writeFloat64(value: number): void;
  writeCount(count: number): void;
  writeString(text: string): void;
}

type Write<Value> = (sink: ByteSink, value: Value) => void;
type Read<Value> = (reader: PayloadReader) => Value;

export function writeOptional<Value>(sink: ByteSink, value: Value | null, write: Write<Value>): void {
  sink.writeByte(value === null ? 0 : 1);
  if (value !== null) write(sink, value);
}

export function readOptional<Value>(reader: PayloadReader, read: Read<Value>): Value | null {
  return readFlag(reader) ? read(reader) : null;
}

export function writeList<Item>(sink: ByteSink, items: readonly Item[], write: Write<Item>): void {
  sink.writeCount(items.length);
  for (const item of items) write(sink, item);
}

/** Allocates only for items that are present, whatever count is declared. */
export function readList<Item>(reader: PayloadReader, read: Read<Item>): Item[] {
  const items: Item[] = [];
  for (let left = reader.readCount(); left > 0; left -= 1) items.push(read(reader));
  return items;
}

export function readFlag(reader: PayloadReader): boolean {
  const flag = reader.readByte();
  return flag <= 1 ? flag === 1 : reader.fail('a flag is neither 0 nor 1');
}
