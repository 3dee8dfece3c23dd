import { expect, it } from 'vitest';
import { MalformedBytesError } from '../../../src/base/bytes/payload-reader.js';
import { PiecewiseReader } from '../../../src/base/bytes/piecewise-reader.js';

const TEXTS = ['', 'a', 'ring', 'x'.repeat(300), 'end'];

/** Decodes `bytes` in pieces of one size, all in the same memory. */
function decode(bytes: Uint8Array, pieceBytes: number) {
  const found: string[] = [];
  const reader = new PiecewiseReader((part) => {
    found.push(part.readString());
    return found.length < TEXTS.length;
  });
  const piece = new Uint8Array(pieceBytes);
  for (let at = 0; at < bytes.length; at += pieceBytes) {
    const end = Math.min(at + pieceBytes, bytes.length);
    piece.set(bytes.subarray(at, end));
    reader.add(piece.subarray(0, end - at));
  }
  return { found, undecodedBytes: reader.undecodedBytes };
}

function encoded(): Uint8Array {
  const parts = TEXTS.map((text) => {
    const length = text.length < 128 ? [text.length] : [128 + (text.length % 128), text.length >> 7];
    return Buffer.concat([Buffer.from(length), Buffer.from(text)]);
  });
  return Buffer.concat(parts);
}

it('decodes the same parts, however the bytes are cut into pieces', () => {
  for (let pieceBytes = 1; pieceBytes <= encoded().length; pieceBytes += 1) {
    expect(decode(encoded(), pieceBytes)).toEqual({ found: TEXTS, undecodedBytes: 0 });
  }
});

it('keeps bytes after the last part, and an incomplete one', () => {
  expect(decode(Buffer.concat([encoded(), Buffer.from('??')]), 1000).undecodedBytes).toBe(2);
  expect(decode(encoded().subarray(0, 100), 7)).toEqual({ found: TEXTS.slice(0, 3), undecodedBytes: 92 });
});

it('reports malformed parts', () => {
  const reader = new PiecewiseReader((part) => part.fail('no such part'));
  expect(() => reader.add(Buffer.from('x'))).toThrow(MalformedBytesError);
});
