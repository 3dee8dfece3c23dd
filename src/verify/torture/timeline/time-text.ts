/** Formats times, for Node and for the page. */

/** A moment of the run, such as `12.3456 s`. */
export function momentText(ms: number, digits = 4): string {
  return `${(ms / 1000).toFixed(digits)} s`;
}

/** How long something took, with three digits: `0.82 ms`, `431 ms` or `2.05 s`. */
export function lengthText(ms: number): string {
  const [value, unit] = ms < 1000 ? [ms, 'ms'] : [ms / 1000, 's'];
  return `${value < 1000 ? Number(value.toPrecision(3)) : Math.round(value)} ${unit}`;
}
