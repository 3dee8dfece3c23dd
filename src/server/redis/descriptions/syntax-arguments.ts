/**
 * Parses the syntax of a command (`key value [EX seconds|PX milliseconds]`) into the `arguments` of COMMAND
 * DOCS, from which redis-cli makes its hints. Words in capitals are typed literally, brackets mark optional
 * parts, bars separate alternatives, and `…` repeats the argument or the pair before it.
 */
import { MapReply, type Reply, SetReply, SimpleString } from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';

interface Argument {
  readonly name: string;
  readonly type: string;
  readonly token: string | null;
  readonly parts: readonly Argument[];
  readonly isOptional: boolean;
  readonly isMultiple: boolean;
}

const TYPES: readonly (readonly [names: RegExp, type: string])[] = [
  [/^(key|new-key|source|destination)$/, 'key'],
  [
    /^(seconds|milliseconds|index|offset|number|length|replicas|start|end|cursor|version|decrement)$/,
    'integer',
  ],
  [/^unix-time/, 'unix-time'],
  [/^pattern$/, 'pattern'],
];

/** Null if the command takes no arguments. */
export function documentedArguments(syntax: string): Reply {
  return syntax === '' ? null : sequence(syntax).map(toReply);
}

function sequence(text: string): Argument[] {
  const found: Argument[] = [];
  let token: string | null = null;
  for (const word of splitWords(text)) {
    if (word === '…') repeat(found);
    else if (word.startsWith('[')) found.push({ ...oneOf(word.slice(1, -1)), isOptional: true });
    else if (word.includes('|')) found.push(oneOf(word));
    else if (token === null && isToken(word)) token = word;
    else {
      found.push(plain(word, typeOf(word), token));
      token = null;
    }
  }
  if (token !== null) found.push(plain(token.toLowerCase(), 'pure-token', token));
  return found;
}

/** Splits at spaces outside brackets. */
function splitWords(text: string): readonly string[] {
  return text.match(/\[[^\]]*\]|[^ ]+/g) ?? [];
}

function isToken(word: string): boolean {
  return /^[A-Z-]+$/.test(word);
}

/** Alternatives separated by bars, or without a bar a single argument or a block of several. */
function oneOf(text: string): Argument {
  const [, token, words] = /^([A-Z]+) ([A-Z]+\|[A-Z|]+)$/.exec(text) ?? [];
  if (token !== undefined && words !== undefined) return { ...oneOf(words), token };
  const alternatives = text.split('|').map((each) => block(sequence(each), 'options'));
  const [only, ...others] = alternatives;
  if (only !== undefined && others.length === 0) return only;
  return { ...plain('option', 'oneof', null), parts: alternatives };
}

function block(parts: readonly Argument[], name: string): Argument {
  const [only, ...others] = parts;
  // redis-cli crashes at its start if it is told of an empty block.
  invariant(only !== undefined, 'the syntax of a command has an empty alternative');
  return others.length === 0 ? only : { ...plain(name, 'block', null), parts };
}

/** Marks the last argument as repeatable, or the last two if they are a pair. */
function repeat(found: Argument[]): void {
  const isPair = found.at(-1)?.name === 'value' || found.at(-2)?.name === 'score';
  const parts = found.splice(isPair ? -2 : -1);
  found.push({ ...block(parts, 'data'), isMultiple: true });
}

function plain(name: string, type: string, token: string | null): Argument {
  return { name, type, token, parts: [], isOptional: false, isMultiple: false };
}

function typeOf(name: string): string {
  return TYPES.find(([names]) => names.test(name))?.[1] ?? 'string';
}

function toReply({ name, type, token, parts, isOptional, isMultiple }: Argument): Reply {
  const flags = [...(isOptional ? ['optional'] : []), ...(isMultiple ? ['multiple'] : [])];
  return new MapReply([
    ['name', name],
    ['type', type],
    ...(token === null ? [] : [['token', token] as const]),
    ...(flags.length === 0
      ? []
      : [['flags', new SetReply(flags.map((flag) => new SimpleString(flag)))] as const]),
    ...(parts.length === 0 ? [] : [['arguments', parts.map(toReply)] as const]),
  ]);
}
