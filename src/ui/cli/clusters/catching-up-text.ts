/** A progress line for nodes that receive the data of their cluster. */
import type { CatchingUp } from '../../../cluster/api/control.js';
import { type Glyphs, glyphsFor } from '../../terminal/glyphs.js';

const BAR_COLUMNS = 20;
const MEBIBYTE = 1_048_576;

/** Such as `n4 ▰▰▰▰▱▱▱▱ 45 % (117 of 260 MB); n5 …`, without a line break. */
export function catchingUpText(
  nodes: readonly CatchingUp[],
  glyphs: Pick<Glyphs, 'barEmpty' | 'barFull'> = glyphsFor(process.env),
): string {
  return nodes.map((node) => nodeText(node, glyphs)).join('; ');
}

function nodeText({ id, done, all, unit }: CatchingUp, glyphs: Pick<Glyphs, 'barEmpty' | 'barFull'>): string {
  const share = all === 0 ? 1 : Math.min(1, done / all);
  const full = Math.floor(share * BAR_COLUMNS);
  const bar = glyphs.barFull.repeat(full) + glyphs.barEmpty.repeat(BAR_COLUMNS - full);
  const amount =
    unit === 'bytes' ? `${inMegabytes(done)} of ${inMegabytes(all)} MB` : `${done} of ${all} ${unit}`;
  return `${id} ${bar} ${Math.floor(100 * share)} % (${amount})`;
}

function inMegabytes(bytes: number): number {
  return Math.round(bytes / MEBIBYTE);
}
