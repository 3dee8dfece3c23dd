import { expect, test } from 'vitest';
import { REPLY_BYTES_MAX, VALUE_BYTES_MAX } from '../../../../src/base/resp/limits.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { replyBytesMax } from '../../../../src/base/resp/reply-size.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';
import { Execution } from '../../../../src/server/store/commands/execution.js';
import { Effects, limitOverlay } from '../../../../src/server/store/commands/scripts/effects.js';
import { encodeEffects } from '../../../../src/server/store/commands/scripts/script-entries.js';
import { REPLY_TOO_LONG } from '../../../../src/server/store/errors.js';
import { Overlay } from '../../../../src/server/store/keyspace/overlay.js';
import { Store } from '../../../../src/server/store/store.js';

function begin(keys = new Store().appliedKeys) {
  const effects = new Effects(() => 0);
  const execution = new Execution(keys);
  const write = (...words: string[]): Reply =>
    effects.write(execution, commandTable.get(words[0]!)!.run, words);
  const pretend = (reply: Reply, ...words: string[]): Reply => effects.write(execution, () => reply, words);
  return { effects, pretend, write };
}

test.each([0, 1, 256, 700])(
  '%i effects give the entry that they would if they were encoded at once',
  (count) => {
    const { effects, write } = begin();
    const request = encodeCommand(singleCommand(['EVAL', '', '0']), 0);
    const commands = Array.from({ length: count }, (_, at) => singleCommand(['INCR', `k${at}`]));
    for (const command of commands) write(...command.arguments);
    expect(effects.entryFor(request)).toEqual(encodeEffects(request, commands));
  },
);

test('without room for replies, only the writes that a replica would leave out stop the script', () => {
  const { pretend, write } = begin();
  write('RPUSH', 'list', 'a');
  pretend('x'.repeat(REPLY_BYTES_MAX - 1000 * replyBytesMax(1)), 'LMOVE');
  for (let count = 1; count <= 1100; count += 1) expect(write('INCR', 'k')).toBe(count);
  expect(() => write('GETSET', 'k', 'v')).toThrow(REPLY_TOO_LONG.message);
  expect(() => write('LPOP', 'list', '1')).toThrow(REPLY_TOO_LONG.message);
});

test('among many changed keys, small collections are packed, and keep their content and expiry time', () => {
  const overlay = new Overlay(new Store().appliedKeys, limitOverlay);
  const { write } = begin(overlay);
  for (let at = 0; at < 9000; at += 1) write('RPUSH', `k${at}`, 'a');
  write('PEXPIREAT', 'k0', '77');
  write('RPUSH', 'k0', 'b');
  expect(overlay.find(0, 'k0')).toMatchObject({ content: expect.any(String), expiresAtMs: 77 });
  expect([write('LPOP', 'k0', '9'), overlay.bytes]).toEqual([['a', 'b'], 0]);
});

test('a script is stopped before its overlay has too many keys', () => {
  const { write } = begin(
    new Overlay(new Store().appliedKeys, (bytes, keys) => limitOverlay(bytes, keys * 2 ** 19)),
  );
  write('SET', 'a', '1');
  write('SET', 'a', '2');
  expect(() => write('SET', 'b', '1')).toThrow('wrote more than 1048575 keys');
});

test('arguments and long replies count against the size of the effects', () => {
  const { pretend } = begin();
  const value = 'x'.repeat(VALUE_BYTES_MAX);
  pretend(value, 'ANY', value);
  expect(() => pretend(value, 'ANY', value)).toThrow('the script wrote more than');
});
