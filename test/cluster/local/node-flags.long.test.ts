/** Nodes start on a version of Node.js that has dropped one of their flags. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startNode } from '../../../src/cluster/local/real-machine/start-servers.js';
import { temporaryFolder } from '../../temporary-folder.js';

test('a flag that Node.js refuses is left out, and the others stay', async () => {
  const folder = temporaryFolder();
  const [program, script, logFile] = ['node', 'main.cjs', 'log'].map((name) => join(folder, name)) as [
    string,
    string,
    string,
  ];
  const real = process.execPath;
  // The real Node.js refuses the flag under this name.
  const renaming =
    'for word; do shift; case $word in *scavenge) word=--dropped-flag;; esac; set -- "$@" "$word"; done';
  writeFileSync(program, `#!/bin/sh\n${renaming}\nexec '${real}' "$@"\n`, { mode: 0o755 });
  writeFileSync(script, 'console.log(process.execArgv.join())');
  process.execPath = program;
  onTestFinished(() => void Object.assign(process, { execPath: real }));
  const { ended } = await startNode(
    { file: join(folder, 'node.json'), flags: [], logFile, usesTls: false },
    script,
  );
  expect(await vi.waitUntil(ended, { timeout: 20_000 })).toBe('exit code 0');
  expect(readFileSync(logFile, 'utf8')).toContain('--max-semi-space-size');
});
