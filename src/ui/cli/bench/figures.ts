/** Figures of a benchmark as text. */

export function whole(value: number | null): string {
  return value === null ? '-' : String(Math.round(value));
}

/** Three digits that matter, such as `0.123`, `12.3` or `1234`. */
export function short(value: number | null): string {
  if (value === null) return '-';
  return value >= 100 ? String(Math.round(value)) : String(Number(value.toPrecision(3)));
}

export function milliseconds(value: number | null): string {
  return value === null ? '-' : `${short(value)} ms`;
}

export function mebibytes(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`;
}
