/** Between the start of a program and its first instruction, Linux shows an empty command line. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { findNodeProcesses } from '../../../src/cluster/local/processes/process-table.js';
import { Home } from '../../../src/cluster/local/registry/home.js';

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>();
  return { ...fs, readFileSync: vi.fn(fs.readFileSync) };
});

it.runIf(process.platform === 'linux')('finds a node whose command line is not set yet', async () => {
  const home = new Home('/nowhere');
  const words = ['-c', 'read line', 'main.js', home.nodeConfigurationFile('default', 'n1')];
  const child = spawn('sh', words, { stdio: ['pipe', 'ignore', 'ignore'] });
  const read = vi.mocked(readFileSync).getMockImplementation() as typeof readFileSync;
  // The real moment is too short to hit on purpose.
  let emptyReads = 2;
  vi.mocked(readFileSync).mockImplementation((path, options) =>
    path === `/proc/${child.pid}/cmdline` && emptyReads-- > 0 ? '' : read(path, options),
  );
  try {
    expect(findNodeProcesses(home).map(({ identity }) => identity.pid)).toEqual([child.pid]);
  } finally {
    child.stdin.end();
    await once(child, 'exit');
  }
});
