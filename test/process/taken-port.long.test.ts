/** While a node is down, another cluster may take its port. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { realHome } from '../../src/cluster/local/real-machine/real-machine.js';
import { runInProcess } from '../ui/cli/commands-in-process.js';
import { Cluster } from './cluster.js';

test('no command reaches a cluster that has taken the port of a node', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const { clientPort } = cluster.member('n1');
  await cluster.signal('n1', 'SIGKILL');
  const other = realHome(realpathSync(mkdtempSync(join(tmpdir(), 'conclave-other-'))));
  const runOther = async (...args: string[]): Promise<string> =>
    String((await runInProcess(other, args))?.stdout);
  onTestFinished(async () => {
    await runOther('down', '--wipe', '--yes');
    rmSync(other.folder, { recursive: true, force: true });
  });
  await runOther('up', '--nodes', '1', '--base-port', String(clientPort));

  await cluster.command('put', 'greeting', 'hello');
  expect(await cluster.command('get', 'greeting')).toBe('hello');
  expect(await runOther('scan')).toBe('');
  const { code, stderr } = await cluster.run('get', 'greeting', '--at', 'n1');
  expect(code).toBe(1);
  expect(stderr).toContain('not a node of this cluster');
});
