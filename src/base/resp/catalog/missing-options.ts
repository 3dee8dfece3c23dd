/** The options of Redis and Valkey that conclave lacks, so that they are not mistaken for typos. */
import { upperCase } from '../upper-case.js';

/** Where the options of a command are. A key or a value may have the name of an option, so only its place can tell. */
interface Options {
  /** The place of the first option. */
  readonly startOf: (words: readonly string[]) => number;
  /** How many values follow each option. Any other word ends the options. */
  readonly values: Readonly<Record<string, number | ((words: readonly string[], at: number) => number)>>;
  /** An entry of two words is an option with a value that conclave lacks. */
  readonly missing: readonly string[];
}

const threshold = (words: readonly string[], at: number): number =>
  /^[=~]$/.test(words[at + 1] ?? '') ? 2 : 1;
const TRIMMING = { MAXLEN: threshold, MINID: threshold, LIMIT: 1, KEEPREF: 0, DELREF: 0, ACKED: 0 };
const REFERENCES = ['KEEPREF', 'DELREF', 'ACKED'];

/** `countAt` is the place of the number of keys. */
function ofCombination(countAt: number): Options {
  const count = (words: readonly string[]): number =>
    /^[1-9]\d*$/.test(words[countAt] ?? '') ? Number(words[countAt]) : words.length;
  return {
    startOf: (words) => countAt + 1 + count(words),
    values: { WEIGHTS: count, AGGREGATE: 1, WITHSCORES: 0 },
    missing: ['AGGREGATE COUNT'],
  };
}

/** Those of Redis 8.8, which a test checks with COMMAND DOCS, and Valkey's options of HSETEX. */
export const MISSING_OPTIONS: ReadonlyMap<string, Options> = new Map(
  Object.entries<Options>({
    BITOP: { startOf: () => 1, values: {}, missing: ['DIFF', 'DIFF1', 'ANDOR', 'ONE'] },
    HSETEX: {
      startOf: () => 2,
      values: { NX: 0, XX: 0, FNX: 0, FXX: 0, KEEPTTL: 0, EX: 1, PX: 1, EXAT: 1, PXAT: 1 },
      missing: ['NX', 'XX'],
    },
    XADD: {
      startOf: () => 2,
      values: { ...TRIMMING, NOMKSTREAM: 0, IDMP: 2, IDMPAUTO: 1 },
      missing: [...REFERENCES, 'IDMP', 'IDMPAUTO'],
    },
    XREADGROUP: {
      startOf: () => 1,
      values: { GROUP: 2, COUNT: 1, BLOCK: 1, NOACK: 0, CLAIM: 1 },
      missing: ['CLAIM'],
    },
    XTRIM: { startOf: () => 2, values: TRIMMING, missing: REFERENCES },
    ZINTER: ofCombination(1),
    ZINTERSTORE: ofCombination(2),
    ZUNION: ofCombination(1),
    ZUNIONSTORE: ofCombination(2),
  }),
);

/** Those that a request has, each with its command and in upper case, as in `XTRIM KEEPREF`. */
export function missingOptions(words: readonly string[]): readonly string[] {
  const command = upperCase(words[0] ?? '');
  const options = MISSING_OPTIONS.get(command);
  if (options === undefined) return [];
  const found = new Set<string>();
  for (let at = options.startOf(words); at < words.length;) {
    const option = upperCase(words[at] ?? '');
    const values = options.values[option];
    for (const missing of options.missing)
      if (missing.split(' ').every((word, place) => word === upperCase(words[at + place] ?? '')))
        found.add(`${command} ${missing}`);
    if (values === undefined) break;
    at += 1 + (typeof values === 'number' ? values : values(words, at));
  }
  return [...found];
}
