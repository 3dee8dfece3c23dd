import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { pasteKey } from '../../../../src/ui/terminal/key-input.js';
import { Desk } from '../hand-fed-source.js';

/** A dashboard with an open command line. */
function open(): { desk: Desk; type: (text: string) => void; said: () => string[]; line: () => string } {
  const desk = new Desk();
  const { commands } = desk.controller;
  desk.press(':');
  return {
    desk,
    type: (text) =>
      desk.press(
        ...text
          .replaceAll('\n', '\r')
          .split('')
          .map((key) => (key === '\r' ? 'return' : key)),
      ),
    said: () => commands!.scrollback.lines.map(({ kind, text }) => `${kind} ${text}`),
    line: () => {
      const { text, cursor } = commands!.current().line;
      return `${text.slice(0, cursor)}|${text.slice(cursor)}`;
    },
  };
}

it('runs lines, and distinguishes answers from messages', async () => {
  const { type, said, line } = open();
  type('set a 1\n');
  expect(line()).toBe('|');
  await expect.poll(said).toEqual(['typed set a 1', 'answer SET A 1']);
  type(':fail\n');
  await expect
    .poll(said)
    .toEqual(['typed set a 1', 'answer SET A 1', 'typed fail', 'message Error: it failed.']);
});

it('takes all keys as text while it is open', () => {
  const { desk, type, line } = open();
  type('Kq');
  expect([line(), desk.actions.asked, desk.hasLeft]).toEqual(['Kq|', [], false]);
  desk.press('escape', 'q');
  expect(desk.hasLeft).toBe(true);
  desk.press(':');
  expect(line()).toBe('Kq|');
});

it('Ctrl-C stops the command, then clears the line, then closes the command line, never the dashboard', async () => {
  const { desk, type, said, line } = open();
  const { commands } = desk.controller;
  type('wait\n');
  await expect.poll(() => commands!.current().isRunning).toBe(true);
  type('next\n\nmore');
  expect(commands!.current().queuedLines).toBe(1);
  desk.press('ctrl-c');
  await expect.poll(() => commands!.current().isRunning).toBe(false);
  expect([said(), line()]).toEqual([['typed wait', 'message ended'], '|']);
  type('more');
  desk.press('ctrl-c');
  expect(line()).toBe('|');
  desk.press('ctrl-c');
  expect([commands!.current().isOpen, desk.hasLeft]).toEqual([false, false]);
});

it('Up and Down browse the history', async () => {
  const { desk, type, line } = open();
  const { commands } = desk.controller;
  for (const text of ['one', 'two', 'two']) {
    type(`${text}\n`);
    await expect.poll(() => commands!.current().isRunning).toBe(false);
  }
  const seen = ['up', 'up', 'down', 'down'].map((key) => {
    desk.press(key);
    return line();
  });
  expect(seen).toEqual(['two|', 'one|', 'two|', '|']);
});

it('Tab completes as far as possible, then lists the candidates', async () => {
  const { desk, type, said, line } = open();
  type('p');
  desk.press('tab', 'tab');
  expect(desk.controller.commands!.current().hint).toBe('searching');
  await expect.poll(said).toEqual(['message put   pttl']);
  type('u');
  desk.press('tab');
  await expect.poll(line).toBe('put |');
  desk.press('backspace');
  expect(desk.controller.commands!.current().hint).toBe(' KEY VALUE');
});

it.each(['quit', 'q', '：q'])('%s closes the dashboard', async (line) => {
  const { desk, type } = open();
  type(`${line}\n`);
  await expect.poll(() => desk.hasLeft).toBe(true);
});

it('keeps at most 2000 lines of scrollback, and the position in it', async () => {
  const { desk, type } = open();
  const { commands } = desk.controller;
  for (let count = 0; count < 1100; count += 1) {
    type(`x${count}\n`);
    while (commands!.current().isRunning) await nextTurn();
  }
  expect(commands!.scrollback.lines).toHaveLength(2000);
  desk.press('pageup');
  expect(commands!.scrollback.page(80, 8).below).toBe(8);
  desk.press('ctrl-l');
  expect(commands!.scrollback.lines).toHaveLength(0);
});

it.each([
  [['y', 'return'], true],
  [['return'], false],
  [['y', 'escape'], false],
  [['y', 'ctrl-c'], false],
])('a question is answered by %j with %s', async (keys, isYes) => {
  const { desk, type, said } = open();
  type('ask\n');
  await expect.poll(said).toContain('message Sure?');
  desk.press(...keys);
  await expect.poll(said).toEqual(['typed ask', 'message Sure?', `answer ${isYes}`]);
  expect(desk.controller.commands!.current()).toMatchObject({
    isOpen: true,
    isAsking: false,
    line: { text: '' },
  });
});

it.for([
  ['5', 'ring', []],
  ['get a\n:5', 'ring', ['typed get a']],
  ['get 5', 'overview', ['typed get 5']],
  ['set a "1\n5', 'overview', ['typed set a "1', 'typed 5']],
] as const)('while a command runs, entering %j shows the view %s', async ([text, view, later]) => {
  const { desk, type, said } = open();
  let end = (_: { leaves: boolean }): void => {};
  vi.spyOn(desk.commandLine, 'run').mockReturnValueOnce(
    new Promise((resolve) => {
      end = resolve;
    }),
  );
  type('blpop a 0\n');
  await nextTurn();
  type(`${text}\n`);
  expect(desk.controller.current().view).toBe(view);
  end({ leaves: false });
  await nextTurn();
  expect(said().filter((line) => line.startsWith('typed'))).toEqual(['typed blpop a 0', ...later]);
});

it('a long paste does not cost a frame for each line', async () => {
  const { desk, said } = open();
  const draw = vi.fn();
  desk.controller.commands!.subscribe(draw);
  desk.press(pasteKey('get a\n'.repeat(200)));
  await expect.poll(said).toHaveLength(400);
  expect(draw.mock.calls.length).toBeLessThan(50);
});
