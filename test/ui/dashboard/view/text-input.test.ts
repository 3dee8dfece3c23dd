/** The dashboard has the prompt of the REPL, and never takes text for keys. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import type { CommandLine } from '../../../../src/ui/dashboard/command-line.js';
import { ActionQueue } from '../../../../src/ui/dashboard/control/action-queue.js';
import { Console } from '../../../../src/ui/dashboard/control/console.js';
import { withTextJoined } from '../../../../src/ui/dashboard/control/key-names.js';
import { History } from '../../../../src/ui/repl/prompt/history.js';
import { LineEditor } from '../../../../src/ui/repl/prompt/line-editor.js';
import { runLines } from '../../../../src/ui/repl/prompt/loop.js';
import { Capture } from '../../../../src/ui/repl/session/capture.js';
import { quotingOf } from '../../../../src/ui/repl/session/parse-line.js';
import { KeyDecoder } from '../../../../src/ui/terminal/key-decoder.js';
import { pasteKey } from '../../../../src/ui/terminal/key-input.js';
import { TEST_SEED } from '../../../seed.js';
import { verbs } from '../../repl/table.js';
import { TerminalInProcess } from '../../terminal/terminal-in-process.js';
import { Desk } from '../hand-fed-source.js';
import { open, pasted, piecesOf } from './pastes.js';
import { Shown } from './shown.js';

const MOVES = ['[A', '[B', '[C', '[D', '[H', '[3~', '[1;5D', 'b', 'f', 'd'].map((end) => `\u001b${end}`);
const KEYS = [...'ab 城:\r\u007f\u0001\u0005\u000b\u0012\u0015\u0017\u0019', ...MOVES, pasted('x\ty\r\nz')];

function slowCommands(
  ran: string[],
  random: Random,
): Required<Omit<CommandLine, 'hasTransaction' | 'historyFile'>> {
  return {
    names: [],
    example: '',
    run: async (line) => {
      ran.push(line);
      while (random.chance(0.7)) await nextTurn();
      return { leaves: line === 'quit' };
    },
    complete: async () => ({ start: 0, candidates: [] }),
    hint: () => null,
    quoting: (line) => quotingOf(line, verbs),
    close: () => undefined,
  };
}

it('both prompts run the same lines for random keys and pastes, once each and in order', async () => {
  // A busy machine must not make a piece that ends in Esc look like that key.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const random = new Random(TEST_SEED, 'prompts');
  const numbered = Array.from({ length: 60 }, (_, at) => `put ${at} "one\ntwo"`);
  const noise = (): string => Array.from({ length: 15 }, () => random.pick(KEYS)).join('');
  // The noise comes first, since it would recall the quotes and break them.
  const keys = `${numbered.map(noise).join('')}\r${numbered.map((line) => pasted(`${line}\n`)).join('')}quit\r`;
  const send = async (write: (piece: string) => void): Promise<void> => {
    for (const piece of piecesOf(keys, random)) {
      write(piece);
      if (!piece.endsWith('\u001b')) await nextTurn();
    }
  };
  const [inRepl, inPanel]: [string[], string[]] = [[], []];
  const terminal = new TerminalInProcess();
  const session = slowCommands(inRepl, random);
  const { input, output } = terminal;
  const editor = new LineEditor({ ...session, input, output, history: new History(), dim: String });
  onTestFinished(() => editor.close());
  await Promise.all([
    runLines(session, editor, new Capture(), () => editor.readLine('> ')),
    send((piece) => terminal.type(piece)),
  ]);
  await new Promise<void>((leave) => {
    const panel = new Console(slowCommands(inPanel, random), new ActionQueue(() => {}), { leave });
    panel.open();
    const decoder = new KeyDecoder((names) => {
      for (const name of withTextJoined(names, () => true)) panel.press(name);
    });
    void send(decoder.read);
  });
  expect(inPanel).toEqual(inRepl);
  expect(inPanel.filter((line) => line.startsWith('put'))).toEqual(numbered);
});

it.for([pasted('put name Kim\nget name\n'), 'put name Kim\rget name\r'])(
  'the paste %j waits for Enter',
  async (text) => {
    const { desk, run, shown } = await open();
    await shown.type(text);
    expect(shown.text).toContain(': put name Kim Enter runs this and 1 more line');
    expect([desk.actions.asked, run.mock.calls]).toEqual([[], []]);
    await shown.type('\r');
    await expect.poll(() => run.mock.calls.map(([line]) => line)).toEqual(['put name Kim', 'get name']);
  },
);

it('a line that arrives at once in an open dashboard says that it waits, even if a line feed ends it', async () => {
  const { run, shown } = await open();
  for (const keys of ['2', '1', 'put name Kim\n']) await shown.type(keys);
  expect(shown.text).toContain(': put name Kim Enter runs this, Ctrl-C cancels');
  expect(run).not.toHaveBeenCalled();
});

it.for(['K', ':', 'put name Kim', pasted('del name'), '\u0004'])(
  'a read-only dashboard says so, and explains why %j does nothing',
  async (keys) => {
    const desk = new Desk({ canAct: false });
    const shown = await Shown.open(desk, { columns: 80 });
    expect(shown.lines.at(-1)).toMatch(/^ READ-ONLY +\? help/);
    await shown.type(keys);
    expect(shown.lines.at(-1)).toMatch(/^Read-only: .* --readonly\.$/);
  },
);

it('a narrow panel wraps answers between words, and paging skips none of them', async () => {
  const desk = new Desk();
  const shown = await Shown.open(desk, { columns: 40 });
  const words = [...'ABCDEFGHIJ'].map((letter) => letter.repeat(10));
  for (const word of words) await desk.controller.commands!.enter(`${'x'.repeat(35)} ${word.toLowerCase()}`);
  await nextTurn();
  for (const key of ['\u001b[5~', '\u001b[6~']) {
    let seen = shown.text;
    for (const _ of words) {
      await shown.type(key);
      seen += shown.text;
    }
    expect(words.filter((word) => !seen.includes(word))).toEqual([]);
  }
});

it.for([
  ['a line', [...'get greeting', 'left']],
  ['an open quote', [pasteKey('put b "one\ntwo')]],
] as const)('a paste that opens the prompt replaces %s that Esc has hidden', async ([, keys]) => {
  const ran: string[] = [];
  const panel = new Console(slowCommands(ran, new Random(TEST_SEED, 'hidden')), new ActionQueue(() => {}), {
    leave: () => undefined,
  });
  onTestFinished(() => panel.close());
  panel.open();
  for (const key of [...keys, 'escape']) panel.press(key);
  panel.open(pasteKey('put a'));
  for (const key of [pasteKey(' 1'), 'return']) panel.press(key);
  await expect.poll(() => ran).toEqual(['put a 1']);
});

it('a paste that opens the prompt replaces only the unfinished line of what was typed ahead', async () => {
  const ran: string[] = [];
  const panel = new Console(slowCommands(ran, new Random(TEST_SEED, 'ahead')), new ActionQueue(() => {}), {
    leave: () => undefined,
  });
  onTestFinished(() => panel.close());
  panel.open();
  for (const key of [pasteKey('get a\nget b\nget c'), 'escape']) panel.press(key);
  panel.open(pasteKey('put a 1'));
  panel.press('return');
  await expect.poll(() => ran).toEqual(['get a', 'get b', 'put a 1']);
});

it('a view that is chosen while a command runs says so, until the command has ended', async () => {
  const desk = new Desk();
  let end = (_: { leaves: boolean }): void => {};
  vi.spyOn(desk.commandLine, 'run').mockReturnValueOnce(
    new Promise((resolve) => {
      end = resolve;
    }),
  );
  const shown = await Shown.open(desk);
  for (const keys of [':', 'blpop a 0', '\r', '4', '\r']) await shown.type(keys);
  await expect.poll(() => shown.text).toMatch(/\[4 timeline\][\s\S]*a command is running/);
  end({ leaves: false });
  await expect.poll(() => shown.text).not.toContain('a command is running');
});
