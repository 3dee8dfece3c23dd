/** Takes a line of a node's stdout apart, as a message of Maelstrom's protocol. */
import { attempt } from '../../base/errors/user-error.js';
import { isObject } from '../../base/text/json.js';
import { type Body, NODE_NAME } from './reader/reading.js';

/** Deeper values could not be written to the recording. */
const isWritable = (value: unknown): boolean => attempt(() => JSON.stringify(value)) !== undefined;

/** Threads that write a message and its line break separately can put two messages on one line. That harms nobody. */
export function messagesIn(line: string): readonly string[] {
  const parts = line.split(/(?<=\})(?=\{)/);
  return parts.length > 1 && parts.every((part) => typeof parseLine(part) !== 'string') ? parts : [line];
}

/** The message, or the first thing that it lacks. */
export function parseLine(
  line: string,
):
  | { readonly to: string; readonly body: Body; readonly hasId: boolean }
  | 'json'
  | 'src'
  | 'dest'
  | 'body'
  | 'type' {
  const parsed: unknown = attempt(() => JSON.parse(line));
  if (!isObject(parsed) || !isWritable(parsed)) return 'json';
  const { body, dest, src } = parsed;
  if (!isObject(body)) return 'body';
  if (typeof src !== 'string') return 'src';
  if (typeof dest !== 'string') return 'dest';
  // Only clients need a type. What nodes tell each other is their own matter.
  return typeof body.type === 'string' || NODE_NAME.test(dest)
    ? { to: dest, body, hasId: 'id' in parsed }
    : 'type';
}
