/** Finds the IDs in keys that do not look like IDs, such as names of users, by comparing the keys with each other. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { ID, type KeyShape, shapeOf } from '../../../contracts/recording/key-shape.js';
import type { SentRequest } from '../../../contracts/recording/recording.js';

export type Shaper = (key: BinaryString) => KeyShape;

/** For each key with a gap in place of one part, the parts that stood there. */
type Variants = ReadonlyMap<string, ReadonlySet<string>>;

interface KeyUse {
  /** Of the command. */
  readonly name: string;
  readonly parts: readonly string[];
}

/** If one command has so many keys that differ in one part, that part is data. */
const VARIANTS_MIN = 20;
/** Dashes and underscores may belong to an ID. */
const SEPARATOR = /([:/|{}#=,; ])/;
const GAP = '\u0101';

export class KeyShaper {
  private readonly variants: Variants;
  /** By gap: the parts that are no IDs, although others there are. */
  private readonly fixed = new Map<string, ReadonlySet<string>>();
  /** The parts of keys in which several have changed at once, with `ID` in place of those. */
  private readonly patterns: (readonly string[])[] = [];
  /** The keys of runs that no fault disturbed, as far as they were the same. */
  private readonly stable = new Set<BinaryString>();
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
      const parts = partsOf(key);
      const pattern = this.stable.has(key) ? undefined : this.patterns.find((one) => fits(parts, one));
      const isId = (part: string, at: number): boolean =>
        pattern?.[at] === ID || this.fixed.get(gapAt(parts, at))?.has(part) === false;
      shape = parts
        .map((part, at) => (isId(part, at) ? ID : part))
        .join('')
        .split(ID);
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
    this.shapes.clear();
    this.learnPatterns(later);
    this.shapes.clear();
  }

  /** Pairs the keys that only one of the runs has, in the order in which the same command first had them. */
  private learnPatterns(later: readonly SentRequest[]): void {
    const [before, after] = [this.usesIn(this.requests), this.usesIn(later)];
    const laterKeys = keysIn(later);
    for (const key of keysIn(this.requests)) if (laterKeys.has(key)) this.stable.add(key);
    const fresh = [...after].flatMap(([use, one]) => (before.has(use) ? [] : one));
    for (const [use, { name, parts }] of before) {
      if (after.has(use)) continue;
      const at = fresh.findIndex((other) => other.name === name && areComparable(parts, other.parts));
      const [other] = at === -1 ? [] : fresh.splice(at, 1);
      if (other !== undefined)
        this.patterns.push(parts.map((part, place) => (part === other.parts[place] ? part : ID)));
    }
  }

  /** One for each command and shape of a key. */
  private usesIn(requests: readonly SentRequest[]): ReadonlyMap<string, KeyUse> {
    const uses = new Map<string, KeyUse>();
    for (const { keys, name } of requests.flatMap(({ commands }) => commands))
      for (const key of keys) uses.set(`${name} ${this.shape(key).join(ID)}`, { name, parts: partsOf(key) });
    return uses;
  }
}

function keysIn(requests: readonly SentRequest[]): ReadonlySet<BinaryString> {
  return new Set(requests.flatMap(({ commands }) => commands.flatMap(({ keys }) => keys)));
}

/** Every second one is a separator. */
function partsOf(key: BinaryString): readonly string[] {
  return shapeOf(key).join(ID).split(SEPARATOR);
}

/** They have the same separators, and some other part in common. */
function areComparable(one: readonly string[], other: readonly string[]): boolean {
  const isSame = (part: string, at: number): boolean => part === other[at];
  return (
    one.length === other.length &&
    one.every((part, at) => at % 2 === 0 || isSame(part, at)) &&
    one.some((part, at) => at % 2 === 0 && part !== '' && part !== ID && isSame(part, at))
  );
}

function fits(parts: readonly string[], pattern: readonly string[]): boolean {
  return parts.length === pattern.length && pattern.every((part, at) => part === ID || part === parts[at]);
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
