import { expect, it } from 'vitest';
import { KEY_BYTES_MAX, REPLY_BYTES_MAX } from '../../../../src/base/resp/limits.js';
import { Machine } from '../machine.js';

it('rejects KEYS if the reply would be too long', () => {
  const machine = new Machine();
  const count = REPLY_BYTES_MAX / KEY_BYTES_MAX;
  for (let at = 0; at < count; at += 1) machine.call('SET', `${at}`.padEnd(KEY_BYTES_MAX, 'k'), '');
  expect(machine.run('KEYS *')).toMatch(/^ERR the reply would exceed/);
  expect(machine.run('KEYS 1*')).toHaveLength(135);
});
