/** Finds the IDs in keys by comparing two runs, so that the shape of a key does not depend on how a random ID happens to look. */
import type { BinaryString } from '../../base/resp/reply.js';
import { ID, type KeyShape, shapeOf } from '../../contracts/recording/key-shape.js';
import type { SentRequest } from '../../contracts/recording/recording.js';

export type Shaper = (key: BinaryString) => KeyShape;

/** For each key with a gap in place of one part, the parts that stood there. */
type Variants = ReadonlyMap<string, ReadonlySet<string>>;

/** If one command has so many keys that differ in one part, that part is data. */
const VARIANTS_MIN = 20;
/** Dashes and underscores may belong to an ID. */
const SEPARATOR = /([:/|{}#=,; ])/;
const GAP = '\u0101';
/** A word before a number, as in `user17`, is a token of its own. */
const TOKEN = /[a-z]{3,}(?=\d+(?![a-z\d]))|[a-z\d]+/gi;
/** A piece of an ID that is short or has a digit may be in both runs by chance. */
const PIECE = `(?:${ID}|(?<![a-z\\d])(?:[a-z]{1,2}|[a-z]*\\d[a-z\\d]*)(?![a-z\\d]))`;
/** Base64 has punctuation anywhere. Only a sign that touches a word is a separator. */
const PIECES = new RegExp(
  `(?:(?<![a-z\\d])[-_+/])*${PIECE}(?:[-_+/]*${PIECE})*(?:[-_+/=](?![a-z\\d]))*`,
  'gi',
);

export class KeyShaper {
  private readonly variants: Variants;
  /** By gap: the parts that are no IDs, although others there are. */
  private readonly fixed = new Map<string, ReadonlySet<string>>();
  /** The tokens that the keys of both runs have. */
  private vocabulary: ReadonlySet<string> = new Set();
  /** What is left of the keys that have changed between the runs, with `ID` in place of the other tokens. */
  private patterns: ReadonlySet<string> = new Set();
  /** The keys of runs that no fault disturbed, as far as they were the same. */
  private stable: ReadonlySet<BinaryString> = new Set();
  private readonly shapes = new Map<BinaryString, KeyShape>();

  /** `requests`: those of a run without faults. */
  constructor(private readonly requests: readonly SentRequest[]) {
    this.variants = variantsIn(keysIn(requests));
    const byName = new Map<string, Set<BinaryString>>();
    for (const { keys, name } of requests.flatMap(({ commands }) => commands))
      for (const key of keys.slice(0, 1)) byName.set(name, (byName.get(name) ?? new Set()).add(key));
    for (const keys of byName.values())
      for (const [gap, parts] of variantsIn(keys))
        if (parts.size >= VARIANTS_MIN) this.fixed.set(gap, new Set());
  }

  readonly shape: Shaper = (key) => {
    let shape = this.shapes.get(key);
    if (shape === undefined) {
      const pattern = this.stable.has(key) ? null : this.patternOf(key);
      shape = (pattern !== null && this.patterns.has(pattern) ? pattern : this.withoutVariants(key)).split(
        ID,
      );
      this.shapes.set(key, shape);
    }
    return shape;
  };

  /** A part that has given way to another one in a later run, which no fault disturbed, is an ID. */
  learn(later: readonly SentRequest[]): void {
    for (const [gap, after] of variantsIn(keysIn(later))) {
      const before = [...(this.variants.get(gap) ?? [])];
      const kept = before.filter((part) => after.has(part));
      const hasOther = [...after].some((part) => part.includes(ID) || !kept.includes(part));
      if (kept.length < before.length && hasOther && !this.fixed.has(gap)) this.fixed.set(gap, new Set(kept));
    }
    this.learnPatterns(keysIn(this.requests), keysIn(later));
    this.shapes.clear();
  }

  private learnPatterns(before: ReadonlySet<BinaryString>, after: ReadonlySet<BinaryString>): void {
    const shared = (textsOf: (key: BinaryString) => readonly string[]): ReadonlySet<string> => {
      const earlier = new Set([...before].flatMap(textsOf));
      return new Set([...after].flatMap(textsOf).filter((text) => earlier.has(text)));
    };
    this.stable = shared((key) => [key]);
    this.vocabulary = shared((key) => key.match(TOKEN) ?? []);
    this.patterns = shared((key) => (this.stable.has(key) ? [] : [this.patternOf(key)]));
  }

  private patternOf(key: BinaryString): string {
    return key
      .replaceAll(TOKEN, (token) => (this.vocabulary.has(token) && /\D/.test(token) ? token : ID))
      .replaceAll(PIECES, (pieces) => (pieces.includes(ID) ? ID : pieces));
  }

  private withoutVariants(key: BinaryString): string {
    const parts = partsOf(key);
    return parts
      .map((part, at) => (this.fixed.get(gapAt(parts, at))?.has(part) === false ? ID : part))
      .join('');
  }
}

function keysIn(requests: readonly SentRequest[]): ReadonlySet<BinaryString> {
  return new Set(requests.flatMap(({ commands }) => commands.flatMap(({ keys }) => keys)));
}

/** Every second one is a separator. */
function partsOf(key: BinaryString): readonly string[] {
  return shapeOf(key).join(ID).split(SEPARATOR);
}

function gapAt(parts: readonly string[], at: number): string {
  return parts.with(at, GAP).join('');
}

function variantsIn(keys: Iterable<BinaryString>): Variants {
  const variants = new Map<string, Set<string>>();
  for (const key of keys) {
    const parts = partsOf(key);
    for (let at = 0; at < parts.length; at += 2) {
      const gap = gapAt(parts, at);
      variants.set(gap, (variants.get(gap) ?? new Set<string>()).add(parts[at] ?? ''));
    }
  }
  return variants;
}
