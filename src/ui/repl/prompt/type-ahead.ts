/** The input that the editor has yet to handle. Text in a row is joined, because readline measures the line for each insertion. */
import type { Input } from '../../terminal/key-input.js';

export class TypeAhead {
  private waiting: Input[] = [];

  get next(): Input | undefined {
    return this.waiting[0];
  }

  get lastText(): string {
    const last = this.waiting.at(-1);
    return typeof last === 'string' ? last : '';
  }

  /** Empty lines do not count. */
  get lineCount(): number {
    const { waiting } = this;
    return waiting.filter(
      (input, at) =>
        typeof input !== 'string' && input.name === 'return' && typeof waiting[at - 1] === 'string',
    ).length;
  }

  /** The last one is unfinished. Null stands for a line with keys that edit it, whose text is not known yet. */
  get lines(): (string | null)[] {
    const lines: (string | null)[] = [];
    let line: string | null = '';
    for (const input of this.waiting) {
      if (typeof input === 'string') line = line === null ? null : line + input;
      else if (input.name !== 'return') line = null;
      else {
        lines.push(line);
        line = '';
      }
    }
    return [...lines, line];
  }

  add(input: Input): void {
    const isJoined = typeof input === 'string' && this.lastText !== '';
    this.waiting.push(isJoined ? this.waiting.pop() + input : input);
  }

  take(): Input | undefined {
    return this.waiting.shift();
  }

  takeAll(): readonly Input[] {
    return this.waiting.splice(0);
  }

  putBack(inputs: readonly Input[]): void {
    this.waiting = [...inputs, ...this.waiting];
  }
}
