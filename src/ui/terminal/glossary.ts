/** The terms of docs/glossary.md, which the dashboard and the tours explain in the same words as the manual. */
import { readFileSync } from 'node:fs';
import { builtFile } from '../../base/system/built-file.js';

export interface Term {
  /** Synonyms share a name, with commas between them. */
  readonly name: string;
  /** Plain text, without Markdown. */
  readonly meaning: string;
}

let terms: readonly Term[] | undefined;

/** In the order of the page, which is read at the first call. */
export function glossary(): readonly Term[] {
  terms ??= readFileSync(builtFile('..', 'docs', 'glossary.md'), 'utf8')
    .matchAll(/^\| (?!term +\| meaning|-)(.+?) +\| (.+?) +\|$/gm)
    .map(([, name = '', meaning = '']) => ({
      name,
      meaning: meaning.replaceAll(/\[(.+?)\]\(.+?\)|\b_(.+?)_\b/g, '$1$2').replaceAll('`', ''),
    }))
    .toArray();
  return terms;
}

/** The terms that `text` uses, in the order of their first use. "Ring tokens" is no use of "ring". */
export function termsIn(text: string): readonly Term[] {
  const names = glossary()
    .flatMap((term) => term.name.split(', ').map((name) => ({ name, term })))
    .toSorted((one, other) => other.name.length - one.name.length);
  const anyName = new RegExp(`\\b(?:${names.map(({ name }) => `(${formsOf(name)})`).join('|')})\\b`, 'gi');
  const uses = text.matchAll(anyName).flatMap(([, ...groups]) => names.filter((_, at) => groups[at]));
  return [...new Set(uses.map(({ term }) => term))];
}

/** A pattern for a name and its regular inflections, as in "commits", "committed", "promising" and "entries". */
function formsOf(name: string): string {
  const last = name.slice(-1);
  const endings =
    { e: 'e|es|ed|ing', y: 'y|ys|ies|ied|ying' }[last] ?? `${last}(?:s|es|${last}?ed|${last}?ing)?`;
  return `${name.slice(0, -1).split(' ').map(RegExp.escape).join('\\s+')}(?:${endings})`;
}
