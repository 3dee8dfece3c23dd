/** The terms of docs/glossary.md, which the dashboard and the tours explain in the same words as the manual. */
import { readFileSync } from 'node:fs';
import { builtFile } from '../../base/system/built-file.js';

export interface Term {
  readonly name: string;
  /** Plain text, without Markdown. */
  readonly meaning: string;
  /** The heading above it, such as `Raft`. */
  readonly topic: string;
}

const ROW = /^\| (?!term +\| meaning|-)(.+?) +\| (.+?) +\|$/gm;

let terms: readonly Term[] | undefined;

/** In the order of the page, which is read at the first call. */
export function glossary(): readonly Term[] {
  terms ??= readFileSync(builtFile('..', 'docs', 'glossary.md'), 'utf8')
    .replaceAll(/\[(.+?)\]\(.+?\)|\b_(.+?)_\b/g, '$1$2')
    .replaceAll('`', '')
    .split('\n## ')
    .flatMap((section) => {
      const [topic = ''] = section.split(/\r?\n/);
      return [...section.matchAll(ROW)].map(([, name = '', meaning = '']) => ({ name, meaning, topic }));
    });
  return terms;
}

/** The terms that `text` uses, in the order of their first use. "Ring tokens" is no use of "ring". */
export function termsIn(text: string): readonly Term[] {
  const all = glossary().toSorted((one, other) => other.name.length - one.name.length);
  const anyName = new RegExp(`\\b(?:${all.map(({ name }) => `(${formsOf(name)})`).join('|')})\\b`, 'gi');
  return [...new Set(text.matchAll(anyName).flatMap(([, ...groups]) => all.filter((_, at) => groups[at])))];
}

/** A pattern for a name and its regular inflections, as in "commits", "committed", "promising" and "entries". */
function formsOf(name: string): string {
  const last = name.slice(-1);
  const endings =
    { e: 'e|es|ed|ing', y: 'y|ys|ies|ied|ying' }[last] ?? `${last}(?:s|es|${last}?ed|${last}?ing)?`;
  return `${name.slice(0, -1).split(' ').map(RegExp.escape).join('\\s+')}(?:${endings})`;
}
