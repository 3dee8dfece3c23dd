/** What the model needs to know about a command. */
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { CommandWords } from '../history.js';
import type { Values } from './values.js';

/**
 * - `read`: never changes anything.
 * - `overwrite`: neither the response nor the new values depend on the old ones.
 * - `update`: everything else.
 */
export type Effect = 'read' | 'overwrite' | 'update';

export interface CommandModel {
  /** For example `GET key`. Shown in error messages. */
  readonly usage: string;
  /** Whether the command can have this many words, including its name. */
  readonly takes: (wordCount: number) => boolean;
  /** Any other problem with the words, as the end of a sentence, or null. */
  readonly objection?: (words: CommandWords) => string | null;
  readonly keys: (words: CommandWords) => CommandWords;
  /** `recorded` is the response in the history, for commands that have several right ones. */
  readonly apply: (values: Values, words: CommandWords, recorded?: Reply) => Reply;
  readonly effect: (words: CommandWords) => Effect;
  /** The response, if there is only one, that shows that nothing changed. Errors always do. */
  readonly refusal?: (words: CommandWords) => Reply | undefined;
  /** The only value that the command can leave in its only key, or undefined. */
  readonly assigns?: (words: CommandWords) => BinaryString | null | undefined;
}

export type NamedModel = readonly [name: string, model: CommandModel];

export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');

export const exactly =
  (wordCount: number) =>
  (count: number): boolean =>
    count === wordCount;

export const atLeast =
  (wordCount: number) =>
  (count: number): boolean =>
    count >= wordCount;

export const firstKey = (words: CommandWords): CommandWords => words.slice(1, 2);
export const allKeys = (words: CommandWords): CommandWords => words.slice(1);

/** The keys in `MSET key value …`. */
export const everyOtherKey = (words: CommandWords): CommandWords =>
  words.filter((_, position) => position % 2 === 1);

export const reads = (): Effect => 'read';
export const overwrites = (): Effect => 'overwrite';
export const updates = (): Effect => 'update';

type Details = Partial<Pick<CommandModel, 'objection' | 'keys' | 'refusal'>>;
type Describe = (
  usage: string,
  takes: CommandModel['takes'],
  apply: CommandModel['apply'],
  details?: Details,
) => NamedModel;

/** The first word of `usage` is the name. By default, the first argument is the only key. */
const describing =
  (effect: () => Effect): Describe =>
  (usage, takes, apply, details) => [
    usage.split(' ')[0] ?? '',
    { usage, takes, apply, effect, keys: firstKey, ...details },
  ];

export const reader: Describe = describing(reads);
export const updater: Describe = describing(updates);
