import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes, flag, id, list, message, nested, number } from '../../../src/contracts/etcd/codec.js';
import { METHODS, MOD_REVISION } from '../../../src/contracts/etcd/messages.js';

const inner = message({ name: bytes(1), count: number(2) });
const outer = message({
  text: bytes(1),
  size: number(2),
  isOn: flag(3),
  lease: id(4),
  one: nested(5, () => inner),
  many: list(nested(6, () => inner)),
  names: list(bytes(16)),
});

const binary = fc.string({ unit: fc.nat(255).map((code) => String.fromCharCode(code)), maxLength: 300 });
const part = fc.record({ name: binary, count: fc.maxSafeNat() });
const whole = fc.record({
  text: binary,
  size: fc.maxSafeNat(),
  isOn: fc.boolean(),
  lease: fc.bigInt(0n, 2n ** 64n - 1n),
  one: part,
  many: fc.array(part),
  names: fc.array(binary),
});

describe('messages of etcd', () => {
  it('are decoded as they were encoded', () => {
    fc.assert(
      fc.property(whole, (values) => {
        expect(outer.decode(outer.encode(values))).toEqual(values);
      }),
    );
  });

  it('have the bytes that the format of protocol buffers prescribes', () => {
    const encoded = outer.encode({
      text: 'ab',
      size: 300,
      lease: 2n ** 63n,
      one: { count: 1 },
      names: ['x', ''],
    });
    expect(encoded.toString('hex')).toBe(
      '0a026162' + '10ac02' + '2080808080808080808001' + '2a021001' + '82010178' + '820100',
    );
  });

  it('leave out fields with their default, which a decoder restores', () => {
    expect(outer.encode({ text: '', size: 0, isOn: false, lease: 0n, many: [], names: [] })).toHaveLength(0);
    expect(outer.decode(Buffer.alloc(0))).toEqual({
      ...{ text: '', size: 0, isOn: false, lease: 0n, one: null, many: [], names: [] },
    });
  });

  it('are decoded even if they have unknown fields of any type', () => {
    const newer = message({ text: bytes(1), more: bytes(9), count: number(10) }).encode({
      text: 'a',
      more: 'x',
      count: 7,
    });
    const fixed = Buffer.from('590102030405060708' + '5d01020304', 'hex');
    expect(outer.decode(Buffer.concat([newer, fixed])).text).toBe('a');
  });

  it('are rejected if they end too early', () => {
    const encoded = outer.encode({ text: 'abc' });
    for (let length = 1; length < encoded.length; length += 1) {
      expect(() => outer.decode(encoded.subarray(0, length))).toThrow(RangeError);
    }
  });

  it('of a transaction contain others', () => {
    const encoded = METHODS.transaction.request.encode({
      success: [
        {
          transaction: {
            compare: [{ target: MOD_REVISION, key: 'k', modRevision: 5 }],
            success: [{ put: { key: 'k', value: 'v' } }],
            failure: [{ range: { key: 'k' } }],
          },
        },
      ],
    });
    const [put, range, compare] = [
      '1208' + '12060a016b120176',
      '1a05' + '0a030a016b',
      '0a07' + '10021a016b3005',
    ];
    const transaction = `${compare}${put}${range}`;
    const length = (hex: string): string => (hex.length / 2).toString(16).padStart(2, '0');
    const operation = `22${length(transaction)}${transaction}`;
    expect(encoded.toString('hex')).toBe(`12${length(operation)}${operation}`);
  });
});
