/** The commands work without /proc, and with the signals of macOS. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const PRELOAD = `--import ${new URL('fixtures/like-macos.js', import.meta.url)}`;

function likeMacos() {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const env = {
    NODE_OPTIONS: PRELOAD,
    CONCLAVE_NODE_OPTIONS: PRELOAD,
    PS_CALLS: join(temporaryFolder(), 'calls'),
  };
  const run = async (...words: string[]) => {
    const { code, stderr, stdout } = await conclave.run(words, { env });
    expect(code, stderr).toBe(0);
    return stdout;
  };
  return { conclave, run, blockingCalls: () => readFileSync(env.PS_CALLS).length };
}

describe.runIf(process.platform === 'linux')('with macOS imitated', () => {
  test('explore stops its cluster and prints its report', async () => {
    const write = `const { port } = new URL(process.env.REDIS_URL);
      require('node:net').connect(port, '127.0.0.1').on('data', () => process.exit()).on('error', () => {}).write('SET k v\\r\\n');`;
    const report = await likeMacos().run(
      'explore',
      '--json',
      '--effects',
      'lose-reply',
      '--',
      'node',
      '-e',
      write,
    );
    expect(JSON.parse(report)).toMatchObject({ findings: [] });
  });

  test('nodes are paused, killed and stopped, and status does not call ps for each of them', async () => {
    const { blockingCalls, conclave, run } = likeMacos();
    await run('up', '--nodes', '5');
    const before = blockingCalls();
    await run('status');
    expect(blockingCalls() - before).toBeLessThan(5);
    await run('node', 'pause', 'n4');
    await run('node', 'kill', 'n5');
    await run('wait', '--for', 'leader', '--timeout', '60s');
    const { nodes } = JSON.parse(await run('status', '--json'));
    expect(nodes.slice(2).map((node: { process: string }) => node.process)).toEqual([
      'running',
      'paused',
      'crashed',
    ]);
    await run('down');
    expect(conclave.pids()).toEqual([]);
  });
});
