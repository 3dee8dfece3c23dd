/** Collects the lines of a command while a quote is open. */
import type { Quoting } from '../session/parse-line.js';

export const CONTINUATION_PROMPT = 'quote> ';

export class ContinuedLine {
  private lines: string[] = [];
  private state: Quoting = 'closed';

  constructor(private readonly quoting: (line: string) => Quoting) {}

  get isOpen(): boolean {
    return this.lines.length > 0;
  }

  get hint(): string {
    return `${this.state === 'broken' ? 'Enter' : this.state} ends the value, Ctrl-C cancels`;
  }

  /**
   * Returns the command once it is complete. If a quote of several lines ends in the middle of a word, the rest of the paste
   * (`hasMore`) joins the faulty command, so that no part of a value runs as a command.
   */
  add(line: string, hasMore = false): string | null {
    const { isOpen } = this;
    // The open quote stands for the earlier lines, so each line is parsed once.
    if (this.state !== 'broken') this.state = this.quoting(isOpen ? `${this.state}\n${line}` : line);
    this.lines.push(line);
    if (this.state === 'broken' ? isOpen && hasMore : this.state !== 'closed') return null;
    const command = this.lines.join('\n');
    this.clear();
    return command;
  }

  clear(): void {
    this.lines = [];
    this.state = 'closed';
  }
}
