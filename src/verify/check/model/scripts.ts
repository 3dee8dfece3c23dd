/**
 * The scripts that the model knows: those of the workloads. It has no interpreter, so each script stands beside what it must do.
 * They expect keys of the right type.
 */
import type { Reply } from '../../../base/resp/reply.js';
import type { CommandWords } from '../history.js';
import { pop } from './collections/lists.js';
import { sadd, spop } from './collections/sets.js';
import { entriesOf, xadd } from './collections/streams.js';
import { atLeast, type NamedModel, updater } from './command-model.js';
import { add } from './counters.js';
import type { Values } from './values.js';

interface KnownScript {
  readonly text: string;
  readonly keyCount: number;
  readonly argumentCount: number;
  /** `words` are the keys, then the arguments. */
  readonly apply: (values: Values, words: CommandWords, recorded: Reply | undefined) => Reply;
}

const SCRIPTS = {
  /** Loses increments unless reading and writing are one step. */
  increment: {
    text: "local n = (redis.call('GET', KEYS[1]) or 0) + 1 redis.call('SET', KEYS[1], n) return n",
    keyCount: 1,
    argumentCount: 0,
    apply: (values, [key = '']) => add(values, key, 1n),
  },
  /** Moves a job from a list to a set, as a queue does. */
  claim: {
    text: "local job = redis.call('LPOP', KEYS[1]) if job then redis.call('SADD', KEYS[2], job) end return job",
    keyCount: 2,
    argumentCount: 0,
    apply: (values, [list = '', set = '']) => {
      const job = pop(values, list, 'LEFT');
      if (job !== null) sadd(values, ['SADD', set, job]);
      return job;
    },
  },
  /** Depends on chance. */
  draw: {
    text: "return redis.call('SPOP', KEYS[1])",
    keyCount: 1,
    argumentCount: 0,
    apply: (values, [key = ''], recorded) => spop(values, key, recorded),
  },
  /** Depends on the clock and on chance, but returns only what does not: the oldest value that it has kept. */
  stamp: {
    text:
      "redis.call('XADD', KEYS[1], 'MAXLEN', 3, '*', 'value', ARGV[1], 'luck', math.random(1000000)) " +
      "return redis.call('XRANGE', KEYS[1], '-', '+')[1][2][2]",
    keyCount: 1,
    argumentCount: 1,
    apply: (values, [key = '', value = '']) => {
      xadd(values, ['XADD', key, 'MAXLEN', '3', '0-*', 'value', value]);
      return entriesOf(values, key)[0]?.[1][1] ?? null;
    },
  },
  /** Publishes the result of a write, so that a subscriber can tell whether it was committed. */
  announce: {
    text: "local n = redis.call('INCR', KEYS[1]) redis.call('PUBLISH', ARGV[1], ARGV[2] .. ' ' .. n) return n",
    keyCount: 1,
    argumentCount: 2,
    apply: (values, [key = '']) => add(values, key, 1n),
  },
} as const satisfies Readonly<Record<string, KnownScript>>;

export type ScriptName = keyof typeof SCRIPTS;

const NAMES = new Map<string, ScriptName>(
  (Object.keys(SCRIPTS) as readonly ScriptName[]).map((name) => [SCRIPTS[name].text, name]),
);

/** `words` are the keys, then the arguments. */
export function scriptCall(name: ScriptName, ...words: CommandWords): CommandWords {
  return ['EVAL', SCRIPTS[name].text, String(SCRIPTS[name].keyCount), ...words];
}

/** Undefined for any other command or script. */
export function scriptNameOf([command, text = '']: CommandWords): ScriptName | undefined {
  return command === 'EVAL' ? NAMES.get(text) : undefined;
}

function scriptOf(words: CommandWords): KnownScript | undefined {
  const name = scriptNameOf(words);
  return name === undefined ? undefined : SCRIPTS[name];
}

function objection(words: CommandWords): string | null {
  const script = scriptOf(words);
  if (script === undefined) return 'has an unknown script: record the commands that it ran as a transaction';
  const { keyCount, argumentCount } = script;
  const isRight = words[2] === String(keyCount) && words.length === 3 + keyCount + argumentCount;
  return isRight ? null : 'has the wrong number of keys or arguments for its script';
}

export const scriptModels: readonly NamedModel[] = [
  updater(
    'EVAL script count key … argument …, with a script of "conclave torture"',
    atLeast(4),
    (values, words, recorded) => scriptOf(words)?.apply(values, words.slice(3), recorded) ?? null,
    { objection, keys: (words) => words.slice(3, 3 + Number(words[2])), refusal: () => null },
  ),
];
