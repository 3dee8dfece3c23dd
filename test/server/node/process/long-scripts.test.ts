/** The files through which a busy node announces its script, and is asked to end it. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  endLongScript,
  killScripts,
  longScriptsIn,
} from '../../../../src/contracts/liveness/script-files.js';
import { describeLongScript } from '../../../../src/contracts/report/long-script.js';
import { LongScripts } from '../../../../src/server/node/process/long-scripts.js';

const SCRIPT = { name: 'ab'.repeat(20), text: '-- Clears \x1b[2J the queue\nwhile true do end', words: [] };
let [cluster, folder] = ['', ''];
let lines: string[];
let scripts: LongScripts;

beforeEach(() => {
  cluster = mkdtempSync(join(tmpdir(), 'long-scripts-'));
  folder = join(cluster, 'n2');
  mkdirSync(folder);
  lines = [];
  const note = (_: unknown, line?: string): void => void lines.push(line ?? '');
  scripts = new LongScripts(folder, { info: note, warn: note } as never, () => null);
  // The node renews its mark only when the test lets it check.
  vi.useFakeTimers({ toFake: ['Date'] });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(cluster, { recursive: true });
});

function check(runningMs: number): string | undefined {
  const error = scripts.check(SCRIPT, runningMs);
  if (readdirSync(folder).includes('progress')) utimesSync(join(folder, 'progress'), new Date(), new Date());
  return error?.message;
}

test('a script is named once it is long, and until it ends', () => {
  check(400);
  expect([readdirSync(folder), lines]).toEqual([[], []]);
  check(3000);
  const [script] = longScriptsIn(cluster);
  expect(script).toMatchObject({ node: 'n2', sha: SCRIPT.name, runningMs: 3000 });
  expect(describeLongScript(script!)).toMatch(
    /^has been busy for 3 s with script abababab \(Clears \S+ the queue\)$/,
  );
  scripts.ended(null);
  expect(longScriptsIn(cluster)).toEqual([]);
  expect(lines).toEqual([expect.stringContaining('is long'), expect.stringContaining('ended after 3000 ms')]);
  expect(describeLongScript(script!) + lines.join()).not.toContain('\x1b');
});

test('the file of a node that was killed counts for nothing', () => {
  check(600);
  vi.advanceTimersByTime(1500);
  expect([longScriptsIn(cluster), endLongScript(folder, 'kill')]).toEqual([[], false]);
});

test('SCRIPT KILL waits for a script that has only just begun', async () => {
  const killing = killScripts(cluster);
  expect([check(600), await killing, check(700)]).toEqual([
    undefined,
    true,
    expect.stringContaining('SCRIPT KILL'),
  ]);
});

test('a request that comes too late for its script does not end the next', () => {
  check(600);
  const late = `${Date.now() - 600} kill`;
  scripts.ended(null);
  vi.advanceTimersByTime(700);
  writeFileSync(join(folder, 'end-script'), late);
  expect(check(600)).toBeUndefined();
  endLongScript(folder, 'stop');
  expect(check(700)).toContain('kept its node from stopping');
});
