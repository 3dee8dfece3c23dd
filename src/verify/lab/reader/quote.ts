/** A body in the program's own words. Long lists and texts are shortened, so that the fields after them still show. */
import type { Body } from './reading.js';

const TEXT_LENGTH_MAX = 80;
const QUOTE_LENGTH_MAX = 600;

const shortened = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;

export function quoteOf(body: Body): string {
  let valuesLeft = QUOTE_LENGTH_MAX;
  const text = JSON.stringify(body, (_, value: unknown) => {
    valuesLeft -= 1;
    if (valuesLeft < 0) return undefined;
    if (typeof value === 'string') return shortened(value, TEXT_LENGTH_MAX);
    const isLong = Array.isArray(value) && value.length > 1 && typeof value[0] === 'object';
    return isLong ? [value[0], `… ${value.length - 1} more`] : value;
  });
  return shortened(text, QUOTE_LENGTH_MAX);
}
