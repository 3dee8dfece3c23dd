/** A real node process that learns from another node that it was removed from the cluster. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { PROCESS_FILE } from '../../src/contracts/configuration/configuration.js';
import { REFUSALS } from '../../src/server/peers/handshake/handshake.js';
import { configurationOf } from '../server/node/node-configuration.js';
import { listenAs, members, welcome } from '../server/peers/harness.js';

const NODE_ENTRY = fileURLToPath(new URL('../../dist/node/main.js', import.meta.url));

it('logs the reason, records that it stops and exits with code 0', async () => {
  const [self, other] = await members('n1', 'n2');
  const configuration = await configurationOf([self, other]);
  const file = join(configuration.dataFolder, 'node.json');
  const processFile = join(configuration.dataFolder, PROCESS_FILE);
  writeFileSync(file, JSON.stringify(configuration));
  const node = spawn(process.execPath, [NODE_ENTRY, file], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void node.kill('SIGKILL'));
  writeFileSync(processFile, JSON.stringify({ pid: node.pid }));
  const log = text(node.stdout);
  const exit = new Promise((resolve) => void node.on('exit', resolve));
  await listenAs(other, (socket) => welcome(socket, () => socket.end(), REFUSALS.removed));
  expect(await exit).toBe(0);
  expect(await log).toMatch(/n1 was removed from the cluster, so it stops/);
  expect(JSON.parse(readFileSync(processFile, 'utf8'))).toEqual({
    pid: node.pid,
    isStopping: true,
    isDrained: true,
  });
});
