import { constants } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runProgram } from '../../../src/base/process/run-program.js';
import { Supervisor } from '../../../src/base/process/supervisor.js';
import { withLateInterrupt } from './late-interrupt.js';

test('a signal is passed on although the listing of processes never ends', async () => {
  const supervisor = new Supervisor();
  onTestFinished(() => supervisor.dismiss());
  vi.spyOn(supervisor, 'observe').mockReturnValue(new Promise(() => undefined));
  const order = { command: ['/bin/sleep', '60'], environment: {}, stdio: Array(3).fill('ignore') };
  // A real signal would also reach the handlers of libraries that other tests have loaded.
  const started = () => process.listeners('SIGUSR2').at(-1)?.('SIGUSR2');
  const end = await runProgram(order, supervisor, { started });
  expect(end.exitCode).toBe(128 + constants.signals.SIGUSR2);
});

test('a Ctrl-C that is reported after the end of the program counts as an interruption', async () => {
  const supervisor = new Supervisor();
  onTestFinished(() => supervisor.dismiss());
  const order = { environment: process.env, stdio: Array(3).fill('ignore') };
  const { result } = await withLateInterrupt((line) =>
    runProgram({ ...order, command: ['/bin/sh', '-c', line] }, supervisor, { started: () => undefined }),
  );
  expect(result).toEqual({ exitCode: 0, interruption: 130 });
});
