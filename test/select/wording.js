/** Finds out whether an edit changes only words for people. Few tests depend on those, even if all of them run the file. */
import { readModule, SCRIPT } from './module.js';

/** Elsewhere a text may be a program or a message between nodes, whose words have effects. */
const FOR_PEOPLE = /^(commands|src\/ui)\//;
/** Two words with a space between them. A text without that is rather a name or a key. */
const PROSE = /[A-Za-z][.,:]? [A-Za-z]/;

/**
 * Returns null if the edit may change what the code does. Otherwise it returns the texts that it has changed, as `before` and `after`,
 * without those of a command's help. `before` or `after` is null if the file did not exist.
 */
export function wordingOf(file, before, after) {
  if (before === null || after === null || !SCRIPT.test(file) || !FOR_PEOPLE.test(file)) return null;
  const [older, newer] = [before, after].map((source) => split(file, source));
  if (older.code !== newer.code) return null;
  return older.prose.flatMap((text, at) =>
    text === newer.prose[at] ? [] : [{ before: text, after: newer.prose[at] }],
  );
}

/** The code has a mark in place of each text for people, and neither comments nor the layout that the formatter chooses. */
function split(file, source) {
  const { comments, help, texts } = readModule(file, source);
  const isHelp = ({ start }) =>
    file.startsWith('commands/') && help.some((one) => one.start <= start && start < one.end);
  const prose = [];
  let [code, position] = ['', 0];
  const addCode = (end) => {
    code += source.slice(position, end).replace(/\s+/g, '');
  };
  for (const piece of [...texts, ...comments].sort((one, other) => one.start - other.start)) {
    addCode(piece.start);
    position = piece.end;
    if (piece.text === undefined) continue;
    const isProse = !piece.isPattern && PROSE.test(piece.text);
    if (isHelp(piece)) code += '\0';
    else
      code += isProse ? `\0${prose.push(piece.text)}` : JSON.stringify(source.slice(piece.start, piece.end));
  }
  addCode(source.length);
  return { code: code.replace(/,([\])}])/g, '$1').replace(/\0(,\0)+/g, '\0'), prose };
}

/** Whether `text`, which a test has, may quote the place of the edit: two words in a row there, or a single word that has come or gone. */
export function mayQuote(text, { after, before }) {
  const [own, older, newer] = [text, before, after].map((one) => one.toLowerCase().match(/[a-z]+/g) ?? []);
  if (own.length === 1) return older.includes(own[0]) !== newer.includes(own[0]);
  const pairs = new Set([...pairsOf(placeIn(older, newer)), ...pairsOf(placeIn(newer, older))]);
  return pairsOf(own).some((pair) => pairs.has(pair));
}

const pairsOf = (words) => words.slice(1).map((word, at) => `${words[at]} ${word}`);

/** The words that differ from `others`, with two more on each side. If only signs or digits differ, that is all of them. */
function placeIn(words, others) {
  if (words.join() === others.join()) return words;
  const sharedBy = (one, other) => [...one, null].findIndex((word, at) => word !== other[at]);
  const [start, end] = [
    sharedBy(words, others),
    words.length - sharedBy(words.toReversed(), others.toReversed()),
  ];
  return words.slice(Math.max(Math.min(start, end) - 2, 0), Math.max(start, end) + 2);
}
