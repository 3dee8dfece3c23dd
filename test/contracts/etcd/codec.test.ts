import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { codecOf, type MessageName } from '../../../src/contracts/etcd/codec.js';
import { METHODS, MOD_REVISION } from '../../../src/contracts/etcd/messages.js';
import { SCHEMA } from '../../../src/contracts/etcd/schema.js';

const { leaseTimeToLive, put, range } = METHODS;
const SCALARS: Record<string, fc.Arbitrary<unknown>> = {
  bool: fc.boolean(),
  string: fc.string({ unit: 'grapheme' }),
  number: fc.maxSafeInteger(),
  id: fc.bigInt(0n, 2n ** 64n - 1n),
  bytes: fc.string({ unit: fc.nat(255).map((code) => String.fromCharCode(code)) }),
};

function messagesOf(name: MessageName, depth: number): fc.Arbitrary<object> {
  const fields = Object.entries<readonly [number, string, string?]>(SCHEMA[name]).map(
    ([key, [, type, rule]]) => {
      const item = SCALARS[type] ?? (depth > 0 ? messagesOf(type as MessageName, depth - 1) : null);
      if (item === null) return [key, fc.constant(rule ? [] : null)];
      return [key, rule ? fc.array(item, { maxLength: 2 }) : item];
    },
  );
  return fc.record(Object.fromEntries(fields));
}

describe('messages of etcd', () => {
  it.each(Object.keys(SCHEMA) as MessageName[])('are decoded as they were encoded: %s', async (name) => {
    const { decode, encode } = codecOf(name);
    await fc.assert(
      fc.property(messagesOf(name, 3), (message) => {
        expect(decode(encode(message))).toEqual(message);
      }),
      { numRuns: 30 },
    );
  });

  it('keep every byte of a key, every bit of an id, and the sign of a number', () => {
    const encoded = put.request.encode({ key: 'a\xff', lease: 2n ** 63n + 1n });
    expect(encoded.toString('hex')).toBe('0a0261ff' + '1881808080808080808001');
    expect(leaseTimeToLive.answer.decode(Buffer.from('18ffffffffffffffffff01', 'hex')).ttlSeconds).toBe(-1);
  });

  it('leave out fields with their default, which a decoder restores', () => {
    const request = {
      key: '',
      rangeEnd: '',
      limit: 0,
      revision: 0,
      serializable: false,
      keysOnly: false,
      countOnly: false,
      sortOrder: 0,
      sortTarget: 0,
    };
    const nothing = range.request.encode(request);
    expect(nothing).toHaveLength(0);
    expect(range.request.decode(nothing)).toEqual(request);
    expect(range.answer.decode(nothing)).toEqual({ header: null, keyValues: [], more: false, count: 0 });
  });

  it('are decoded even if they have unknown fields of any type', () => {
    const newer = Buffer.from('4a0178' + '5007' + '590102030405060708' + '5d01020304' + '0a0161', 'hex');
    expect(put.request.decode(newer)).toEqual({ key: 'a', value: '', lease: 0n, ignoreLease: false });
  });

  it('are rejected if they end too early', () => {
    const encoded = range.answer.encode({ keyValues: [{ key: 'abc', modRevision: 300 }] });
    for (let length = 1; length < encoded.length; length += 1) {
      expect(() => range.answer.decode(encoded.subarray(0, length))).toThrow(RangeError);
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
