/** Formats measured values. Null, a value that was not measured, becomes a dash. */

export function whole(value: number | null): string {
  return value === null ? '-' : String(Math.round(value));
}

/** At least three significant digits, such as `0.123`, `12.3` or `1234`. */
export function significant(value: number | null): string {
  return value === null || value >= 100 ? whole(value) : String(Number(value.toPrecision(3)));
}

/** Such as `950`, `12.3k` or `4.5M`: at most 5 characters. */
export function compact(value: number): string {
  if (value < 1000) return whole(value);
  const [scaled, unit] = value < 999_950 ? [value / 1000, 'k'] : [value / 1e6, 'M'];
  return `${scaled < 99.95 ? scaled.toFixed(1) : whole(scaled)}${unit}`;
}

/** Such as `1.08`. */
export function factor(value: number | null): string {
  return value === null ? '-' : value.toFixed(2);
}

export function percent(fraction: number, digits = 1): string {
  return `${(100 * fraction).toFixed(digits)} %`;
}

export function milliseconds(ms: number | null): string {
  return ms === null ? '-' : `${significant(ms)} ms`;
}

/** Such as `3.4 s`, with `digits` decimals. */
export function seconds(ms: number, digits = 1, unit = ' s'): string {
  return (ms / 1000).toFixed(digits) + unit;
}

/** Such as `812 bytes`, `4.2 KiB` or `281 MiB`. */
export function sizeText(bytes: number): string {
  if (bytes < 1024) return `${bytes} bytes`;
  const [size, unit] = bytes < 2 ** 20 ? [bytes / 1024, 'KiB'] : [bytes / 2 ** 20, 'MiB'];
  return `${size < 10 ? size.toFixed(1) : whole(size)} ${unit}`;
}

export function roundToThousandth(value: number): number {
  return Math.round(value * 1000) / 1000;
}
