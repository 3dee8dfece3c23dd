/** Rounds all numbers of a JSON value to a thousandth, since more digits of a measurement say nothing. */
import { roundToThousandth } from '../../base/text/figures.js';
export function rounded(value: unknown): unknown {
  if (typeof value === 'number') return roundToThousandth(value);
  if (Array.isArray(value)) return value.map(rounded);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, rounded(one)]));
}
