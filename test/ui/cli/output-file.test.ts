/** Which old files make a command ask. `test/commands/keys/output-files.ts` has the commands themselves. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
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
