/** The programs in examples/ run as they are, and print what the documents show. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** What a document shows below the line `$ command`. */
function shownOutput(document: string, command: string): string | undefined {
  const text = readFileSync(`${ROOT}/${document}`, 'utf8');
  return text.split(`$ ${command}\n`)[1]?.split('```')[0];
}

test.each([
  ['raft-in-60-lines.js', 'docs/reference/raft-library.md'],
  ['raft-over-tcp/main.js', 'docs/reference/raft-library.md'],
  ['ring.js', 'docs/reference/javascript-api.md'],
])('%s prints what %s shows, and leaves no files', (example, document) => {
  const env = { ...process.env, TMPDIR: temporaryFolder() };
  const output = execFileSync(process.execPath, [`examples/${example}`], {
    cwd: ROOT,
    encoding: 'utf8',
    env,
    timeout: 120_000,
  });
  expect(output).toBe(shownOutput(document, `node examples/${example}`));
  expect(readdirSync(env.TMPDIR)).toEqual([]);
});

test('raft-in-60-lines.js has at most 60 lines', () => {
  const lines = readFileSync(`${ROOT}/examples/raft-in-60-lines.js`, 'utf8').trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(60);
});
