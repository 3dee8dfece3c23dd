/** Spells numbers with a fixed number of decimals. Unlike `toFixed`, Redis rounds a half to the even digit, and never uses an exponent. */

export function fixedPoint(value: number, decimals: 4 | 6): string {
  if (value < 0 || Object.is(value, -0)) return `-${fixedPoint(-value, decimals)}`;
  if (!Number.isFinite(value)) return 'inf';
  if (Number.isInteger(value)) return `${BigInt(value)}.${'0'.repeat(decimals)}`;
  const scale = decimals === 4 ? 1e4 : 1e6;
  const scaled = value * scale;
  const nearest = Math.round(scaled);
  return ((nearest - scaled === 0.5 ? nearest - (nearest % 2) : nearest) / scale).toFixed(decimals);
}
