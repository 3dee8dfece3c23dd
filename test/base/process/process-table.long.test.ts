/** Both tables of processes give the same answers, and a missing answer is never taken for an empty one. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { identityOf, isInUse, signalProcess, stateOf } from '../../../src/base/process/process-identity.js';
import { systemTable } from '../../../src/base/process/table/system-table.js';
import { eventually } from '../../eventually.js';
import { HANGS, HAS_PROGRAMS, psTableWith, startShell, TABLES } from './tables.js';

const NO_ANSWER = expect.objectContaining({ code: 'NO_PROCESS_TABLE' });

for (const { isAvailable, name, open } of TABLES)
  describe.runIf(isAvailable)(`the table on ${name}`, () => {
    test('follows a process that runs, is paused and ends', async () => {
      const table = open();
      const { child, ended, pid } = await startShell('echo; read line');
      const own = table.rowOf(process.pid)!;
      expect(table.rowOf(pid)).toMatchObject({ parent: process.pid, group: own.group, state: 'running' });
      expect(table.rowOf(pid)?.start).toBeGreaterThanOrEqual(own.start);
      child.kill('SIGSTOP');
      await eventually(() => expect(table.rowOf(pid)?.state).toBe('paused'));
      child.kill('SIGKILL');
      await ended;
      await eventually(() => expect(table.rowOf(pid)).toBeNull());
    });

    test('shows how a process was started', async () => {
      const table = open();
      const { pid } = await startShell(
        `exec "${process.execPath}" -e 'console.log(); process.stdin.resume()' word`,
        {
          SHOP: 'a b',
        },
      );
      const listed = (await table.list()).find((one) => one.pid === pid);
      expect(listed?.invocation().words.at(-1)).toBe('word');
      expect(listed?.invocation().variables).toContain('SHOP=a b');
      expect(table.commandLines().find((one) => one.pid === pid)?.line).toMatch(/word\0?$/);
    });

    test('finds both ends of a connection, and makes none', async () => {
      const table = open();
      let accepted = 0;
      const server = createServer(() => (accepted += 1)).listen(0, '127.0.0.1');
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      const { port } = server.address() as AddressInfo;
      expect(await table.isListenedOn(port)).toBe(true);
      expect(await table.listenersNamed(/./)).toContainEqual({ pid: process.pid, port });
      expect(await table.listenersNamed(/^no such program$/)).toEqual([]);
      const { pid } = await startShell(`exec 3<>/dev/tcp/127.0.0.1/${port}; echo; read line`);
      expect(await table.connectionsOf([pid])).toEqual([{ pid, port }]);
      await eventually(() => expect(accepted).toBe(1));
      server.close();
      expect(await table.isListenedOn(port)).toBe(false);
    });
  });

describe.runIf(HAS_PROGRAMS)('with programs that go wrong (needs ps and lsof)', () => {
  test.each([
    ['hangs', HANGS, 100],
    ['fails', 'echo broken >&2; exit 1', undefined],
    ['always crashes', 'kill -KILL $$', undefined],
    ['is missing', null, undefined],
  ])('one that %s gives no answer', async (_, script, deadlineMs) => {
    const table = psTableWith({ ps: script, lsof: script }, deadlineMs);
    expect(() => table.rowOf(process.pid)).toThrow(NO_ANSWER);
    expect(() => table.commandLines()).toThrow(NO_ANSWER);
    const questions = [
      table.list(),
      table.connectionsOf([1]),
      table.listenersNamed(/./),
      table.isListenedOn(1),
      table.openFiles([1], 0),
    ];
    await Promise.all(questions.map((question) => expect(question).rejects.toEqual(NO_ANSWER)));
  });

  test('one whose deadline has passed while conclave was suspended is asked again', async () => {
    const table = psTableWith();
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(AbortSignal, 'timeout').mockImplementationOnce(() => {
      vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000);
      return AbortSignal.abort();
    });
    expect((await table.list()).map(({ pid }) => pid)).toContain(process.pid);
  });

  test('a ps that prints nothing gives no answer', async () => {
    await expect(psTableWith({ ps: 'exit 0' }).list()).rejects.toEqual(NO_ANSWER);
  });

  test('one that a signal to the process group has ended is asked again', async () => {
    const script = '[ -e "$0.hit" ] || { : > "$0.hit"; kill -TERM $$; }';
    const table = psTableWith({ ps: script, lsof: script });
    expect(table.rowOf(process.pid)?.state).toBe('running');
    expect((await table.openFiles([process.pid], 1)).has(process.pid)).toBe(true);
  });
});

test('without an answer, a recorded process counts as running, and its pid gets no signal', async () => {
  const { pid } = await startShell('echo; read line');
  const identity = identityOf(pid)!;
  const broken = psTableWith({ ps: null });
  const spy = vi.spyOn(systemTable(), 'rowOf').mockImplementation((one) => broken.rowOf(one));
  onTestFinished(() => spy.mockRestore());
  expect([stateOf(identity), isInUse(pid)]).toEqual(['running', true]);
  expect(() => identityOf(pid)).toThrow(NO_ANSWER);
  expect(() => signalProcess(identity, 'SIGKILL')).toThrow(NO_ANSWER);
});
