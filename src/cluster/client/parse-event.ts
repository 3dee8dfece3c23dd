/** Parses what nodes push: JSON in UTF-8. */
import type { Reply } from '../../base/resp/reply.js';
import { tryParseJson } from '../../base/text/json.js';
import type { BallotFact } from '../../contracts/trace/ballots/ballot-fact.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';
import type { SentMessage } from '../../contracts/trace/peer-message.js';
import type { MissedCommands, SeenCommand } from '../../contracts/trace/seen-commands.js';
import type { PlacedStep } from '../../contracts/trace/steps.js';

/** Null if `reply` is not an event. Types that this version does not know are accepted. */
export function parseEvent(reply: Reply | undefined): ClusterEvent | null {
  return parsePushed<ClusterEvent>(reply, 'time');
}

/** Null if `reply` is not a step. */
export function parseStep(reply: Reply | undefined): PlacedStep | null {
  return parsePushed<PlacedStep>(reply, 'timeMs');
}

/** Null if `reply` is not a message between nodes. */
export function parseMessage(reply: Reply | undefined): SentMessage | null {
  const value = parseJson(reply);
  if (typeof value !== 'object' || value === null) return null;
  const { from, message, timeMs, to } = value as Partial<SentMessage>;
  const isMessage = typeof message === 'object' && typeof message.type === 'string';
  return isMessage && typeof from === 'string' && typeof to === 'string' && typeof timeMs === 'number'
    ? (value as SentMessage)
    : null;
}

/** Null if `reply` is nothing that `TRACE BALLOTS` pushes. */
export function parseBallotFact(reply: Reply | undefined): BallotFact | null {
  const value = parseJson(reply) as Partial<BallotFact> | null | undefined;
  return typeof value?.key === 'string' && typeof value.timeMs === 'number' ? (value as BallotFact) : null;
}

/** Null if `reply` is nothing that `TRACE COMMANDS` pushes. */
export function parseSeenCommand(reply: Reply | undefined): SeenCommand | MissedCommands | null {
  const value = parseJson(reply) as SeenCommand | MissedCommands | null | undefined;
  return value?.type === 'command' || value?.type === 'missed' ? value : null;
}

function parsePushed<Pushed>(reply: Reply | undefined, timeField: string): Pushed | null {
  const value = parseJson(reply);
  return isPushed(value, timeField) ? (value as Pushed) : null;
}

/** Undefined if it is not JSON. */
function parseJson(reply: Reply | undefined): unknown {
  if (typeof reply !== 'string') return undefined;
  return tryParseJson(Buffer.from(reply, 'latin1').toString('utf8'));
}

/** Everything that nodes push has a type, a time, a node and a sequence number. */
function isPushed(value: unknown, timeField: string): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const { type, node, sequence, [timeField]: time } = value as Partial<Record<string, unknown>>;
  return (
    typeof type === 'string' &&
    typeof node === 'string' &&
    typeof time === 'number' &&
    typeof sequence === 'number'
  );
}
