/** Nothing that a command has started outlives its lock. */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ProcessFamily, retitledOrphans } from '../../../src/base/process/process-family.js';
import { identityOf, stateOf } from '../../../src/base/process/process-identity.js';
import { procTable } from '../../../src/base/process/table/proc-table.js';
import { eventually } from '../../eventually.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { whileStarting } from './starting-process.js';
import { HANGS, HAS_PROGRAMS, psTableWith, startShell, TABLES } from './tables.js';

it.runIf(process.platform === 'linux')('kills an orphan whose environment is not set yet', async () => {
  const mark = randomUUID();
  const orphan = spawn('/bin/sh', ['-c', 'read line'], {
    env: { MARK: mark },
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  onTestFinished(() => void orphan.kill('SIGKILL'));
  expect(await whileStarting(orphan.pid, () => new ProcessFamily(mark).kill())).toBe(true);
  expect(await once(orphan, 'exit')).toEqual([null, 'SIGKILL']);
});

it.runIf(process.platform === 'linux')(
  'takes an orphan without an environment for a daemon, unless it is ending',
  async () => {
    const { pid } = (await startShell('echo $(env -i sleep 600 >&- & echo $!)')).others[0]!;
    const daemons = async () => (await retitledOrphans()).map((one) => one.pid);
    await eventually(async () => expect(await daemons()).toContain(pid));
    // The listing still shows it as running.
    const ending = { ...procTable.rowOf(pid)!, isEnding: true };
    const rowOf = vi.spyOn(procTable, 'rowOf').mockReturnValue(ending);
    expect(await daemons().finally(() => rowOf.mockRestore())).not.toContain(pid);
  },
);

const WITH_CHILD = 'sleep 600 & echo $!; wait';
const orphanWith = (file: string): string => `(sleep 600 99>"${file}" & echo $!)`;

for (const { isAvailable, name, open } of TABLES)
  describe.runIf(isAvailable)(`with the table on ${name}`, () => {
    it('finds and kills a command with its unmarked child, and nothing else', async () => {
      const [command, stranger] = [await startShell(WITH_CHILD), await startShell(WITH_CHILD)];
      const family = new ProcessFamily(randomUUID(), null, [], open());
      family.add(command.pid);
      const pids = new Set([command.pid, command.others[0]?.pid]);
      expect(new Set((await family.poll()).map(({ pid }) => pid))).toEqual(pids);
      expect(new Set(await family.find())).toEqual(pids);
      expect(await family.kill()).toBe(true);
      await eventually(() =>
        expect([...command.others, ...stranger.others].map(stateOf)).toEqual(['ended', 'running']),
      );
    });

    it('lets a command handle SIGTERM', async () => {
      const { ended, pid } = await startShell(
        'trap "exit 7" TERM; sleep 600 & echo $!; while :; do wait; done',
      );
      expect(await new ProcessFamily(randomUUID(), null, [{ pid, start: null }], open()).end(60_000)).toBe(
        true,
      );
      expect(await ended).toEqual([7, null]);
    });

    it('leaves a process running that has got the pid of a member', async () => {
      const { child, ended, pid } = await startShell('echo; read line');
      expect(await new ProcessFamily(randomUUID(), null, [{ pid, start: 1 }], open()).kill()).toBe(false);
      child.stdin.end('\n');
      expect(await ended).toEqual([0, null]);
    });
  });

describe.runIf(HAS_PROGRAMS)('with programs that go wrong (needs ps and lsof)', () => {
  it.each([
    ['lsof hangs', { lsof: HANGS }, '', 'SIGTERM'],
    ['lsof hangs', { lsof: HANGS }, 'trap "" TERM;', 'SIGKILL'],
    ['ps hangs', { ps: HANGS }, '', 'SIGTERM'],
    ['ps fails', { ps: 'exit 1' }, 'trap "" TERM;', 'SIGKILL'],
    ['both are missing', { ps: null, lsof: null }, '', 'SIGTERM'],
  ])('a known process ends while %s (%#)', async (_, scripts, trap, signal) => {
    // lsof is asked only if there is an orphan.
    await (await startShell(orphanWith('/dev/null'))).ended;
    const { child, pid } = await startShell(`${trap} echo; read line`);
    void new ProcessFamily(randomUUID(), null, [{ pid, start: null }], psTableWith(scripts)).end(
      signal === 'SIGTERM' ? 20_000 : 100,
    );
    await eventually(() => expect(child.signalCode).toBe(signal));
  });

  it('a process that must be killed stops at once while ps hangs, unless it was detached', async () => {
    const [one, other] = [await startShell('echo; read line'), await startShell('echo; read line')];
    const members = [
      { pid: other.pid, start: 1, isDetached: true },
      { pid: one.pid, start: null },
    ];
    void new ProcessFamily(randomUUID(), [], members, psTableWith({ ps: HANGS })).kill();
    await eventually(() =>
      expect([one, other].map(({ pid }) => stateOf(identityOf(pid)!))).toEqual(['paused', 'running']),
    );
  });

  it('an orphan is still found after lsof has failed once', async () => {
    const mark = randomUUID();
    const { ended, others } = await startShell(orphanWith(`${temporaryFolder()}/${mark}`));
    await ended;
    const table = psTableWith({ lsof: '[ -e "$0.hit" ] || { : > "$0.hit"; exit 2; }' });
    await eventually(async () =>
      expect((await table.list()).filter((one) => one.environment().includes(mark))).toEqual([]),
    );
    const family = new ProcessFamily(mark, null, [], table);
    expect([await family.find(), await family.find()]).toEqual([[], [others[0]?.pid]]);
  });
});
