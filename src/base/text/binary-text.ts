/** Converts between text and the binary strings of the store, which have one character per byte. */
import { isUtf8 } from 'node:buffer';
import type { BinaryString } from '../resp/reply.js';

/** The UTF-8 bytes of an argument. */
export function toBinary(text: string): BinaryString {
  return Buffer.from(text, 'utf8').toString('latin1');
}

export function toBytes(value: BinaryString): Buffer {
  return Buffer.from(value, 'latin1');
}

/** Null if the bytes are not UTF-8. */
export function toText(value: BinaryString): string | null {
  if (!/[\x80-\uffff]/.test(value)) return value;
  const bytes = toBytes(value);
  return isUtf8(bytes) ? bytes.toString() : null;
}

/** `{name: text}`, or `{nameBase64: …}` for bytes that are not UTF-8. */
export function toJsonField(name: string, value: BinaryString | null): Record<string, string | null> {
  const text = value === null ? null : toText(value);
  if (value !== null && text === null) return { [`${name}Base64`]: toBytes(value).toString('base64') };
  return { [name]: text };
}
