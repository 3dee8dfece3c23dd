/** Faults for single commands. Every node has the whole rule, since a client may connect to any. */

import { parseChoice, suggest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { COMMAND_NAMES, describedCommand } from '../../../base/resp/catalog/catalog.js';
import { closestCommand, missingCommand, notSupported } from '../../../base/resp/catalog/missing-commands.js';
import { calledIn, specify } from '../../../base/resp/catalog/specification.js';
import { parseWhole } from '../../../base/text/duration.js';
import {
  COMMAND_CLASSES,
  type CommandEffect,
  type CommandMatch,
  type CommandRule,
  REDIS_ERRORS,
  type RedisErrorName,
  strikesReply,
} from '../command-rule.js';
import type { FaultKind, FaultWords, Rules } from '../fault-kind.js';
import { isToolCommand } from '../tool-commands.js';
import { parseDelay, parseProbability } from './links.js';

const EFFECTS = {
  'lose-reply': 'the command and its pipeline are carried out; the connection closes before any reply',
  'lose-request': 'it is not carried out; the connection closes',
  failover: 'a failover happens just before it, as with "fault failover"',
  delay: 'it is carried out; its reply is late by the given time',
  error: 'it is not carried out, and gets the named error of Redis',
  'lose-write': 'it gets the reply that it would have had, takes no effect, and the connection closes',
  'lose-later-replies': 'it is carried out; the connection closes after the earlier replies of its pipeline',
  silence: 'like lose-reply, but the connection stays open and never answers again',
  'cut-off': 'its client seems to die: it and all later commands of the connection get an error',
  expire: 'its keys that have a time to live expire just before it',
  'steal-lock': 'its keys that hold a string with a time to live get another owner just before it',
  'stale-read': 'the read sees what its keys held at an earlier read, which --skip let pass',
  'forget-scripts': 'the server forgets all scripts just before it',
} as const satisfies Record<CommandEffect['type'], string>;
const EFFECT_NAMES = Object.keys(EFFECTS) as readonly CommandEffect['type'][];
const ERROR_NAMES = Object.keys(REDIS_ERRORS) as readonly RedisErrorName[];

const MATCHES = `a command such as INCRBY or 'XGROUP|CREATE', ${COMMAND_CLASSES.join(', ')}, or script:SHA`;
/** A longer pattern could keep a node busy with each command. */
const PATTERN_LENGTH_MAX = 512;
const DEFAULT_SEED = 1;

const parseCount = (text: string): number => parseWhole(text, 0, Number.MAX_SAFE_INTEGER);
const parseTimes = (text: string): number => parseWhole(text, 1, Number.MAX_SAFE_INTEGER);

export const command: FaultKind<Rules> = {
  name: 'command',
  summary: 'Strike single commands of an application: lose, delay or refuse them.',
  details: [
    ...Object.entries(EFFECTS).map(([name, effect]) => `${name}: ${effect}`),
    '',
    'Counts hold for the whole cluster. The commands of conclave itself are never struck.',
  ].join('\n'),
  examples: [
    "command INCRBY lose-reply --key 'till:*' --skip 2 --times 1",
    'command @write error READONLY --for 5s',
    'command GET delay 2s --probability 10% --seed 7',
    'command script:4e6d8fc8 lose-request --times 1',
  ],
  arguments: [
    { name: 'match', description: `What to strike: ${MATCHES}.`, isRequired: true },
    { name: 'effect', description: 'What happens.', isRequired: true, choices: EFFECT_NAMES },
    {
      name: 'value',
      description: `For delay, a time such as 2s. For error, one of: ${ERROR_NAMES.join(', ')}.`,
      isRequired: false,
    },
  ],
  options: {
    key: {
      description: 'Only commands with a key that matches this pattern, as in KEYS.',
      value: { name: 'GLOB', parse: parseKeyPattern },
    },
    skip: {
      description: 'Let this many matching commands pass first.',
      value: { name: 'COUNT', parse: parseCount },
    },
    'skip-nil': {
      description:
        'Neither strike nor count a command whose reply is nil or an empty list, such as a poll that finds nothing.',
      value: null,
    },
    times: {
      description: 'Strike at most this often; by default, without a limit.',
      value: { name: 'COUNT', parse: parseTimes },
    },
    probability: {
      description: 'Strike only this share of the matching commands, such as 0.1 or 10%.',
      value: { name: 'P', parse: parseProbability },
    },
    seed: {
      description: `Decides which commands --probability strikes; ${DEFAULT_SEED} by default.`,
      value: { name: 'SEED', parse: parseCount },
    },
  },
  plan: async (words, { members }) => {
    const rule = ruleOf(words);
    checkWrites(rule);
    checkReads(rule);
    return { parts: new Map(members.map((node) => [node, [{ of: 'commands', rule }]])), slot: slotOf(rule) };
  },
};

export function ruleOf({ arguments: [match = '', effect = '', value], options }: FaultWords): CommandRule {
  const option = <Value>(name: string, parse: (text: string) => Value): Value | null => {
    const text = options.get(name);
    return text === undefined ? null : parse(text);
  };
  if (options.has('skip-nil') && !strikesReply(parseEffect(effect, value)))
    throw usageError(
      'USAGE',
      `--skip-nil needs an effect on the reply, and ${effect} is not one.`,
      'For example: command LPOP lose-reply --skip-nil',
    );
  return {
    match: parseMatch(match),
    key: option('key', parseKeyPattern),
    effect: parseEffect(effect, value),
    skip: option('skip', parseCount) ?? 0,
    ...(options.has('skip-nil') && { skipsNil: true }),
    times: option('times', parseTimes),
    probability: option('probability', parseProbability) ?? 1,
    seed: option('seed', parseCount) ?? DEFAULT_SEED,
  };
}

function checkWrites({ effect, match }: CommandRule): void {
  if (effect.type !== 'lose-write' || match.type === 'script') return;
  const [name = ''] = match.name.split('|');
  if (['@write', '@script', 'EXEC'].includes(name) || describedCommand(name)?.kind === 'write') return;
  throw usageError(
    'NOT_A_WRITE',
    `${match.name} writes nothing, so it has no write to lose.`,
    'Name a write, EXEC, @write or a script. For other commands, use lose-reply or lose-request.',
  );
}

function checkReads({ effect, match }: CommandRule): void {
  if (effect.type !== 'stale-read' || isRead(match)) return;
  throw usageError(
    'NOT_A_READ',
    `stale-read needs a command that only reads keys, and ${match.type === 'script' ? 'a script' : match.name} is not one.`,
    'Name a read or @read. For example: command GET stale-read --skip 1',
  );
}

function isRead(match: CommandMatch): boolean {
  if (match.type !== 'name') return match.type === 'class' && match.name === '@read';
  const [name = '', subcommand] = match.name.split('|');
  const described = describedCommand(name);
  if (described === undefined) return false;
  const subcommands =
    subcommand === undefined ? ['', ...Object.keys(described.subcommands ?? {})] : [subcommand];
  return subcommands.some((each) => calledIn(specify(described), [name, each]).flags.includes('readonly'));
}

/** Another delay, limit or probability for the same commands replaces the earlier one. */
function slotOf({ effect, key, match, skip }: CommandRule): string {
  return `command ${JSON.stringify([match, key, skip, effect.type === 'delay' ? effect.type : effect])}`;
}

export function parseMatch(text: string): CommandMatch {
  if (text.startsWith('@')) return { type: 'class', name: parseChoice(text, COMMAND_CLASSES) };
  if (!/^script:/i.test(text)) return { type: 'name', name: parseCommandName(text) };
  const sha = text.slice('script:'.length).toLowerCase();
  if (/^[\da-f]{1,40}$/.test(sha)) return { type: 'script', sha };
  throw usageError(
    'BAD_SCRIPT',
    `${quoted(sha)} is not the SHA1 of a script, or its start.`,
    'For example: script:4e6d8fc8. For every script: @script',
  );
}

function parseCommandName(text: string): string {
  const [name = '', ...rest] = text.toUpperCase().split('|');
  const missing = missingCommand([name, ...rest]);
  if (missing !== null) throw usageError('UNKNOWN_COMMAND', `${notSupported(missing)}.`, `Name ${MATCHES}.`);
  const described = describedCommand(name);
  if (described === undefined) {
    const meant = closestCommand(name, [...COMMAND_NAMES, ...COMMAND_CLASSES]);
    const hint = `${meant === null ? '' : `Did you mean ${meant}? `}Name ${MATCHES}.`;
    throw usageError('UNKNOWN_COMMAND', `Unknown command ${quoted(text)}.`, hint);
  }
  if (isToolCommand(name))
    throw usageError(
      'UNKNOWN_COMMAND',
      `${name} belongs to conclave and is never struck.`,
      `Name ${MATCHES}.`,
    );
  if (rest.length === 0) return name;
  const full = [name, ...rest].join('|');
  const known = Object.keys(described.subcommands ?? {}).map((each) => `${name}|${each}`);
  if (known.includes(full)) return full;
  throw usageError(
    'UNKNOWN_COMMAND',
    `Unknown subcommand ${quoted(text)}.`,
    suggest(full, [name, ...known], 'Choices'),
  );
}

export function parseEffect(text: string, value: string | undefined): CommandEffect {
  const type = parseChoice(text, EFFECT_NAMES);
  if (type === 'delay') {
    if (value !== undefined) return { type, delayMs: parseDelay(value) };
    throw usageError('NO_DELAY', 'The delay is missing.', 'For example: command GET delay 2s');
  }
  if (type === 'error') {
    if (value !== undefined) return { type, name: parseChoice(value, ERROR_NAMES) };
    throw usageError(
      'MISSING_ARGUMENT',
      'The name of the error is missing.',
      `Choices: ${ERROR_NAMES.join(', ')}.`,
    );
  }
  if (value === undefined) return { type };
  throw usageError(
    'TOO_MANY_WORDS',
    `${type} does not take ${quoted(value)}.`,
    'To limit the fault, use --times 1 or --for 10s.',
  );
}

export function parseKeyPattern(text: string): string {
  const problem = patternProblem(text);
  if (problem === null) return text;
  throw usageError(
    'BAD_PATTERN',
    `The pattern ${quoted(text)} ${problem}.`,
    "A pattern may have * for any text, ? for one byte, [a-z] for one of several, \\* for the sign itself, and \\xff for a byte. Example: 'till:*'",
  );
}

/** For what deletes or changes keys. An empty prefix is more often an unset variable than a wish to strike all keys. */
export function parseKeyPrefix(text: string): string {
  if (text !== '') return text;
  throw usageError('BAD_PATTERN', 'The prefix is empty.', "If you mean all keys, use --match '*'.");
}

export function patternProblem(text: string): string | null {
  if (text === '') return 'is empty';
  if (text.length > PATTERN_LENGTH_MAX) return `is longer than ${PATTERN_LENGTH_MAX} characters`;
  const signs = text.replaceAll(/\\./gs, '_');
  if (signs.endsWith('\\')) return 'ends with a backslash';
  return signs.lastIndexOf('[') > signs.lastIndexOf(']') ? 'has a [ without a ]' : null;
}
