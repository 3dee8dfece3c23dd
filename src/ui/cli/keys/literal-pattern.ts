/** Remarks for a key or prefix that looks like a pattern, but is taken literally. */

import { visible } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import type { KeyFlags } from './key-flags.js';

/** Empty unless `text` has a wildcard. `advice` gets the text, quoted for a shell. */
export function literalRemark(
  text: string,
  what: 'key' | 'prefix',
  advice: (pattern: string) => string,
): string {
  if (!/[*?]|\[.+\]/.test(text)) return '';
  const pattern = shellWord(text);
  return visible(`${pattern} is taken as a ${what}, not as a pattern. ${advice(pattern)}\n`);
}

/** The flags that repeat the choice of a cluster and its database in advice; empty if none was made. */
export function clusterWords({ cluster, db }: Pick<KeyFlags, 'cluster' | 'db'>): string {
  return (cluster === undefined ? '' : ` --cluster ${cluster}`) + (db === undefined ? '' : ` --db ${db}`);
}
