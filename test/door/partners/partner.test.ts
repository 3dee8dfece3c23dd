/** The manager asks a partner to start a process. Both run in this one. */
import type { ChildProcess } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ownEnvironment } from '../../../src/base/process/own-environment.js';
import { identityOf } from '../../../src/base/process/process-identity.js';
import { askPartner } from '../../../src/door/partners/ask-partner.js';
import { PARTNER_SOCKET, startPartners } from '../../../src/door/partners/partner.js';
import { temporaryFolder } from '../../temporary-folder.js';

function listening() {
  const folder = temporaryFolder();
  const script = join(folder, 'main.cjs');
  writeFileSync(
    script,
    "process.stdout.write('ready'); process.on('message', (code) => process.exit(code));",
  );
  const command = { words: [script], cwd: '/', env: {}, logFile: join(folder, 'log'), answers: true };
  vi.stubEnv('NODE_OPTIONS', ownEnvironment().NODE_OPTIONS);
  const started = vi.fn();
  const socket = startPartners(folder, (file) => (file === 'expected' ? command : null), started);
  onTestFinished(() => {
    socket?.close();
    vi.unstubAllEnvs();
  });
  return { partner: { folder, identity: identityOf(process.pid)! }, started };
}

test('a partner starts the process with a channel, and reports its answer and its end', async () => {
  const { partner, started } = listening();
  const server = await askPartner(partner, 'expected');
  const [[child]] = started.mock.calls as [[ChildProcess]];
  expect([server?.identity?.pid, await server?.answer]).toEqual([child.pid, 'ready']);
  child.send(3);
  expect(await server?.ending).toBe('exit code 3');
});

test('a partner starts nothing for another file, or for a manager with other options', async () => {
  const { partner, started } = listening();
  expect(await askPartner(partner, 'other')).toBeNull();
  vi.stubEnv('CONCLAVE_NODE_OPTIONS', '--cpu-prof');
  expect(await askPartner(partner, 'expected')).toBeNull();
  expect(started).not.toHaveBeenCalled();
});

test('only its own user can ask a partner', () => {
  expect(statSync(join(listening().partner.folder, PARTNER_SOCKET)).mode & 0o777).toBe(0o600);
});
