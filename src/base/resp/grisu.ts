/**
 * Finds few digits that identify a double, by Grisu2 (Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with Integers",
 * 2010, section 6). Redis and Valkey use it. JavaScript finds fewer or other digits for about one number in a thousand.
 */

/** The number `digits` × 10 ** `exponent`. */
export interface Decimal {
  readonly digits: string;
  readonly exponent: number;
}

/** 10 ** `tens` is about `factor` × 2 ** `twos`, and the factor has 64 bits. */
interface Scale {
  readonly tens: number;
  readonly factor: bigint;
  readonly twos: number;
}

const HIDDEN_BIT = 1n << 52n;
const EXPONENT_BIAS = 1075;
const HALF = 1n << 63n;
/** The rounding errors, and so the digits, depend on the scale. These three choose the one that Redis does. */
const TENS_MIN = -348;
const TENS_STEP = 8;
const FRACTION_BITS_MAX = 60;
/** A scaled number needs no more places after its point. */
const PLACES = 20;
const POWERS_OF_TEN = Array.from({ length: 32 }, (_, power) => 10n ** BigInt(power));

const view = new DataView(new ArrayBuffer(8));
const scales = new Map<number, Scale>();

/** For a positive, finite number. */
export function decimalOf(value: number): Decimal {
  view.setFloat64(0, value);
  const biased = view.getUint16(0) >> 4;
  const significand = (view.getBigUint64(0) % HIDDEN_BIT) + (biased === 0 ? 0n : HIDDEN_BIT);
  const spareBits = 64 - (biased === 0 ? bitLength(significand) : 53);
  const exponent = Math.max(biased, 1) - EXPONENT_BIAS - spareBits;
  const { factor, tens, twos } = scaleFor(exponent);
  const middle = significand << BigInt(spareBits);
  const halfGap = 1n << BigInt(spareBits - 1);
  const scaled = (bits: bigint, margin: bigint): bigint =>
    (((bits * factor + HALF) >> 64n) + margin) * powerOfTen(PLACES);
  // The next double below a power of two is twice as near.
  const lower = scaled(middle - (significand === HIDDEN_BIT ? halfGap / 2n : halfGap), 1n);
  const found = shortestBetween(
    lower,
    scaled(middle, 0n),
    scaled(middle + halfGap, -1n),
    BigInt(-exponent - twos - 64),
  );
  return { digits: found.digits, exponent: found.exponent - PLACES - tens };
}

/** Of the integers with the most zeros at their end, the nearest to `middle`. The arguments are fixed-point numbers. */
function shortestBetween(lower: bigint, middle: bigint, upper: bigint, fractionBits: bigint): Decimal {
  // Redis takes the lower bound itself only if it has no places after the point.
  const isLowerTaken = lower % (powerOfTen(PLACES) << fractionBits) === 0n;
  const [below, last] = [(lower >> fractionBits) - BigInt(isLowerTaken), upper >> fractionBits];
  let exponent = String(last - below).length - 1;
  while (last % powerOfTen(exponent + 1) < last - below) exponent += 1;
  const unit = powerOfTen(exponent) << fractionBits;
  const nearest = (middle + unit / 2n) / unit;
  const rounded = nearest * unit;
  const correction = Number(rounded < lower) - Number(rounded > upper);
  return { digits: String(nearest + BigInt(correction)), exponent };
}

function scaleFor(exponent: number): Scale {
  let scale = scales.get(exponent);
  if (scale !== undefined) return scale;
  const estimate = Math.floor((-exponent - 1 - FRACTION_BITS_MAX) * Math.log10(2));
  scale = scaleOf(estimate - ((estimate - TENS_MIN) % TENS_STEP));
  while (-exponent - scale.twos - 64 > FRACTION_BITS_MAX) scale = scaleOf(scale.tens + TENS_STEP);
  scales.set(exponent, scale);
  return scale;
}

function scaleOf(tens: number): Scale {
  const twos = Math.floor(tens * Math.log2(10)) - 63;
  const power = powerOfTen(Math.abs(tens));
  const doubled = tens < 0 ? (2n << BigInt(-twos)) / power : (2n * power) >> BigInt(twos);
  return { tens, factor: (doubled + 1n) / 2n, twos };
}

function powerOfTen(power: number): bigint {
  return POWERS_OF_TEN[power] ?? 10n ** BigInt(power);
}

function bitLength(integer: bigint): number {
  return integer.toString(2).length;
}
