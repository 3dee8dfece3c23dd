import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OutputBuffer } from '../../../src/base/bytes/output-buffer.js';

type Step = { write: Uint8Array; lasting: boolean } | { dropped: Uint8Array; lasting: boolean } | 'take';

describe('the output buffer', () => {
  it('returns everything written and not dropped, and never overwrites it', async () => {
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 100 }),
      fc.integer({ min: 0, max: 200_000 }).map((length) => new Uint8Array(length).fill(length % 251)),
    );
    const step: fc.Arbitrary<Step> = fc.oneof(
      fc.record({ write: bytes, lasting: fc.boolean() }),
      fc.record({ dropped: bytes, lasting: fc.boolean() }),
      fc.constant('take' as const),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const output = new OutputBuffer();
        const taken: Buffer[] = [];
        const expected: Uint8Array[] = [];
        const write = (written: Uint8Array, lasting: boolean): void => {
          if (lasting) output.writeLastingBytes(written);
          else output.writeBytes(written);
        };
        for (const next of steps) {
          if (next === 'take') taken.push(...output.take());
          else if ('write' in next) {
            write(next.write, next.lasting);
            expected.push(next.write);
          } else {
            const { length } = output;
            output.writeByte(1);
            write(next.dropped, next.lasting);
            output.truncate(length);
          }
        }
        taken.push(...output.take());
        expect(Buffer.concat(taken).equals(Buffer.concat(expected))).toBe(true);
        expect(output.length).toBe(0);
      }),
      { numRuns: 200 },
    );
  });

  it('reuses its memory only after everything was taken', () => {
    const output = new OutputBuffer();
    output.writeBytes(Buffer.from('first'));
    const first = output.take()[0]!;
    output.writeBytes(Buffer.from('second'));
    output.reuse();
    expect(Buffer.concat(output.take()).toString()).toBe('second');
    expect(first.toString()).toBe('first');
    output.reuse();
    output.writeBytes(Buffer.from('third'));
    expect(Buffer.concat(output.take()).toString()).toBe('third');
    expect(first.toString()).toBe('third');
  });

  it('overwrites a number that was reserved earlier', () => {
    const output = new OutputBuffer();
    output.writeBytes(Buffer.from('before'));
    output.take();
    output.writeByte(1);
    output.writeUint32(0);
    output.writeBytes(Buffer.alloc(100_000));
    output.patchUint32(1, 0x04030201);
    expect([...output.take()[0]!.subarray(0, 6)]).toEqual([1, 1, 2, 3, 4, 0]);
  });

  it('overwrites numbers before and after a piece that is not copied', () => {
    const output = new OutputBuffer();
    const lasting = new Uint8Array(100_000);
    for (const value of [1, 2]) {
      const { length } = output;
      output.writeUint32(0);
      output.writeLastingBytes(lasting);
      output.patchUint32(length, value);
    }
    const pieces = output.take();
    expect(pieces.map((piece) => piece.length)).toEqual([4, 100_000, 4, 100_000]);
    expect([pieces[0], pieces[2]].map((piece) => piece!.readUInt32LE(0))).toEqual([1, 2]);
    expect(pieces[1]!.buffer).toBe(lasting.buffer);
  });
});
