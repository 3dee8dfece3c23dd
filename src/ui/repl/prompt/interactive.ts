/** The prompt on a terminal: reads and runs lines until the user leaves. */

import { once } from 'node:events';
import { clearScreenDown, createInterface, cursorTo } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Paint } from '../../../base/text/paint.js';
import { processContext } from '../../cli/command-context.js';
import { isYes } from '../../terminal/confirm.js';
import type { Sink, UserTerminal } from '../session/run.js';
import type { ReplSession } from '../session/session.js';
import { CONTINUATION_PROMPT, ContinuedLine } from './continued-line.js';
import type { History } from './history.js';
import { LineEditor } from './line-editor.js';
import { runLines } from './loop.js';
import { formatPrompt } from './prompt.js';
import { softWrap } from './soft-wrap.js';

/** How long to wait for the leader before showing the prompt. Later changes update the prompt in place. */
const REFRESH_MS_MAX = 100;
const WELCOME = 'Type help for a list of commands, Ctrl-D to leave.';

const SCREEN: Sink = {
  write: processContext.write,
  writeMessage: (text) => processContext.writeMessage(softWrap(text, process.stderr.columns)),
  clear: () => {
    cursorTo(process.stdout, 0, 0);
    clearScreenDown(process.stdout);
  },
};

export async function runInteractive(
  session: ReplSession,
  history: History,
  paint: Paint,
  isMissing = false,
): Promise<void> {
  const promptText = (): string => formatPrompt(session.prompt(), paint);
  const isColoured = paint('dim', '') !== '';
  const editor = new LineEditor({
    input: process.stdin,
    output: process.stdout,
    history,
    complete: (line, cursor) => session.complete(line, cursor),
    // Without colours, a hint would look like typed text.
    hint: (line, cursor) => (isColoured ? session.hint(line, cursor) : null),
    quoting: (line) => session.quoting(line),
    dim: (text) => paint('dim', text),
  });
  const updatePrompt = (): void => editor.setPrompt(promptText());
  try {
    process.stdout.write(`${paint('dim', WELCOME)}\n`);
    session.watchPrompt(updatePrompt);
    let accepted = isMissing ? await offerToStart(session, editor) : null;
    await runLines(session, editor, SCREEN, async () => {
      await Promise.race([session.refresh().then(updatePrompt), sleep(REFRESH_MS_MAX)]);
      const line = accepted ?? (await editor.readLine(promptText()));
      accepted = null;
      return line;
    });
  } finally {
    editor.close();
  }
}

/** Returns the line that starts the cluster, or null if the user declines. */
async function offerToStart({ settings }: ReplSession, terminal: UserTerminal): Promise<string | null> {
  if (await terminal.confirm(`The cluster "${settings.cluster}" does not exist. Start it now? (y/N) `))
    return 'up';
  process.stdout.write('To start it later, type: up\n');
  return null;
}

/** For terminals that can only print (TERM=dumb): the only editing is what the terminal itself offers. */
export async function runPlain(
  session: ReplSession,
  history: History,
  paint: Paint,
  isMissing = false,
): Promise<void> {
  const showPrompt = async (): Promise<void> => {
    await session.refresh();
    process.stdout.write(formatPrompt(session.prompt(), paint));
  };
  let interrupt: AbortController | null = null;
  const continued = new ContinuedLine((line) => session.quoting(line));
  const lines = createInterface({ input: process.stdin, terminal: false })[Symbol.asyncIterator]();
  let next = lines.next();
  /** Null at the end of the input, or after an interruption, which leaves the next line to the next call. */
  const readLine = async (signal?: AbortSignal): Promise<string | null> => {
    const result = await (signal === undefined
      ? next
      : Promise.race([next, once(signal, 'abort').then(() => null)]));
    if (result === null || result.done) return null;
    next = lines.next();
    return result.value;
  };
  const terminal: UserTerminal = {
    pageSize: () => null,
    confirm: async (prompt) => {
      process.stdout.write(prompt);
      return isYes((await readLine(interrupt?.signal)) ?? '');
    },
    lend: (work) => {
      process.stdin.pause();
      return work().finally(() => process.stdin.resume());
    },
  };
  const onInterrupt = (): void => {
    continued.clear();
    if (interrupt !== null) interrupt.abort();
    else process.stdout.write(`\n${formatPrompt(session.prompt(), paint)}`);
  };
  process.on('SIGINT', onInterrupt);
  try {
    const accepted = isMissing ? await offerToStart(session, terminal) : null;
    if (accepted === null) await showPrompt();
    for (let part = accepted ?? (await readLine()); part !== null; part = await readLine()) {
      const line = continued.add(part);
      if (line === null) {
        process.stdout.write(CONTINUATION_PROMPT);
        continue;
      }
      history.add(line);
      interrupt = new AbortController();
      const { leaves } = await session.run(line, {
        sink: processContext,
        signal: interrupt.signal,
        terminal,
      });
      interrupt = null;
      if (leaves) return;
      await showPrompt();
    }
    process.stdout.write('\n');
  } finally {
    // Leaving the loop does not stop the reading, which would keep the process alive.
    process.stdin.pause();
    process.removeListener('SIGINT', onInterrupt);
  }
}
