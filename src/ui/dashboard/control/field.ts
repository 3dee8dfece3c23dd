/** The field in the bottom line, which takes a filter, a key to look up, or an answer such as a time to live. */
import type { ActingView } from './acting.js';
import { EMPTY_LINE, edit } from './line-editor.js';

/** What a field filters. The text takes effect with every key. */
export interface Filtered {
  readonly filter: string;
  setFilter(filter: string): void;
}

export class Field {
  private target: { readonly filtered?: Filtered; readonly onAnswer?: (text: string) => void } = {};

  constructor(private readonly view: ActingView) {}

  open(filtered: Filtered): void {
    const { filter: text } = filtered;
    this.target = { filtered };
    this.view.change({ typedLine: { text, cursor: text.length } });
  }

  /** Only Enter answers. */
  ask(linePrompt: string, onAnswer: (text: string) => void): void {
    this.target = { onAnswer };
    this.view.change({ typedLine: EMPTY_LINE, linePrompt });
  }

  press(key: string): void {
    const { filtered, onAnswer } = this.target;
    const line = this.view.current().typedLine ?? EMPTY_LINE;
    if (key === 'return' || key === 'escape' || key === 'ctrl-c') {
      this.view.change({ typedLine: null, linePrompt: null });
      if (key === 'return') onAnswer?.(line.text);
      else filtered?.setFilter('');
    } else {
      const typedLine = edit(line, key);
      filtered?.setFilter(typedLine.text);
      this.view.change({ typedLine });
    }
  }
}
