import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { versionOf } from '../../../../src/verify/bench/rivals/rival.js';
import { fakeProgram, HANGS } from '../../../fake-program.js';

test('the version of a rival is the first that it prints', () => {
  expect(versionOf(fakeProgram('etcd', 'echo etcd 3.5.16, go1.22.7'))).toBe('3.5.16');
});

test('the version is unknown if the program hangs, fails or is missing', () => {
  const hanging = fakeProgram('etcd', HANGS);
  const failing = fakeProgram('etcd', 'exit 1');
  for (const program of [hanging, failing, `${failing}-missing`])
    expect(versionOf(program, 200)).toBe('unknown version');
  expect(existsSync(hanging)).toBe(true);
});
