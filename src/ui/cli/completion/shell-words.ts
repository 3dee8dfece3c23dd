/** Splits a shell's unfinished line into words. It removes quotes, but expands and runs nothing. */

export interface ShellWords {
  /** The complete words, without redirections. */
  readonly before: readonly string[];
  /** The unfinished word, which may be empty. */
  readonly current: string;
  /** The unfinished word follows `<` or `>`. */
  readonly isRedirected: boolean;
}

/** At the end of the line, a quote may still be open. */
const QUOTED = /\\(.?)|'([^']*)'?|"((?:\\.?|[^"\\])*)"?/gs;
const SUBSTITUTION = /\$\([^)]*\)?|`[^`]*`?/;
const TOKEN = new RegExp(
  `(?<redirection>[\\d&]?[<>]+&?)|(?:${QUOTED.source}|${SUBSTITUTION.source}|[^\\s<>])+`,
  'gs',
);

export function shellWords(line: string): ShellWords {
  const joined = line.replaceAll('\\\n', '');
  const before: string[] = [];
  let isRedirected = false;
  for (const { 0: token, groups, index } of joined.matchAll(TOKEN)) {
    const isWord = groups?.redirection === undefined;
    if (isWord && index + token.length === joined.length)
      return { before, current: unquoted(token), isRedirected };
    if (isWord && !isRedirected) before.push(unquoted(token));
    isRedirected = !isWord;
  }
  return { before, current: '', isRedirected };
}

export function unquoted(word: string): string {
  return word.replaceAll(
    QUOTED,
    (_, escaped?: string, single?: string, double = '') =>
      escaped ?? single ?? double.replaceAll(/\\([$`"\\])/g, '$1'),
  );
}
