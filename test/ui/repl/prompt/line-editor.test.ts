/** The line editor: tests type keys and check the screen. */
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { History } from '../../../../src/ui/repl/prompt/history.js';
import { type EditorOptions, LineEditor } from '../../../../src/ui/repl/prompt/line-editor.js';
import { parseLine, quotingOf } from '../../../../src/ui/repl/session/parse-line.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { TerminalInProcess } from '../../terminal/terminal-in-process.js';
import { verbs } from '../table.js';

const UP = '\u001b[A';
const LEFT = '\u001b[D';
const BACKSPACE = '\u007f';
const ctrl = (letter: string): string => String.fromCharCode(letter.charCodeAt(0) - 64);

function open(options: Partial<EditorOptions> = {}, earlier: readonly string[] = []) {
  const terminal = new TerminalInProcess(40, 10);
  const file = join(temporaryFolder(), 'history');
  const history = new History(() => file);
  for (const line of earlier) history.add(line);
  const editor = new LineEditor({
    input: terminal.input,
    output: terminal.output,
    history,
    complete: async (line) => ({ start: line.length, candidates: [] }),
    hint: () => null,
    quoting: (line) => quotingOf(line, verbs),
    dim: (text) => text,
    ...options,
  });
  onTestFinished(() => editor.close());
  return { terminal, editor, history };
}

/** Offers the words that start with the last word of the line. */
const completing =
  (...words: readonly string[]): EditorOptions['complete'] =>
  async (line, cursor) => {
    const start = line.lastIndexOf(' ', cursor - 1) + 1;
    const typed = line.slice(start, cursor);
    return { start, candidates: words.filter((word) => word.replace(/^"/, '').startsWith(typed)) };
  };

test('a line can be edited and is added to the history', async () => {
  const { terminal, editor, history } = open();
  const line = editor.readLine('> ');
  terminal.type(`get b${BACKSPACE}a`);
  await terminal.shows('> get a');
  terminal.type('\r');
  expect(await line).toBe('get a');
  expect(history.newestFirst).toEqual(['get a']);
  const next = editor.readLine('> ');
  terminal.type(`${UP}bc${LEFT}${BACKSPACE}\r`);
  expect(await next).toBe('get ac');
});

test.each([
  ['Ctrl-_', `ab${ctrl('U')}${ctrl('_')}`, 'ab'],
  ['Alt-y', `a${ctrl('U')}b${ctrl('U')}${ctrl('Y')}\u001by`, 'a'],
  ['Ctrl-Shift-Delete', `a b${ctrl('A')}\u001b[3;6~c`, 'c'],
])('%s works as in readline', async (_, keys, line) => {
  const { terminal, editor } = open();
  terminal.type(`${keys}\r`);
  expect(await editor.readLine('> ')).toBe(line);
});

test('a line with a password is not added to the history', async () => {
  const { terminal, editor, history } = open({}, ['get a']);
  terminal.type('AUTH secret\r');
  expect(await editor.readLine('> ')).toBe('AUTH secret');
  expect(history.newestFirst).toEqual(['get a']);
  terminal.type(`${UP}\r`);
  expect(await editor.readLine('> ')).toBe('get a');
});

test('keys typed while a command runs go to the next line; Ctrl-C interrupts the command and drops them', async () => {
  const { terminal, editor } = open();
  let interrupts = 0;
  editor.onInterrupt = () => {
    interrupts += 1;
  };
  terminal.type('one\rtwo\r');
  expect(await editor.readLine('> ')).toBe('one');
  expect(await editor.readLine('> ')).toBe('two');
  terminal.type(`dropped\r${ctrl('C')}kept\r`);
  await eventually(() => expect(interrupts).toBe(1));
  expect(await editor.readLine('> ')).toBe('kept');
});

test('Ctrl-C clears the line; Ctrl-D leaves only on an empty line', async () => {
  const { terminal, editor } = open();
  const line = editor.readLine('> ');
  terminal.type(`half${ctrl('C')}`);
  await terminal.shows('> half^C\n>');
  terminal.type(`ab${LEFT}${ctrl('D')}`);
  await terminal.shows('> half^C\n> a');
  terminal.type(`${BACKSPACE}${ctrl('D')}`);
  expect(await line).toBeNull();
});

test('restores the terminal on close; a closed terminal ends the line and the command', async () => {
  const { terminal, editor } = open();
  expect(terminal.isRaw).toBe(true);
  let interrupts = 0;
  editor.onInterrupt = () => {
    interrupts += 1;
  };
  const line = editor.readLine('> ');
  terminal.end();
  expect(await line).toBeNull();
  expect(interrupts).toBeGreaterThan(0);
  expect(await editor.readLine('> '), 'every later line').toBeNull();
  const signals = process.listenerCount('SIGTERM');
  editor.close();
  expect(terminal).toMatchObject({ isRaw: false, listenerCount: 0 });
  expect(process.listenerCount('SIGTERM')).toBe(signals - 1);
});

test('shows a hint after the line, cut to the width of the terminal, which is not part of the line', async () => {
  const { terminal, editor } = open({
    hint: (line) => (line === 'put' ? ` KEY VALUE ${'x'.repeat(40)}` : null),
  });
  const line = editor.readLine('> ');
  terminal.type('put');
  await terminal.shows(`> put KEY VALUE ${'x'.repeat(23)}`);
  terminal.type(' a');
  await terminal.shows('> put a');
  terminal.type('\r');
  expect(await line).toBe('put a');
});

test('only the last line of a question is drawn again', async () => {
  const { terminal, editor } = open();
  const write = vi.spyOn(terminal.output, 'write');
  void editor.confirm('n1 lost data.\nSure? ');
  terminal.type(`n${BACKSPACE}y`);
  await terminal.shows('n1 lost data.\nSure? y');
  expect(write.mock.calls.filter(([text]) => String(text).includes('lost'))).toHaveLength(1);
});

test('the prompt can change while a line is edited', async () => {
  const { terminal, editor } = open();
  void editor.readLine('n1> ');
  terminal.type('get a');
  await terminal.shows('n1> get a');
  editor.setPrompt('no leader> ');
  await terminal.shows('no leader> get a');
});

test('in pasted text, tabs become spaces, complete lines run, and the last one waits for Enter', async () => {
  const { terminal, editor } = open({ complete: completing('never') });
  terminal.type('\u001b[200~get a\n\tget b\nhalf\u001b[201~');
  expect(await editor.readLine('> ')).toBe('get a');
  expect(await editor.readLine('> ')).toBe(' get b');
  const last = editor.readLine('> ');
  await eventually(() => expect(terminal.screen).toMatch(/> half$/));
  terminal.type('\r');
  expect(await last).toBe('half');
});

describe.each([
  ['marked', (text: string) => `\u001b[200~${text}\u001b[201~`],
  ['unmarked', (text: string) => text],
])('a paste that is %s', (_, pasted) => {
  test('is drawn once although it arrives in parts, and once more from the history', async () => {
    const { terminal, editor } = open();
    const write = vi.spyOn(terminal.output, 'write');
    const command = `put a ${'x'.repeat(5000)}`;
    for (const keys of [pasted(command), UP]) {
      write.mockClear();
      const line = editor.readLine('> ');
      for (const part of `${keys}\r`.match(/.{1,500}/gs) ?? []) terminal.type(part);
      expect(await line).toBe(command);
      expect(write.mock.calls.map(([text]) => text).join('').length).toBeLessThan(2 * command.length);
    }
  });

  test('keeps the lines and tabs of a quoted value, also in the history', async () => {
    const { terminal, editor } = open();
    const value = '{\n\t"a":\t"b\\n",\n\n# c\n}';
    terminal.type(`${pasted(`put a '${value.replaceAll('\n', '\r\n')}'`)}\r${UP}\r`);
    expect(await editor.readLine('> ')).toBe(`put a '${value}'`);
    expect(parseLine((await editor.readLine('> ')) ?? '', verbs).words).toEqual(['put', 'a', value]);
  });

  test('runs no part of a value whose quote ends too early', async () => {
    const { terminal, editor } = open();
    const command = "put a 'one\nit's\ndel b\n'";
    terminal.type(pasted(`${command}\n`));
    expect(await editor.readLine('> ')).toBe(command);
  });

  test.each([
    ['y\r', true, 'y'],
    [ctrl('C'), false, 'next'],
  ])('cannot answer a question, which gets %j', async (answer, isYes, next) => {
    const { terminal, editor, history } = open();
    terminal.type(pasted('FLUSHALL\ny\n'));
    await editor.readLine('> ');
    const confirmed = editor.confirm('Sure? ');
    terminal.type(answer);
    expect(await confirmed).toBe(isYes);
    expect(history.newestFirst).toEqual(['FLUSHALL']);
    terminal.type('next\r');
    expect(await editor.readLine('> ')).toBe(next);
  });
});

test('Ctrl-C ends an open quote and an endless paste, and a quote in a comment opens none', async () => {
  const { terminal, editor } = open();
  const line = editor.readLine('> ');
  terminal.type("\u001b[200~put a 'b\nc");
  await terminal.shows("> put a 'b\nquote> c");
  terminal.type(ctrl('C'));
  terminal.type("get a # it's fine\r");
  expect(await line).toBe("get a # it's fine");
});

describe('Tab', () => {
  test('says that a search is unfinished', async () => {
    const { terminal, editor } = open({
      complete: async () => ({ start: 0, candidates: [], notice: 'Wait.' }),
    });
    void editor.readLine('> ');
    terminal.type('a\t');
    await terminal.shows('> a\nWait.\n> a');
  });

  test('completes the only candidate and adds a space', async () => {
    const { terminal, editor } = open({ complete: completing('status', 'put') });
    terminal.type('st\t\r');
    expect(await editor.readLine('> ')).toBe('status ');
  });

  test('completes the common prefix, and lists the candidates when pressed again', async () => {
    const { terminal, editor } = open({ complete: completing('user:1', 'user:2') });
    void editor.readLine('> ');
    terminal.type('get u\t');
    await terminal.shows('> get user:');
    terminal.type('\t');
    await terminal.shows('> get user:\nuser:1  user:2\n> get user:');
  });

  test('quotes a candidate that contains spaces', async () => {
    const { terminal, editor } = open({ complete: completing('"two words"') });
    terminal.type('get tw\t\r');
    expect(await editor.readLine('> ')).toBe('get "two words" ');
  });

  test('does nothing without candidates', async () => {
    const { terminal, editor } = open({ complete: completing('put') });
    terminal.type('x\t\ty\r');
    expect(await editor.readLine('> ')).toBe('xy');
  });
});

describe('Ctrl-R', () => {
  const EARLIER = ['put a 1', 'get b', 'put b 2'];

  test('searches the history from the newest line back; Enter runs the match', async () => {
    const { terminal, editor } = open({}, EARLIER);
    const line = editor.readLine('> ');
    terminal.type(`${ctrl('R')}put`);
    await terminal.shows('(search) put: put b 2');
    terminal.type(ctrl('R'));
    await terminal.shows('(search) put: put a 1');
    terminal.type('x');
    await terminal.shows('(not found) putx:');
    terminal.type(BACKSPACE);
    await terminal.shows('(search) put: put b 2');
    terminal.type('\r');
    expect(await line).toBe('put b 2');
  });

  test('restores the original line on Ctrl-G, and lets the user edit a match', async () => {
    const { terminal, editor } = open({}, EARLIER);
    const line = editor.readLine('> ');
    terminal.type(`draft${ctrl('R')}get${ctrl('G')}`);
    await terminal.shows('> draft');
    terminal.type(`${ctrl('R')}get${LEFT}c\r`);
    expect(await line).toBe('get cb');
  });
});
