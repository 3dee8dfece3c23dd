/** Commands in the log can be decoded, given a time in place, and are rejected if damaged. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { MalformedBytesError } from '../../../../src/base/bytes/payload-reader.js';
import {
  commandTime,
  decodeCommand,
  encodeCommand,
  openCommand,
  type StoredTransaction,
  setCommandTime,
} from '../../../../src/server/store/codec/command-codec.js';
import type { SingleCommand, WriteCommand } from '../../../../src/server/store/command.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';

const text = fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
const single: fc.Arbitrary<SingleCommand> = fc.record({
  kind: fc.constant('single' as const),
  database: fc.nat(15),
  arguments: fc
    .tuple(fc.constantFrom(...commandTable.keys(), 'NO SUCH', ''), fc.array(text, { maxLength: 5 }))
    .map(([name, rest]) => [name, ...rest]),
});
const watched = fc.record({ database: fc.nat(15), key: text, version: fc.maxSafeNat() });
const command: fc.Arbitrary<WriteCommand> = fc.oneof(
  single,
  fc.record({
    kind: fc.constant('transaction' as const),
    watched: fc.array(watched, { maxLength: 3 }),
    commands: fc.array(single, { maxLength: 3 }),
  }),
  fc.constant({ kind: 'clock' as const }),
);

it('decodes what was encoded', async () => {
  await fc.assert(
    fc.property(command, fc.maxSafeNat(), (each, timeMs) => {
      expect(decodeCommand(encodeCommand(each, timeMs))).toEqual({ command: each, timeMs });
    }),
  );
});

it('sets the time in place and changes nothing else', async () => {
  await fc.assert(
    fc.property(command, fc.maxSafeNat(), (each, timeMs) => {
      const payload = encodeCommand(each, 0);
      setCommandTime(payload, timeMs);
      expect(commandTime(payload)).toBe(timeMs);
      expect(payload).toEqual(encodeCommand(each, timeMs));
    }),
  );
});

it('preserves an argument of a megabyte', () => {
  const large = 'ÿ\0'.repeat(2 ** 19);
  const each: WriteCommand = { kind: 'single', database: 3, arguments: ['SET', 'key', large] };
  expect(decodeCommand(encodeCommand(each, 1)).command).toEqual(each);
});

it('rejects every command that is truncated or followed by extra bytes', async () => {
  await fc.assert(
    fc.property(command, (each) => {
      const payload = encodeCommand(each, 1);
      for (let length = 0; length < payload.length; length += 1) {
        expect(() => decodeCommand(payload.subarray(0, length))).toThrow(MalformedBytesError);
      }
      expect(() => decodeCommand(Buffer.concat([payload, Buffer.from([0])]))).toThrow(MalformedBytesError);
    }),
    { numRuns: 30 },
  );
});

it('rejects an unknown kind and an impossible count', () => {
  const payload = encodeCommand({ kind: 'clock' }, 1);
  payload[8] = 9;
  expect(() => decodeCommand(payload)).toThrow('unknown kind of command 9');
  const endless = Buffer.alloc(40, 255);
  endless[8] = 0;
  expect(() => decodeCommand(endless)).toThrow('count too large');
});

it('decodes the commands of a stored transaction one by one', () => {
  const set: SingleCommand = { kind: 'single', database: 0, arguments: ['SET', 'k', 'v'] };
  const payload = encodeCommand({ kind: 'transaction', watched: [], commands: [set, set] }, 1);
  const transaction = openCommand(payload.subarray(0, payload.length - 1)).command as StoredTransaction;
  const commands = transaction.commands[Symbol.iterator]();
  expect(commands.next().value).toEqual(set);
  expect(() => commands.next()).toThrow(MalformedBytesError);
});
