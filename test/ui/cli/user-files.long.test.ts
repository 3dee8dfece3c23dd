/** Completion in real shells. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'conclave-files-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

test('completion loads from a folder with spaces and quotes', () => {
  const script =
    'c() { "$0" bin/run.js autocomplete "$@"; }; c -r; eval "$(c script bash)"; complete -p conclave';
  const env = { ...process.env, XDG_CACHE_HOME: join(folder, "Ada's $files") };
  expect(execFileSync('bash', ['-c', script, process.execPath], { env, stdio: 'pipe' }).toString()).toContain(
    '-F _conclave',
  );
});
