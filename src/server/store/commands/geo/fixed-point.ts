/** Spells numbers with a fixed number of decimals. Unlike `toFixed`, Redis rounds a half to the even digit, and never uses an exponent. */

export function distanceText(distance: number): string {
  return (roundToEven(distance * 1e4) / 1e4).toFixed(4);
}

/** An error shows degrees as C's `%f` does, which rounds the exact value. */
export function degreesText(degrees: number): string {
  if (degrees < 0 || Object.is(degrees, -0)) return `-${degreesText(-degrees)}`;
  if (!Number.isFinite(degrees)) return 'inf';
  if (Number.isInteger(degrees)) return `${BigInt(degrees)}.000000`;
  // Only odd multiples of 1/128 lie exactly between two results.
  return ((degrees * 128) % 2 === 1 ? roundToEven(degrees * 1e6) / 1e6 : degrees).toFixed(6);
}

function roundToEven(value: number): number {
  const nearest = Math.round(value);
  return nearest - value === 0.5 ? nearest - (nearest % 2) : nearest;
}
