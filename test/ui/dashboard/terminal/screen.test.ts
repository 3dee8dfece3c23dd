/** The output to the terminal for each frame, and how the terminal is restored. */
import { EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { paintLine } from '../../../../src/base/text/span.js';
import { enterAlternateScreen } from '../../../../src/ui/dashboard/terminal/alternate-screen.js';
import { Screen } from '../../../../src/ui/dashboard/terminal/screen.js';
import { SignalWatch } from '../../../../src/ui/dashboard/terminal/signal-watch.js';
import { Suspension } from '../../../../src/ui/terminal/suspension.js';

class Output extends EventEmitter {
  columns = 20;
  rows = 4;
  readonly written: string[] = [];

  write(text: string): boolean {
    this.written.push(text.replaceAll('\u001b[', '^'));
    return true;
  }
}

function open(): { output: Output; screen: Screen; frames: NodeJS.WriteStream } {
  const output = new Output();
  const screen = new Screen(output as unknown as NodeJS.WriteStream);
  return { output, screen, frames: screen.frames };
}

it('writes only the lines that changed, as one synchronized update', () => {
  const { output, frames } = open();
  frames.write('one\ntwo\nthree');
  frames.write('one\nTWO');
  expect(output.written).toEqual([
    '^?2026h^1;1H^Kone^2;1H^Ktwo^3;1H^Kthree^4;1H^K^?2026l',
    '^?2026h^2;1H^KTWO^3;1H^K^?2026l',
  ]);
});

it('writes nothing for an unchanged frame', () => {
  const { output, frames } = open();
  frames.write('one');
  frames.write('one');
  expect(output.written).toHaveLength(1);
});

it('shows the real cursor where one types, and hides it afterwards', () => {
  const { output, frames } = open();
  frames.write(
    paintLine(
      [
        { text: ': 城市', bold: true },
        { text: ' ', hasCursor: true },
      ],
      true,
    ),
  );
  frames.write('one');
  expect(output.written).toEqual([expect.stringContaining('^1;7H^?25h'), expect.stringContaining('^?25l')]);
});

it('never writes below the last row', () => {
  const { output, frames } = open();
  frames.write('1\n2\n3\n4\n5');
  expect(output.written[0]).not.toContain('^5;1H');
});

it('repaints everything after a resize, before other listeners draw', () => {
  const { output, frames } = open();
  frames.on('resize', () => frames.write(`${frames.columns} by ${frames.rows}`));
  frames.write('one\ntwo');
  Object.assign(output, { columns: 10, rows: 2 });
  output.emit('resize');
  expect(output.written.slice(1)).toEqual(['^?2026h^1;1H^K10 by 2^2;1H^K^?2026l']);
});

it('writes nothing after it is closed, but still calls back for each frame', () => {
  const { output, screen, frames } = open();
  screen.close();
  const taken = vi.fn();
  frames.write('1', taken);
  expect(taken).toHaveBeenCalledOnce();
  expect(output.written).toEqual([]);
  expect(output.listenerCount('resize')).toBe(0);
});

it('writes nothing while suspended, and the whole newest frame on resume', () => {
  const { output, screen, frames } = open();
  frames.write('one');
  screen.leave();
  frames.write('two');
  output.emit('resize');
  expect(output.written).toHaveLength(1);
  screen.resume();
  expect(output.written.slice(1)).toEqual(['^?2026h^1;1H^Ktwo^2;1H^K^3;1H^K^4;1H^K^?2026l']);
});

it('a suspension restores the terminal before it stops, and takes it back on SIGCONT', async () => {
  const done: string[] = [];
  const terminal = { leave: () => void done.push('leave'), enter: () => void done.push('enter') };
  const suspension = new Suspension(terminal, () => void done.push('stop'));
  suspension.suspend();
  expect(done).toEqual(['leave', 'stop']);
  await expect.poll(() => done).toEqual(['leave', 'stop', 'enter']);
  process.emit('SIGCONT', 'SIGCONT');
  expect(done.slice(3)).toEqual(['enter']);
  process.emit('SIGTSTP', 'SIGTSTP');
  await expect.poll(() => done.slice(4)).toEqual(['leave', 'stop', 'enter']);
  suspension.close();
  expect([process.listenerCount('SIGTSTP'), process.listenerCount('SIGCONT')]).toEqual([0, 0]);
});

it('restores the terminal only once', () => {
  const output = new Output();
  const input = { isTTY: true, setRawMode: vi.fn() };
  const before = process.listenerCount('exit');
  const close = vi.fn(() => void output.written.push('closed'));
  const restore = enterAlternateScreen(
    input as unknown as NodeJS.ReadStream,
    output as unknown as NodeJS.WriteStream,
    close,
  );
  expect(output.written).toEqual(['^?1049h^2J^H^?25l^?7l^?2004h']);
  restore();
  restore();
  expect(output.written.slice(1)).toEqual(['closed', '^?2004l^?2026l^0m^?7h^?25h^?1049l']);
  expect(input.setRawMode.mock.calls).toEqual([[false]]);
  expect(process.listenerCount('exit')).toBe(before);
  expect(process.listenerCount('uncaughtExceptionMonitor')).toBe(0);
});

it('does not throw if the terminal no longer exists', () => {
  const gone = (): never => {
    throw new Error('EIO');
  };
  const restore = enterAlternateScreen(
    { isTTY: true, setRawMode: gone } as unknown as NodeJS.ReadStream,
    { write: gone } as unknown as NodeJS.WriteStream,
    () => undefined,
  );
  expect(restore).not.toThrow();
});

it('records the first signal, and stops listening when closed', () => {
  const listeners = process.listenerCount('SIGHUP');
  const watch = new SignalWatch();
  process.emit('SIGHUP', 'SIGHUP');
  process.emit('SIGTERM', 'SIGTERM');
  expect(watch.caught).toBe('SIGHUP');
  watch.close();
  expect(process.listenerCount('SIGHUP')).toBe(listeners);
});
