/**
 * Random numbers for simulations: a small seeded generator that is the same on every machine. Each concern
 * draws from its own stream, so leaving out one fault does not change the rest of the run.
 *
 * Uses only integer arithmetic and division, since JavaScript engines may round functions such as `Math.log`
 * differently.
 */

const GOLDEN = 0x9e3779b9;
const RANGE = 4_294_967_296;

export class Random {
  private a: number;
  private b: number;
  private c: number;
  private counter = 1;

  /** `seed` is a whole number below 2^53; `stream` distinguishes generators with the same seed. */
  constructor(
    private readonly seed: number,
    stream = '',
  ) {
    this.a = seed >>> 0;
    this.b = Math.floor(seed / RANGE) >>> 0;
    this.c = hashText(stream);
    for (let round = 0; round < 16; round += 1) this.next();
  }

  /** Another generator that is given this state continues with the same numbers. */
  get state(): readonly number[] {
    return [this.a, this.b, this.c, this.counter];
  }

  set state([a = 0, b = 0, c = 0, counter = 0]: readonly number[]) {
    Object.assign(this, { a, b, c, counter });
  }

  /** An independent generator with the same seed. */
  stream(name: string): Random {
    return new Random(this.seed, name);
  }

  /** Uniform in [0, 1), 32 bits: sfc32 of Chris Doty-Humphrey's PractRand. */
  readonly next = (): number => {
    const sum = (this.a + this.b + this.counter) | 0;
    this.counter = (this.counter + 1) | 0;
    this.a = this.b ^ (this.b >>> 9);
    this.b = (this.c + (this.c << 3)) | 0;
    this.c = ((this.c << 21) | (this.c >>> 11)) + sum;
    return (sum >>> 0) / RANGE;
  };

  /** Never true for 0, always for 1. */
  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /** Uniform in [min, max). */
  between(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  /** A whole number in [min, max], both included. */
  integer(min: number, max: number): number {
    return min + Math.floor(this.next() * (max - min + 1));
  }

  /** One of `items`, which must not be empty. */
  pick<Item>(items: readonly Item[]): Item {
    const item = items[Math.floor(this.next() * items.length)];
    if (item === undefined) throw new Error('Cannot pick from an empty list.');
    return item;
  }

  /** `count` different items in random order; all of them if there are fewer. */
  sample<Item>(items: readonly Item[], count: number): readonly Item[] {
    const rest = [...items];
    const chosen: Item[] = [];
    while (chosen.length < count && rest.length > 0) {
      chosen.push(...rest.splice(Math.floor(this.next() * rest.length), 1));
    }
    return chosen;
  }
}

function hashText(text: string): number {
  let hash = GOLDEN;
  for (let place = 0; place < text.length; place += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(place), 0x01000193);
  }
  return hash >>> 0;
}
