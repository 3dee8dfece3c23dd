/** Formats doubles as Redis and Valkey do. */
import { type Decimal, decimalOf } from './grisu.js';

const DIGITS = 17;
const FIXED_EXPONENT_MIN = -4;
/** The most that `toExponential` accepts. */
const EXACT_DIGITS = 100;
const MAY_BE_TIE = /[02468]\.?5e/;
/** Up to this, a whole number is written with all its digits. */
export const EXACT_INTEGER_MAX: number = 2 ** 62;

/** For replies, and for the arguments that scripts pass to commands. */
export function formatDouble(value: number): string {
  if (Number.isSafeInteger(value) || !Number.isFinite(value)) return formatRounded(value);
  const magnitude = Math.abs(value);
  // Thousandths are never so near to the middle between two doubles that Grisu2 misses them, and JavaScript is faster.
  if (magnitude < 1e11 && Math.round(value * 1000) / 1000 === value) return String(value);
  if (Number.isInteger(value) && magnitude <= EXACT_INTEGER_MAX) return String(BigInt(value));
  return (value < 0 ? '-' : '') + formatDecimal(decimalOf(magnitude));
}

function formatDecimal({ digits, exponent }: Decimal): string {
  const power = exponent + digits.length - 1;
  const isPlain = exponent >= 0 ? exponent < 8 : exponent > -7 || Math.abs(power) < 4;
  if (!isPlain) return `${withPoint(digits, 1)}e${power < 0 ? '' : '+'}${power}`;
  return withPoint(digits, power + 1);
}

/** Like C's `%.17g`, or that format with fewer digits. */
export function formatRounded(value: number, precision = DIGITS): string {
  if (Number.isSafeInteger(value) && (precision === DIGITS || Math.abs(value) < 10 ** precision)) {
    return Object.is(value, -0) ? '-0' : String(value);
  }
  if (Number.isNaN(value)) return 'nan';
  return value < 0 ? `-${formatMagnitude(-value, precision)}` : formatMagnitude(value, precision);
}

function formatMagnitude(value: number, precision: number): string {
  if (value === Number.POSITIVE_INFINITY) return 'inf';
  const text = roundHalfEven(value, precision);
  const exponent = Number(text.slice(text.indexOf('e') + 1));
  let end = precision + 1;
  while (text[end - 1] === '0') end -= 1;
  const digits = text.charAt(0) + text.slice(2, end);
  if (exponent >= FIXED_EXPONENT_MIN && exponent < precision) return withPoint(digits, exponent + 1);
  return `${withPoint(digits, 1)}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

/** Exponential notation that begins with the digits. JavaScript rounds a tie up, and C to the even digit. */
function roundHalfEven(value: number, precision: number): string {
  const longer = value.toExponential(precision);
  const isTie =
    MAY_BE_TIE.test(longer) && /^50*e/.test(value.toExponential(EXACT_DIGITS).slice(precision + 1));
  return isTie ? longer : value.toExponential(precision - 1);
}

function withPoint(digits: string, wholeDigits: number): string {
  if (wholeDigits <= 0) return `0.${'0'.repeat(-wholeDigits)}${digits}`;
  if (digits.length <= wholeDigits) return digits.padEnd(wholeDigits, '0');
  return `${digits.slice(0, wholeDigits)}.${digits.slice(wholeDigits)}`;
}
