/** The prompt of the REPL as the bottom line of `play`. It closes once its lines have run. */

import { History } from '../../repl/prompt/history.js';
import { PanelEditor, type PromptState } from '../../repl/prompt/panel-editor.js';
import { inputOf, pastedBy } from '../../terminal/key-input.js';

const CANCEL = inputOf('ctrl-c');

export class PlayPrompt {
  private readonly editor = new PanelEditor(
    {
      history: new History(),
      complete: async () => ({ start: 0, candidates: [] }),
      hint: () => null,
      quoting: () => 'closed',
      dim: (text) => text,
    },
    // The screen is drawn after every key, and has a transcript of its own.
    { columns: () => 0, print: () => undefined, list: () => undefined, redraw: () => undefined },
  );
  private entered = this.editor.readLine('');
  private task: { readonly asks: string; readonly run: (line: string) => unknown } | null = null;

  /** Null while it is closed. */
  get state(): PromptState | null {
    return this.task && this.editor.state;
  }

  /** The cursor stands between `before` and `after`. */
  open(asks: string, run: (line: string) => unknown, before = '', after = ''): void {
    this.task = { asks, run };
    this.editor.setPrompt(asks);
    for (const input of [CANCEL, after, inputOf('home'), before]) this.editor.press(input);
  }

  /** A line that fails stays, so that it can be corrected, and the rest of its paste is dropped. */
  async press(key: string): Promise<void> {
    const { editor, task } = this;
    if (task === null) return;
    const pasted = pastedBy(key);
    if (key === 'escape' && !editor.isSearching) this.task = null;
    else if (pasted !== null) editor.paste(pasted, true);
    else if (key !== 'tab') editor.press(inputOf(key));
    while (editor.state.isRunning) {
      const line = await this.entered;
      try {
        if (line !== null) await task.run(line.trim());
        this.task = null;
      } catch (error) {
        this.open(task.asks, task.run, line ?? '');
        throw error;
      } finally {
        this.entered = editor.readLine(task.asks);
      }
    }
  }
}
