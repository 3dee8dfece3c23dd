/**
 * Shortens a long command line for oclif, whose time grows with the square of the number of arguments. Each run of words that
 * can be neither a flag nor its value is parsed as one placeholder.
 */

/** Only a list, such as the keys of `del`, reaches beyond this many words. */
const KEPT_WORDS = 1000;

export class FoldedArguments {
  readonly argv: string[] = [];
  private readonly runs = new Map<unknown, string[]>();

  constructor(words: readonly string[]) {
    const flagsEnd = words.includes('--') ? words.indexOf('--') : words.length;
    const isFlag = (at: number): boolean => at <= flagsEnd && /^-(?!\d+$)/.test(words[at] ?? '');
    for (const [at, word] of words.entries()) {
      const run = this.runs.get(this.argv.at(-1));
      if (at < KEPT_WORDS || isFlag(at) || isFlag(at - 1)) this.argv.push(word);
      else if (run !== undefined) run.push(word);
      else {
        // No decoded argument has a lone surrogate.
        this.argv.push(`\ud800${at}`);
        this.runs.set(this.argv.at(-1), [word]);
      }
    }
  }

  /** Puts the words back into the lists of parsed arguments or flags. */
  unfold(parsed: Record<string, unknown>): void {
    if (this.runs.size === 0) return;
    for (const [name, value] of Object.entries(parsed)) {
      if (Array.isArray(value)) parsed[name] = value.flatMap((item) => this.runs.get(item) ?? [item]);
    }
  }
}
