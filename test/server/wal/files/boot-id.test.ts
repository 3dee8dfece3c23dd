import { expect, test } from 'vitest';
import { askSysctl } from '../../../../src/server/wal/files/boot-id.js';
import { fakeProgram, HANGS } from '../../../fake-program.js';

test('sysctl is asked for the ID of the boot', () => {
  expect(askSysctl(fakeProgram('sysctl', 'echo "$2"'))).toBe('kern.bootsessionuuid\n');
});

test('a sysctl that hangs is killed', () => {
  expect(() => askSysctl(fakeProgram('sysctl', HANGS), 200)).toThrow(
    expect.objectContaining({ code: 'ETIMEDOUT', signal: 'SIGKILL' }),
  );
});
