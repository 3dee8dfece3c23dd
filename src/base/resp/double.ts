/** Formats doubles as Redis 7.0 does, in replies and in the arguments that scripts pass to commands. */

const DIGITS = 17;
const FIXED_EXPONENT_MIN = -4;
/** The most that `toExponential` accepts. */
const EXACT_DIGITS = 100;
const MAY_BE_TIE = /[02468]\.?5e/;

/** Like C's `%.17g`, or that format with fewer digits. */
export function formatDouble(value: number, precision = DIGITS): string {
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
  if (exponent >= FIXED_EXPONENT_MIN && exponent < 0) return `0.${'0'.repeat(-exponent - 1)}${digits}`;
  if (exponent >= 0 && exponent < precision) return withPoint(digits, exponent + 1);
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
  if (digits.length <= wholeDigits) return digits.padEnd(wholeDigits, '0');
  return `${digits.slice(0, wholeDigits)}.${digits.slice(wholeDigits)}`;
}
