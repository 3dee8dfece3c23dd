/** Between the start of a program and its first instruction, Linux shows an empty command line. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it } from 'vitest';
import { findNodeProcesses } from '../../../src/cluster/local/processes/process-table.js';
import { Home } from '../../../src/cluster/local/registry/home.js';

it.runIf(process.platform === 'linux')('finds a node whose command line is not set yet', async () => {
  const home = new Home('/nowhere');
  const words = ['-c', 'read line', 'main.js', home.nodeConfigurationFile('default', 'n1')];
  const child = spawn('sh', words, { stdio: ['pipe', 'ignore', 'ignore'] });
  const { readFileSync } = fs;
  // The real moment is too short to hit on purpose.
  let emptyReads = 2;
  // Files of tests share their modules, so `vi.mock` would miss those that are loaded, and stay in the others.
  fs.readFileSync = ((...call: Parameters<typeof readFileSync>): unknown =>
    call[0] === `/proc/${child.pid}/cmdline` && emptyReads-- > 0
      ? ''
      : readFileSync(...call)) as typeof readFileSync;
  syncBuiltinESMExports();
  try {
    expect(findNodeProcesses(home).map(({ identity }) => identity.pid)).toEqual([child.pid]);
    expect(emptyReads).toBeLessThan(0);
  } finally {
    fs.readFileSync = readFileSync;
    syncBuiltinESMExports();
    child.stdin.end();
    await once(child, 'exit');
  }
});
