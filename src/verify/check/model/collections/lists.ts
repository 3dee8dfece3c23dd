/**
 * Commands on lists. A blocking command takes effect at one moment, like any other: when it gets an element, or, if it
 * times out, at a moment when there was none.
 */
import { type BinaryString, OK, type Reply } from '../../../../base/resp/reply.js';
import type { CommandWords } from '../../history.js';
import { atLeast, exactly, type NamedModel, reader, updater } from '../command-model.js';
import type { Values } from '../values.js';
import { keysBeforeTimeout, needsIntegers, needsTimeout, range } from './items.js';

type End = 'LEFT' | 'RIGHT';

function push(values: Values, key: BinaryString, end: End, elements: CommandWords): number {
  const old = values.items(key, 'list');
  const items = end === 'LEFT' ? [...elements.toReversed(), ...old] : [...old, ...elements];
  values.writeItems(key, 'list', items);
  return items.length;
}

export function pop(values: Values, key: BinaryString, end: End): BinaryString | null {
  const items = values.items(key, 'list');
  values.writeItems(key, 'list', end === 'LEFT' ? items.slice(1) : items.slice(0, -1));
  return items.at(end === 'LEFT' ? 0 : -1) ?? null;
}

function popFirst(values: Values, keys: CommandWords, end: End): Reply {
  const key = keys.find((each) => values.items(each, 'list').length > 0);
  return key === undefined ? null : [key, pop(values, key, end)];
}

function move(values: Values, [, source = '', target = '']: CommandWords, from: End, to: End): Reply {
  if (values.items(source, 'list').length === 0) return null;
  // A target of the wrong type leaves the source as it is.
  values.items(target, 'list');
  const element = pop(values, source, from) ?? '';
  push(values, target, to, [element]);
  return element;
}

const endAt = (words: CommandWords, at: number): End =>
  words[at]?.toUpperCase() === 'LEFT' ? 'LEFT' : 'RIGHT';

const lmove = (values: Values, words: CommandWords): Reply =>
  move(values, words, endAt(words, 3), endAt(words, 4));

const rpoplpush = (values: Values, words: CommandWords): Reply => move(values, words, 'RIGHT', 'LEFT');

function needsEnds(words: CommandWords): string | null {
  const areEnds = words.slice(3, 5).every((word) => /^(?:left|right)$/i.test(word));
  return areEnds ? null : 'needs LEFT or RIGHT after its keys';
}

function lrem(values: Values, [, key = '', count = '', element = '']: CommandWords): Reply {
  const items = values.items(key, 'list');
  const places = items.flatMap((item, at) => (item === element ? [at] : []));
  const limit = Number(count);
  const removed = new Set(limit > 0 ? places.slice(0, limit) : places.slice(limit));
  const rest = items.filter((_, at) => !removed.has(at));
  values.writeItems(key, 'list', rest);
  return removed.size;
}

function lrange(values: Values, [, key = '', start = '', stop = '']: CommandWords): CommandWords {
  return range(values.items(key, 'list'), start, stop);
}

function ltrim(values: Values, words: CommandWords): Reply {
  values.writeItems(words[1] ?? '', 'list', lrange(values, words));
  return OK;
}

const pops = { refusal: () => null };
const moves = { ...pops, keys: (words: CommandWords) => words.slice(1, 3) };
const hasRange = { objection: (words: CommandWords) => needsIntegers(words.slice(2)) };

function modelsOfEnd(letter: string, end: End): readonly NamedModel[] {
  return [
    updater(`${letter}PUSH key element …`, atLeast(3), (values, [, key = '', ...elements]) =>
      push(values, key, end, elements),
    ),
    updater(`${letter}POP key`, exactly(2), (values, [, key = '']) => pop(values, key, end), pops),
    updater(
      `B${letter}POP key … timeout`,
      atLeast(3),
      (values, words) => popFirst(values, keysBeforeTimeout(words), end),
      { ...pops, keys: keysBeforeTimeout, objection: needsTimeout },
    ),
  ];
}

export const listModels: readonly NamedModel[] = [
  ...modelsOfEnd('L', 'LEFT'),
  ...modelsOfEnd('R', 'RIGHT'),
  reader('LLEN key', exactly(2), (values, [, key = '']) => values.items(key, 'list').length),
  reader('LRANGE key start stop', exactly(4), lrange, hasRange),
  updater('LTRIM key start stop', exactly(4), ltrim, hasRange),
  updater('LREM key count element', exactly(4), lrem, {
    objection: (words) => needsIntegers(words.slice(2, 3)),
    refusal: () => 0,
  }),
  updater('RPOPLPUSH source target', exactly(3), rpoplpush, moves),
  updater('BRPOPLPUSH source target timeout', exactly(4), rpoplpush, { ...moves, objection: needsTimeout }),
  updater('LMOVE source target LEFT|RIGHT LEFT|RIGHT', exactly(5), lmove, { ...moves, objection: needsEnds }),
  updater('BLMOVE source target LEFT|RIGHT LEFT|RIGHT timeout', exactly(6), lmove, {
    ...moves,
    objection: (words) => needsEnds(words) ?? needsTimeout(words),
  }),
];
