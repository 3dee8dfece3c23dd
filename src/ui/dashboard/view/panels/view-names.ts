/** The line that names the views with their keys. Brackets mark the present one, so that it shows without colours too. */
import { type Line, type Span, widthOf } from '../../../../base/text/span.js';

/** In the order in which titles are shortened. */
const SHORT_TITLES = [
  ['messages', 'msgs'],
  ['registers', 'regs'],
  ['overview', 'home'],
  ['timeline', 'events'],
] as const;

/** If the line is too wide, other views get short titles. After that, the farthest keep only their numbers, since half a word says nothing. */
export function viewNamesLine(titles: readonly string[], shown: number, width: number): Line {
  let names = titles;
  const lineWith = (gap: string): Line =>
    names.flatMap((name, at): readonly Span[] => [
      { text: at === 0 ? '' : gap },
      ...(at === shown
        ? [{ text: `[${at + 1} ${titles[at]}]`, bold: true, colour: 'cyan' } as const]
        : [
            { text: String(at + 1), bold: true },
            { text: name === '' ? '' : ` ${name}`, dim: true },
          ]),
    ]);
  const wide = lineWith('  ');
  if (widthOf(wide) <= width) return wide;
  const isTooWide = (): boolean => widthOf(lineWith(' ')) > width;
  for (const [long, short] of SHORT_TITLES)
    if (isTooWide()) names = names.map((name) => (name === long ? short : name));
  const farthestFirst = [...titles.keys()].sort(
    (one, other) => Math.abs(other - shown) - Math.abs(one - shown),
  );
  for (const at of farthestFirst) if (isTooWide()) names = names.with(at, '');
  return lineWith(' ');
}
