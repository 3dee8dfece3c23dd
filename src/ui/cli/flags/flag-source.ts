/** Finds where the value of a flag was set, for error messages. */

export interface SourceFlag {
  readonly name: string;
  readonly aliases?: readonly string[] | undefined;
  readonly char?: string | undefined;
  /** The environment variable that sets the flag. */
  readonly env?: string | undefined;
}

/** `--timeout`, `-c`, or `CONCLAVE_TIMEOUT` if the flag is not on the command line. */
export function flagSource({ aliases = [], char, env, name }: SourceFlag, argv: readonly string[]): string {
  const end = argv.indexOf('--');
  const words = end < 0 ? argv : argv.slice(0, end);
  const long = [name, ...aliases].find((one) => words.some((word) => word.split('=', 1)[0] === `--${one}`));
  if (long !== undefined) return `--${long}`;
  // Short flags can be combined, as in -rf.
  const isShort = char !== undefined && words.some((word) => /^-[^-]/.test(word) && word.includes(char));
  return isShort ? `-${char}` : (env ?? `--${name}`);
}
