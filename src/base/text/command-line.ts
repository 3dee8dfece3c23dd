/** Edits the flags of another program, in all the spellings that the usual parsers accept. */

/** How many of the words after a flag can be its values. A switch takes only `true`, `false` or a number. */
type Arity = 'switch' | 'value' | 'list';

/** Equal for `--maxWorkers=2`, `--max-workers` and `--no-max-workers`. Empty for a word that is no flag. */
function nameOf(word: string): string {
  const name = /^--?(?:no-)?([^=]+)/.exec(word)?.[1] ?? '';
  return name.length === 1 ? name : name.replaceAll('-', '').toLowerCase();
}

const isNamed = (word: string, names: string): boolean => new RegExp(`^(${names})$`).test(nameOf(word));

/** Turns `-uw2` into `-u` and `-w=2`. */
function ungrouped(word: string): string[] {
  const [, letters, value] = /^-([a-z]+)(?:(?:=|(?=\d))(.*))?$/i.exec(word) ?? [];
  if (!letters) return [word];
  return [...letters].map((letter, at) =>
    value !== undefined && at === letters.length - 1 ? `-${letter}=${value}` : `-${letter}`,
  );
}

/** Patterns for names match the whole name, in lower case and without dashes. A single letter keeps its case. */
export class CommandLine {
  #own: string[];
  readonly #rest: string[];

  /** The words from `end` on belong to another program. */
  constructor(words: readonly string[], end = words.indexOf('--')) {
    this.#own = end < 0 ? [...words] : words.slice(0, end);
    this.#rest = words.slice(this.#own.length);
  }

  get words(): string[] {
    return [...this.#own, ...this.#rest];
  }

  add(...flags: string[]): void {
    this.#own.push(...flags);
  }

  /** The value that the flag was given last, if it is there. */
  get(names: string): string | undefined {
    const at = this.#own.map((word) => isNamed(word, names)).lastIndexOf(true);
    return at < 0 ? undefined : (/=(.*)/.exec(this.#own[at] ?? '')?.[1] ?? this.#own[at + 1] ?? '');
  }

  /** A `filler` takes the place of each flag, so that a list before it does not swallow the arguments after it. */
  remove(names: string, arity: Arity, ...filler: string[]): void {
    const matches = (word: string): boolean => isNamed(word, names);
    const value = arity === 'switch' ? /^(true|false|\d+%?)$/ : /^(?!-)/;
    let valuesLeft = 0;
    this.#own = this.#own
      .flatMap((word) => (ungrouped(word).some(matches) ? ungrouped(word) : word))
      .flatMap((word) => {
        if (valuesLeft-- > 0 && value.test(word)) return [];
        valuesLeft = 0;
        if (!matches(word)) return word;
        if (arity === 'list') valuesLeft = Number.POSITIVE_INFINITY;
        else if (!/=|^--no-/.test(word)) valuesLeft = 1;
        return filler;
      });
  }
}
