import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parsePassword, readPasswordFile } from '../../../src/base/input/password-file.js';
import type { ClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { clientPassword } from '../../../src/cluster/local/registry/password.js';

const folder = mkdtempSync(join(tmpdir(), 'conclave-password-'));
afterAll(() => rmSync(folder, { recursive: true }));

const record = { name: 'default' } as ClusterRecord;

test('a password is one line of text without its line break', () => {
  expect(parsePassword(Buffer.from('open sesame'), 'it')).toBe('open sesame');
  expect(parsePassword(Buffer.from('open sesame\n'), 'it')).toBe('open sesame');
  expect(parsePassword(Buffer.from(' ü \r\n'), 'it')).toBe(' ü ');
});

test.each([
  ['an empty file', ''],
  ['only a line break', '\n'],
  ['two lines', 'one\ntwo\n'],
  ['a zero byte', 'a\0b'],
  ['invalid UTF-8', Buffer.from([0x61, 0xff])],
  ['a text that is too long', 'x'.repeat(1025)],
])('%s is not a valid password', (_, content) => {
  expect(() => parsePassword(Buffer.from(content), 'The file')).toThrow(
    expect.objectContaining({ code: 'BAD_PASSWORD_FILE', kind: 'usage' }),
  );
});

test('an error names the file but never shows its content', () => {
  const file = join(folder, 'secret');
  writeFileSync(file, 'alpha\nbeta');
  expect(() => readPasswordFile(file)).toThrow(
    expect.objectContaining({ message: expect.not.stringContaining('alpha') }),
  );
  expect(() => readPasswordFile(join(folder, 'nowhere'))).toThrow(
    /nowhere cannot be read: it does not exist/,
  );
  mkdirSync(join(folder, 'folder'));
  expect(() => readPasswordFile(join(folder, 'folder'))).toThrow(
    expect.objectContaining({ code: 'BAD_PASSWORD_FILE' }),
  );
});

test('clients send the password as UTF-8 bytes', () => {
  expect(clientPassword(record)).toBeNull();
  expect(clientPassword({ ...record, password: 'ü' })).toBe('\u00c3\u00bc');
});
