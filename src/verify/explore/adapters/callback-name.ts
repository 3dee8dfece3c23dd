/**
 * Names an anonymous function after what surrounds it in the source, so that an accepted finding can tell it from the others in its
 * file. Like the heading of a hunk in a diff, this goes by indentation. The name has no line number, so it survives most edits.
 */

/** The first group of each is the name. */
const HEADINGS = [
  /\bfunction\b[\s*]*([\w$]+)/,
  /^\s*(?:\w+ )*([\w$.#]+)\s*(?::[^=]+=|[:=])\s*(?:async\b\s*)?(?:function\b|\(.*=>|[\w$]+\s*=>)/,
  /^\s*(?:\w+ )*\*?(?!(?:if|for|while|switch|catch|await|async|function)\b)([\w$#]+)\s*(?:<.*>)?\([^()]*\)(?::.*)?\s*\{\s*$/,
];
/** A route, a test or a listener, as in `app.post('/charge', async () => {`. */
const LABELLED_CALL = /([\w$.]+)\(\s*(['"`])((?:\\.|(?!\2)[^\\])*)\2\s*,/;
/** A longer line is minified code, which has no headings. */
const HEADING_LENGTH_MAX = 500;

/** `line` counts from 1. The result is empty if nothing around that line has a name. */
export function callbackName(source: string, line: number): string {
  const lines = source.split('\n', line);
  let depth = Number.POSITIVE_INFINITY;
  for (let at = lines.length - 1; at >= 0; at--) {
    const text = lines[at] ?? '';
    const indent = text.search(/\S/);
    if (indent < 0 || indent >= depth || text.length > HEADING_LENGTH_MAX || /^\s*(\/[/*]|[*)])/.test(text))
      continue;
    depth = indent;
    // A long list of parameters closes on a line of its own.
    const closing = lines.slice(at + 1).find((one) => one.search(/\S/) === indent) ?? '';
    const name = nameIn(text + closing, lines[at + 1] ?? '', at === line - 1);
    if (name) return `<callback in ${name}>`;
  }
  return '';
}

function nameIn(text: string, next: string, isOwnLine: boolean): string | undefined {
  // On its own line, a call with a label is usually the request itself, unless it stands at the top level.
  if (isOwnLine && /^\s/.test(text)) return undefined;
  const head = /\(\s*$/.test(text) ? text + next : (/^.*?(?:=>|\bfunction\b)/.exec(text)?.[0] ?? '');
  const [, callee, , label] = LABELLED_CALL.exec(head) ?? [];
  return callee ? `${callee}('${label}')` : HEADINGS.map((heading) => heading.exec(text)?.[1]).find(Boolean);
}
