/** Separates flags on the command line from those set by the environment or by default. */

/** The command line as parsed by oclif. */
export type Tokens = ReadonlyArray<{ readonly type: string; readonly flag?: string }>;

/** The flags that are on the command line. */
export function givenFlags<Flags extends object>(flags: Flags, tokens: Tokens): Partial<Flags> {
  const names = new Set(tokens.flatMap((token) => (token.type === 'flag' ? (token.flag ?? []) : [])));
  const given: Partial<Flags> = {};
  for (const name in flags) if (names.has(name)) given[name] = flags[name];
  return given;
}
