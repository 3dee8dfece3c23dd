/** Finds where the value of a flag was set, for error messages. */

export interface SourceFlag {
  readonly name: string;
  readonly char?: string | undefined;
  /** The environment variable that sets the flag. */
  readonly env?: string | undefined;
}

/** `--timeout`, `-c`, or `CONCLAVE_TIMEOUT` if the flag is not on the command line. */
export function flagSource({ name, char, env }: SourceFlag, argv: readonly string[]): string {
  const end = argv.indexOf('--');
  const words = end < 0 ? argv : argv.slice(0, end);
  const long = `--${name}`;
  if (words.some((word) => word === long || word.startsWith(`${long}=`))) return long;
  // Short flags can be combined, as in -rf.
  const isLetter = (word: string): boolean =>
    char !== undefined && /^-[^-]/.test(word) && word.includes(char);
  if (words.some(isLetter)) return `-${char}`;
  return env ?? long;
}
