/** The loop of the prompt: reads and runs lines until the user leaves. */
import type { Sink, UserTerminal } from '../session/run.js';
import type { Editor } from './editor.js';

export interface RunsLines {
  /** Never rejects: errors are written as messages. `leaves`: the line was a command to quit. `ok`: it has succeeded. */
  run(
    line: string,
    options: { readonly sink: Sink; readonly signal: AbortSignal; readonly terminal: UserTerminal },
  ): Promise<{ readonly leaves: boolean; readonly ok?: boolean }>;
}

/** As in vi. The editor has dropped the colon. */
export const QUIT = /^q!?$/i;

/** `nextLine` reads from the editor with the prompt of its screen. */
export async function runLines(
  session: RunsLines,
  editor: Editor,
  sink: Sink,
  nextLine: () => Promise<string | null>,
): Promise<void> {
  for (;;) {
    const line = await nextLine();
    if (line === null || QUIT.test(line.trim())) return;
    const interrupt = new AbortController();
    editor.onInterrupt = () => interrupt.abort();
    const { leaves } = await session.run(line, { sink, signal: interrupt.signal, terminal: editor });
    if (leaves) return;
  }
}
