/**
 * Makes scripts of random commands from templates, whose words are separated by spaces:
 *
 *   <name>     a word of the vocabulary           A|B      one of these words
 *   [ … ]      half of the time                   { … }    a few times, and now and then hundreds of times
 *   ;          begins another command             ! …      (at the start) never spoiled
 *   +          joins a MULTI into one line        PAUSE    waits for all replies, and then a few milliseconds
 *
 * Some commands are spoiled: they lose, repeat or change an argument. That may be the key, so a key named like a word of `JUNK` can
 * hold anything. All keys get the same hash tag, so that shards accept them together.
 */

import type { Random } from '../../../../src/base/random/random.js';
import { describedCommand } from '../../../../src/base/resp/catalog/catalog.js';
import { keysOf } from '../../../../src/base/resp/catalog/command-keys.js';
import { encodeRequest } from '../../../../src/base/resp/encode-request.js';
import { PAUSE } from '../conversation.js';
import type { IntendedDifference } from '../meant-differences.js';
import type { Script } from '../script.js';

type Vocabulary = Readonly<Record<string, readonly string[] | ((random: Random) => string)>>;

export interface Family {
  readonly name: string;
  /** Adds to the common words. `key` is required: the keys that the family mostly uses. */
  readonly words: Vocabulary & { readonly key: readonly string[] };
  /** Repeat a template to make it more likely. */
  readonly templates: readonly string[];
  /** Read all of a key, which is appended as `<key>`. Each script ends with them. */
  readonly dumps: readonly string[];
  readonly differences?: readonly IntendedDifference[];
  /** Commands whose result is wrong or undefined in Redis. They are not sent, because later replies could differ too. */
  readonly leftOut?: RegExp;
}

export const HASH_TAG = '{t}';
const SPOILED_SHARE = 0.08;
const MANY_SHARE = 0.06;
const JUNK = [
  '',
  'x',
  '-1',
  '0',
  '1.5',
  '007',
  ' 1',
  '9223372036854775808',
  '-9223372036854775808',
  'text',
  'list',
];

const COMMON_WORDS: Vocabulary = {
  index: (random) => String(random.chance(0.7) ? random.integer(-6, 6) : random.integer(-700, 700)),
  count: (random) => String(random.integer(0, random.chance(0.9) ? 5 : 300)),
  integer: ['0', '1', '-1', '17', '-300', '9007199254740993', '9223372036854775807', '-9223372036854775807'],
  badTimeout: ['-1', 'x', '', 'nan', 'inf', '1e100', '-0.5'],
  timeout: ['0', '1', '0.001', '1e1', '.5'],
};

/** Commands on keys of any type, and keys of the wrong type. */
const COMMON_TEMPLATES = [
  '! DEL text list ; SET text 1 ; RPUSH list a b',
  '! EXPIREAT <key> 4000000000 ; EXPIRETIME <key>',
  '! PERSIST|EXPIRETIME|TYPE|EXISTS <key>',
  '! COPY <key> <key> [ REPLACE ]',
  '! RENAME|RENAMENX <key> <key>',
  '! DEL <key>',
];

export function randomScript(family: Family, random: Random, length: number): Script {
  const words = { ...COMMON_WORDS, ...family.words };
  const commands: string[][] = [];
  while (commands.length < length) {
    const template = random.pick(random.chance(0.04) ? COMMON_TEMPLATES : family.templates);
    const made = template
      .replace(/^! /, '')
      .split(' ; ')
      .map((each) => expand(each.split(' '), words, random));
    if (!template.startsWith('!') && random.chance(SPOILED_SHARE)) spoil(made.at(-1)!, random);
    commands.push(
      ...made.filter((command) => command.length > 0 && !family.leftOut?.test(command.join(' '))),
    );
  }
  for (const key of family.words.key) {
    for (const dump of [...family.dumps, 'EXPIRETIME <key>'])
      commands.push(dump.replace('<key>', key).split(' '));
  }
  return { title: family.name, lines: commands.map(lineOf) };
}

function lineOf(words: readonly string[]): Script['lines'][number] {
  const commands: string[][] = [[]];
  for (const word of words) {
    if (word === '+' && words[0] === 'MULTI') commands.push([]);
    else commands.at(-1)!.push(word);
  }
  return {
    source: words.map((word) => word.slice(0, 40) || '""').join(' '),
    connection: 1,
    bytes: Buffer.concat(commands.map((command) => encodeRequest(withTags(command)))),
    replies: commands.length,
  };
}

function withTags(command: readonly string[]): readonly string[] {
  if (command[0] === PAUSE) return ['PING'];
  const description = describedCommand(command[0] ?? '');
  const keys = new Set(description === undefined ? [] : keysOf(description, command));
  return command.map((word, at) =>
    at > 0 && keys.has(word) && /^[a-z]/.test(word) ? HASH_TAG + word : word,
  );
}

function expand(tokens: readonly string[], words: Vocabulary, random: Random): string[] {
  const command: string[] = [];
  for (let at = 0; at < tokens.length; at += 1) {
    const token = tokens[at]!;
    if (token === '[' || token === '{') {
      const end = closing(tokens, at);
      const times =
        token === '[' ? random.integer(0, 1) : random.integer(1, random.chance(MANY_SHARE) ? 700 : 3);
      for (let time = 0; time < times; time += 1)
        command.push(...expand(tokens.slice(at + 1, end), words, random));
      at = end;
    } else command.push(wordFor(random.pick(token.split('|')), words, random));
  }
  return command;
}

function closing(tokens: readonly string[], start: number): number {
  let depth = 0;
  return tokens.findIndex((token, at) => {
    if (at < start) return false;
    depth += Number(token === '[' || token === '{') - Number(token === ']' || token === '}');
    return depth === 0;
  });
}

function wordFor(token: string, words: Vocabulary, random: Random): string {
  if (!/^<\w+>$/.test(token)) return token;
  const source = words[token.slice(1, -1)];
  if (source === undefined) throw new Error(`no word ${token}`);
  return typeof source === 'function' ? source(random) : random.pick(source);
}

function spoil(command: string[], random: Random): void {
  const at = random.integer(1, command.length);
  const junk = random.pick(JUNK);
  command.splice(at, ...random.pick<[number, ...string[]]>([[1], [1, junk], [1, junk], [0, junk]]));
}
