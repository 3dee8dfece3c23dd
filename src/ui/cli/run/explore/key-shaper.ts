/** Finds the IDs in keys that do not look like IDs, such as names of users, by comparing the keys with each other. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { ID, type KeyShape, shapeOf } from '../../../../contracts/recording/key-shape.js';
import type { SentRequest } from '../../../../contracts/recording/recording.js';

export type Shaper = (key: BinaryString) => KeyShape;

/** For each key with a gap in place of one part, the parts that stood there. */
type Variants = ReadonlyMap<string, ReadonlySet<string>>;

/** If one command has so many keys that differ in one part, that part is data. */
const VARIANTS_MIN = 20;
/** Dashes and underscores may belong to an ID. */
const SEPARATOR = /([:/|{}#=,; ])/;
const GAP = '\u0101';

export class KeyShaper {
  private readonly variants: Variants;
  /** By gap: the parts that are no IDs, although others there are. */
  private readonly fixed = new Map<string, ReadonlySet<string>>();
  private readonly shapes = new Map<BinaryString, KeyShape>();

  /** `requests`: those of a run without faults. */
  constructor(requests: readonly SentRequest[]) {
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
      const isId = (part: string, at: number): boolean =>
        this.fixed.get(gapAt(parts, at))?.has(part) === false;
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
