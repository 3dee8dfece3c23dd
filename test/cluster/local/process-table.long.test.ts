/** The search for the processes of nodes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { findNodeProcesses } from '../../../src/cluster/local/processes/process-table.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { whileStarting } from '../../base/process/starting-process.js';

it.runIf(process.platform === 'linux')('finds a node whose command line is not set yet', async () => {
  const home = realHome('/nowhere');
  const words = ['-c', 'read line', 'main.js', home.nodeConfigurationFile('default', 'n1')];
  const child = spawn('sh', words, { stdio: ['pipe', 'ignore', 'ignore'] });
  try {
    const found = await whileStarting(child.pid, () => findNodeProcesses(home));
    expect(found.map(({ identity }) => identity.pid)).toEqual([child.pid]);
  } finally {
    child.stdin.end();
    await once(child, 'exit');
  }
});
