/** `conclave lab --dash` on a real terminal. */

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { systemTable } from '../../src/base/process/table/system-table.js';
import { hasPseudoTerminal, PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { patchedExample } from '../verify/lab/planted-bugs.js';
import { Conclave } from './conclave.js';

const hasPython = spawnSync('python3', ['--version']).status === 0;
const conclave = new Conclave();
afterAll(() => conclave.remove());

test.runIf(hasPseudoTerminal && hasPython)(
  'it serves, shows a finding when it happens, and prints the report at the end (needs python3)',
  async () => {
    const { folder } = conclave.home;
    const file = join(folder, 'bug.py');
    const wrongForKey2 = ['"value": self.values[key]', '"value": self.values[key] + (key == 2)'] as const;
    // The longer timeouts keep one leader on a busy machine.
    writeFileSync(file, patchedExample([wrongForKey2, ['(0.3, 0.6)', '(1.5, 3)']]));
    const terminal = new PseudoTerminal(['lab', '--dash', '--', 'python3', file], {
      env: { CONCLAVE_HOME: folder, LC_ALL: 'C.UTF-8' },
      columns: 80,
      rows: 24,
    });
    onTestFinished(() => terminal.close());
    await terminal.waitFor(/n\d leads +term \d+ +quorum 3\/3/);
    terminal.send(':put 1 42\r');
    await terminal.waitFor(/^OK$/m);
    terminal.send('get 1\r');
    await terminal.waitFor(/^42$/m);
    terminal.send('put 2 7\r');
    await terminal.waitFor(/^: put 2 7\nOK$/m);
    terminal.send('get 2\r');
    await terminal.waitFor(/FINDING: [\s\S]*answered "read 2" with "read_ok 8"/);
    terminal.press('escape');
    await terminal.waitFor('q quit');
    terminal.send('K');
    await terminal.waitFor(/n0 +✗ crashed/);
    terminal.send('s');
    await terminal.waitFor(/n0 +● running/);
    terminal.send('p');
    await terminal.waitFor(/n0 +. paused/);
    terminal.send('q');
    expect(await terminal.exited).toBe(1);
    expect(terminal.leftovers).toEqual([]);
    expect(terminal.everything).toMatch(/Broken rule: [\s\S]*Messages and logs: /);
    const left = existsSync('/proc') ? await systemTable().list() : [];
    expect(
      left.filter(({ environment }) => environment().includes(`CONCLAVE_LAB_FOLDER=${folder}/`)),
    ).toEqual([]);
  },
);

test('without a terminal, --dash is a usage error', async () => {
  expect(await conclave.run(['lab', '--dash', '--', 'true'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--dash needs a terminal.'),
  });
});
