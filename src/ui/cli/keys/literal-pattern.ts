/** Remarks for a key or prefix that looks like a pattern, but is taken literally. */

import { visible } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';

/** Empty unless `text` has a wildcard. `advice` gets the text, and its part before the first wildcard, quoted for a shell. */
export function literalRemark(
  text: string,
  what: 'key' | 'prefix',
  advice: (pattern: string, prefix: string) => string,
): string {
  const at = text.search(/[*?]|\[.+\]/);
  if (at < 0) return '';
  const [pattern, prefix] = [shellWord(text), shellWord(text.slice(0, at))];
  return visible(`${pattern} is taken as a ${what}, not as a pattern. ${advice(pattern, prefix)}\n`);
}

/** The flag that repeats the choice of a cluster in advice; empty if none was made. */
export function clusterWords({ cluster }: { readonly cluster?: string | undefined }): string {
  return cluster === undefined ? '' : ` --cluster ${cluster}`;
}
