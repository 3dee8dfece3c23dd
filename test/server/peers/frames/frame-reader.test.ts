import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FrameReader } from '../../../../src/server/peers/frames/frame-reader.js';

function framed(body: Uint8Array): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(body.length, 0);
  return Buffer.concat([length, body]);
}

/** The bytes of all live buffers. */
function bufferBytes(): number {
  return process.memoryUsage().arrayBuffers;
}

describe('a stream of frames', () => {
  it('is split at the same places, however the bytes arrive, and no frame changes later', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ minLength: 1, maxLength: 50 }), { maxLength: 8 }),
        fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 }),
        (bodies, cuts) => {
          const stream = Buffer.concat(bodies.map(framed));
          const reader = new FrameReader(50);
          const found: Buffer[] = [];
          for (let at = 0, cut = 0; at < stream.length; cut += 1) {
            const size = cuts[cut % cuts.length] ?? 1;
            reader.push(stream.subarray(at, at + size));
            at += size;
            for (let frame = reader.next(); frame !== null; frame = reader.next()) {
              found.push(frame);
            }
            expect(reader.isHalfway).toBe(!isBetweenFrames(bodies, Math.min(at, stream.length)));
          }
          expect(found).toEqual(bodies.map((body) => Buffer.from(body)));
        },
      ),
    );
  });

  it('is split at the same places if frames are long', () => {
    const sizes = [300_000, 5, 1_000_000, 256 * 1024, 70_000, 400_000];
    const bodies = sizes.map((size, place) => Buffer.alloc(size, place + 1));
    const stream = Buffer.concat(bodies.map(framed));
    for (const cut of [4096, 10_000, 65_536, 700_000]) {
      const reader = new FrameReader(2_000_000);
      const found: Buffer[] = [];
      for (let at = 0, count = 0; at < stream.length; count += 1) {
        // Every seventh chunk is too small to be kept.
        const size = count % 7 === 6 ? 3 : cut;
        reader.push(stream.subarray(at, at + size));
        at += size;
        for (let frame = reader.next(); frame !== null; frame = reader.next()) found.push(frame);
        expect(reader.isHalfway).toBe(!isBetweenFrames(bodies, Math.min(at, stream.length)));
      }
      expect(found.map((frame) => frame.length)).toEqual(sizes);
      expect(found.every((frame, place) => frame.equals(bodies[place]!))).toBe(true);
    }
  });

  it('is rejected if a declared length is 4 GB, just above the limit, or zero', () => {
    const read = (...bytes: number[]): (() => void) => {
      const reader = new FrameReader(1000);
      reader.push(Buffer.from(bytes));
      return () => reader.next();
    };
    expect(read(255, 255, 255, 255)).toThrow(/declared length of 4294967295 bytes/);
    expect(read(233, 3, 0, 0)).toThrow(/declared length of 1001 bytes/);
    expect(read(0, 0, 0, 0)).toThrow(/empty/);
    expect(read(232, 3, 0, 0)).not.toThrow();
  });

  it('allocates memory only for received bytes, whatever length is declared', () => {
    const before = bufferBytes();
    const readers = Array.from({ length: 100 }, () => {
      const reader = new FrameReader(2 ** 32);
      reader.push(Buffer.from([255, 255, 255, 127, 1]));
      expect(reader.next()).toBeNull();
      reader.push(Buffer.from([2]));
      expect(reader.next()).toBeNull();
      return reader;
    });
    expect(readers.every((reader) => reader.isHalfway)).toBe(true);
    expect(bufferBytes() - before).toBeLessThan(1024 * 1024);
  });

  it('uses at most a few times the memory of the received bytes, even if they arrive one by one', () => {
    const before = bufferBytes();
    const receivedBytes = 1024 * 1024;
    const reader = new FrameReader(receivedBytes);
    const stream = framed(Buffer.alloc(receivedBytes));
    for (let at = 0; at < receivedBytes; at += 1) {
      reader.push(stream.subarray(at, at + 1));
      reader.next();
    }
    expect(bufferBytes() - before).toBeLessThan(8 * receivedBytes);
  });
});

function isBetweenFrames(bodies: readonly Uint8Array[], position: number): boolean {
  let end = 0;
  const ends = bodies.map((body) => {
    end += 4 + body.length;
    return end;
  });
  return position === 0 || ends.includes(position);
}
