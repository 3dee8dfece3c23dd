/**
 * Trigonometry with the same bits on every machine. The language leaves the last digits of `Math.sin` and its relatives open, but a
 * distance decides what a search stores. So these Taylor series use only the four basic operations and the square root, which IEEE 754
 * defines exactly. Logs are replayed with them: a change of any result needs a new cluster version.
 *
 * They compute with about 70 bits, and round once. So they nearly always agree with the C library that Redis uses.
 */

/** A number with twice the precision: `high` is the nearest double, and `low` is the rest. */
interface Wide {
  readonly high: number;
  readonly low: number;
}

/** Multiplying by 2^27 + 1 splits a double into halves whose products are exact. */
const SPLITTER = 134_217_729;
const HALF_PI: Wide = { high: Math.PI / 2, low: 6.123233995736766e-17 };
/** Terms below this share of the sum need only the precision of a double. */
const SMALL_SHARE = 1e-5;
const NEGLIGIBLE_SHARE = 1e-21;
const TERMS_MAX = 40;

const SINE_RATIOS = ratios((power) => quotient(-1, power * (power + 1)));
const COSINE_RATIOS = ratios((power) => quotient(-1, power * (power - 1)));
const ARCSINE_RATIOS = ratios((power) => quotient((power - 1) * (power - 1), power * (power + 1)));

/** The angle is between -π and π. */
export function sine(angle: number): number {
  return series({ high: angle, low: 0 }, exactProduct(angle, angle), SINE_RATIOS).high;
}

/** The angle is between -π and π. */
export function cosine(angle: number): number {
  return series({ high: 1, low: 0 }, exactProduct(angle, angle), COSINE_RATIOS).high;
}

/** The value is not negative. One that rounding has pushed above 1 counts as 1. */
export function arcsine(value: number): number {
  if (value >= 1) return HALF_PI.high;
  if (value <= 0.5) return series({ high: value, low: 0 }, exactProduct(value, value), ARCSINE_RATIOS).high;
  // The series converges slowly near 1, so this uses asin x = π/2 - 2 asin √((1 - x) / 2).
  const square = (1 - value) / 2;
  const root = Math.sqrt(square);
  const first = { high: -2 * root, low: -remainder(square, root, root) / root };
  return sum(HALF_PI, series(first, { high: square, low: 0 }, ARCSINE_RATIOS)).high;
}

/** Each term is the one before it, times `square` and the next ratio. */
function series(first: Wide, square: Wide, termRatios: readonly Wide[]): Wide {
  let total = first;
  let term = first;
  let at = 0;
  for (; Math.abs(term.high * square.high) > SMALL_SHARE * Math.abs(total.high); at += 1) {
    term = product(product(term, square), termRatios[at] as Wide);
    total = sum(total, term);
  }
  let rest = total.low;
  for (let small = term.high; Math.abs(small) > NEGLIGIBLE_SHARE * Math.abs(total.high); at += 1) {
    small *= square.high * (termRatios[at] as Wide).high;
    rest += small;
  }
  return normalized(total.high, rest);
}

function ratios(ratioAt: (evenPower: number) => Wide): readonly Wide[] {
  return Array.from({ length: TERMS_MAX }, (_, at) => ratioAt(2 * at + 2));
}

function sum(one: Wide, other: Wide): Wide {
  const high = one.high + other.high;
  const added = high - one.high;
  return normalized(high, one.high - (high - added) + (other.high - added) + one.low + other.low);
}

function product(one: Wide, other: Wide): Wide {
  const { high, low } = exactProduct(one.high, other.high);
  return normalized(high, low + one.high * other.low + one.low * other.high);
}

function quotient(dividend: number, divisor: number): Wide {
  const high = dividend / divisor;
  return { high, low: remainder(dividend, high, divisor) / divisor };
}

/** What the product of two factors lacks of `whole`, which is very close to it. */
function remainder(whole: number, one: number, other: number): number {
  const { high, low } = exactProduct(one, other);
  return whole - high - low;
}

function exactProduct(one: number, other: number): Wide {
  const high = one * other;
  const oneHead = SPLITTER * one - (SPLITTER * one - one);
  const otherHead = SPLITTER * other - (SPLITTER * other - other);
  const oneTail = one - oneHead;
  const otherTail = other - otherHead;
  return {
    high,
    low: oneHead * otherHead - high + oneHead * otherTail + oneTail * otherHead + oneTail * otherTail,
  };
}

function normalized(large: number, small: number): Wide {
  const high = large + small;
  return { high, low: small - (high - large) };
}
