/** The encoders of the public library return what they were given, and reject all other bytes. */
import { crc32 } from 'node:zlib';
import { expect, it } from 'vitest';
import {
  decodeEntries,
  decodeMessage,
  EncodingError,
  EntryKind,
  encodeEntries,
  encodeMessage,
  LogEntry,
  type RaftMessage,
} from '../../../src/server/library/index.js';
import { useEveryMessage } from './group.js';

const ENTRY = new LogEntry(1, 2, EntryKind.Command, Buffer.from('x'));
const MESSAGE: RaftMessage = { type: 'timeoutNow', groupId: 1, from: 'a', to: 'b', term: 2 };
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

it('messages of all nine types arrive as they were sent', () => {
  const types = new Set<string>();
  const { errors } = useEveryMessage((message) => {
    const bytes = encodeMessage(message);
    const arrived = decodeMessage(bytes);
    bytes.fill(0);
    // A clone has a Uint8Array in place of each Buffer.
    expect(structuredClone(arrived)).toEqual(structuredClone(message));
    types.add(message.type);
    return arrived;
  });
  expect([errors, types.size]).toEqual([[], 9]);
});

it('entries of any size are decoded as they were, also after a call that failed', () => {
  const entries = [0, 1, 70_000, 3].map(
    (size, at) => new LogEntry(at + 1, at, EntryKind.Command, Buffer.alloc(size, at)),
  );
  expect(() => encodeEntries([new LogEntry(1, 1, EntryKind.Command, 'text' as never)])).toThrow(
    'bytes of entry 1',
  );
  const [all, none] = [encodeEntries(entries), encodeEntries([])];
  expect(JSON.stringify(decodeEntries(new Uint8Array(all)))).toBe(JSON.stringify(entries));
  expect(decodeEntries(none)).toEqual([]);
});

it('the bytes that programs have stored keep their layout', () => {
  expect(hex(encodeEntries([ENTRY]))).toMatchInlineSnapshot(
    `"02010000000000000002000000000000000100000001010000007800c18b62"`,
  );
  expect(hex(encodeMessage(MESSAGE))).toMatchInlineSnapshot(`"010161016206014000000000000000ddffa780"`);
});

it.each([
  ['decodeMessage', decodeMessage, () => encodeMessage(MESSAGE)],
  ['decodeEntries', decodeEntries, () => encodeEntries([ENTRY])],
])('%s rejects input that is cut, changed, joined or not bytes', (_, decode, encode) => {
  const bytes = encode();
  const cutWithChecksum = Buffer.from(bytes.subarray(0, -1));
  cutWithChecksum.writeUInt32LE(crc32(bytes.subarray(0, -5)), bytes.length - 5);
  const inputs: unknown[] = [cutWithChecksum, Buffer.concat([bytes, bytes]), 'text', undefined];
  for (const at of bytes.keys())
    inputs.push(
      bytes.subarray(0, at),
      bytes.map((byte, place) => (place === at ? byte ^ 1 : byte)),
    );
  for (const input of inputs) expect(() => decode(input as Uint8Array)).toThrow(EncodingError);
});
