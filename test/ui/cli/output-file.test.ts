/** Which old files make a command ask, and how they are kept. `test/commands/keys/output-files.ts` has the commands themselves. */
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { KEPT_FILES_MAX } from '../../../src/base/output/keep-beside.js';
import { type FileKind, OutputFile } from '../../../src/ui/cli/output-file.js';
import { planFileText } from '../../../src/ui/cli/sim/plan-file.js';
import type { Plan } from '../../../src/verify/sim/plan.js';
import { temporaryFolder } from '../../temporary-folder.js';

test.each<[FileKind, string, boolean]>([
  ['a simulation plan', planFileText({ plan: {} as Plan, bug: null, invariant: 'x' }), false],
  ['a simulation plan', '{\n  "version": "1.0.0",\n  "name": "shop"\n}\n', true],
  ['a JUnit report', '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites time="1">', false],
  ['a JUnit report', '<?xml version="1.0"?>\n<project>', true],
  ['a page of "conclave play"', '<!doctype html>\n<title>My page</title>', true],
  ['an export', 'DEL queue\nRPUSH queue a\n', false],
  ['an export', 'CONCBKUP', true],
  ['a backup', 'SET a 1\n', true],
  ['a backup', '', false],
  ['a file of answers', 'OK\n', false],
  ['a file of answers', 'SET a 1\n', true],
])('%s in place of %j causes a question: %s', async (kind, old, asks) => {
  const file = join(temporaryFolder(), 'file');
  writeFileSync(file, old);
  const questions: string[] = [];
  await OutputFile.choose(file, kind, {
    confirm: async (question) => void questions.push(question),
    writeMessage: () => undefined,
  });
  expect(questions).toHaveLength(Number(asks));
});

function contentsOf(folder: string): Record<string, string> {
  return Object.fromEntries(
    readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
}

/** Replaces the text `old` by a picture, and returns what the user is told. */
async function slip(name: string, old: string, isConfirmed = false): Promise<string> {
  writeFileSync(name, old);
  const messages: string[] = [];
  const writeMessage = (text: string): void => void messages.push(text);
  await (await OutputFile.choose(name, 'an SVG picture', { isConfirmed, writeMessage })).write('<svg');
  return messages.join('');
}

test('a kept file replaces no other, and the same content is kept once', async () => {
  const folder = temporaryFolder();
  for (const old of ['a', 'b']) await slip(join(folder, 'f'), old);
  expect(await slip(join(folder, 'f'), 'a')).toMatch(/kept as .*f\.replaced\n$/);
  expect(contentsOf(folder)).toEqual({ f: '<svg', 'f.replaced': 'a', 'f.replaced-2': 'b' });
});

test('once too many files are kept, it says that the next one is not', async () => {
  const folder = temporaryFolder();
  for (let old = 0; old < KEPT_FILES_MAX; old += 1) await slip(join(folder, 'f'), `${old}`);
  const before = contentsOf(folder);
  expect(await slip(join(folder, 'f'), 'more')).toContain('not kept, because 10 earlier ones are kept');
  expect(contentsOf(folder)).toEqual(before);
});

test('a file that cannot be kept is still replaced, and the message says so', async () => {
  const file = join(temporaryFolder(), 'f'.repeat(250));
  expect(await slip(file, 'a')).toContain('not kept, because it could not be copied (ENAMETOOLONG)');
  expect(readFileSync(file, 'utf8')).toBe('<svg');
});

test('a link to the file does not count as its copy', async () => {
  const folder = temporaryFolder();
  symlinkSync('f', join(folder, 'f.replaced'));
  await slip(join(folder, 'f'), 'a');
  expect(contentsOf(folder)['f.replaced-2']).toBe('a');
});

test('nothing is kept with --yes', async () => {
  const folder = temporaryFolder();
  await slip(join(folder, 'f'), 'a', true);
  expect(contentsOf(folder)).toEqual({ f: '<svg' });
});

test.each([
  ['is intact', 'a', { f: 'a' }],
  ['is damaged', '', { f: '', 'f.replaced': 'a' }],
])('after a failed write, a copy stays only if needed: the file %s', async (_, left, contents) => {
  const folder = temporaryFolder();
  const name = join(folder, 'f');
  writeFileSync(name, 'a');
  const file = await OutputFile.choose(name, 'a backup', { writeMessage: () => undefined });
  const fail = async (): Promise<void> => {
    writeFileSync(name, left);
    throw new Error('interrupted');
  };
  await expect(file.writeWith(fail, true)).rejects.toThrow('interrupted');
  expect(contentsOf(folder)).toEqual(contents);
});
