/** The encoders of the public library return what they were given, and reject all other bytes. */
import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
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

it('the built library loads and encodes without the modules and globals of Node.js', () => {
  const source = readFileSync(new URL('../../../dist/library/raft.cjs', import.meta.url), 'utf8');
  const program = `const entry = new exports.LogEntry(1, 1, exports.EntryKind.Command, Uint8Array.of(7));
exports.decodeEntries(exports.encodeEntries([entry]))[0].data.join()`;
  expect(runInNewContext(`${source}\n${program}`, { exports: {}, TextDecoder, TextEncoder })).toBe('7');
});

it('the bytes that programs have stored keep their layout', () => {
  expect(hex(encodeEntries([ENTRY]))).toMatchInlineSnapshot(
    `"02280000005b7b22696e646578223a312c227465726d223a322c226b696e64223a312c2264617461223a317d5d783d435a20"`,
  );
  expect(hex(encodeMessage(MESSAGE))).toMatchInlineSnapshot(
    `"013e0000007b2274797065223a2274696d656f75744e6f77222c2267726f75704964223a312c2266726f6d223a2261222c22746f223a2262222c227465726d223a327dfe1e147a"`,
  );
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
