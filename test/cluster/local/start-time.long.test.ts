/** Without /proc, a process is recognized by the start time that `ps` prints. */
import { execFileSync, spawnSync } from 'node:child_process';
import { expect, onTestFinished, test, vi } from 'vitest';
import { identityOf, stateOf } from '../../../src/base/process/process-identity.js';

test.skipIf(spawnSync('ps').error)('a process is recognized in any time zone (needs ps)', () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => {
    platform.mockRestore();
    vi.unstubAllEnvs();
  });
  vi.stubEnv('LC_ALL', 'C');
  vi.stubEnv('TZ', 'NPT-5:45');
  const identity = identityOf(process.pid) ?? expect.fail('no identity');
  const savedByOldVersion = execFileSync('ps', ['-o', 'lstart=', '-p', String(process.pid)])
    .toString()
    .trim();
  vi.stubEnv('TZ', 'EST5');
  expect(stateOf(identity)).toBe('running');
  expect(stateOf({ ...identity, startTime: savedByOldVersion })).toBe('running');
  expect(stateOf({ ...identity, startTime: `${savedByOldVersion} UTC` })).toBe('ended');
  // A command in a sandbox without `ps` records only a time at which the process existed.
  expect(
    stateOf({ ...identity, startTime: `before ${new Date(Date.now() + 3_600_000).toISOString()}` }),
  ).toBe('running');
  expect(stateOf({ ...identity, startTime: 'before 2020-01-01T00:00:00.000Z' })).toBe('ended');
});
