/** Converts a step of a run to JSON, as described in docs/internals/simulator.md. Binary data is left out. */

import { roundToThousandth } from '../../../base/text/figures.js';
import { replyToJson } from '../../../base/text/reply-text.js';
import { shardOfGroup } from '../../../contracts/shards/slots.js';
import type { ForwardOutcome, ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { HistoryCommand } from '../../check/history.js';
import type { Step } from '../driver/steps.js';
import type { Transmission } from '../world/network.js';

/** Times are in virtual milliseconds, rounded to microseconds. */
export function stepToJson(step: Step): Record<string, unknown> {
  const common = { timeMs: roundToThousandth(step.timeMs), type: step.type };
  switch (step.type) {
    case 'sent':
    case 'arrived':
      return { ...common, ...transmissionToJson(step.transmission) };
    case 'dropped':
      return { ...common, why: step.why, ...transmissionToJson(step.transmission) };
    case 'event':
      return { ...common, node: step.node, event: step.event };
    case 'process':
      return { ...common, node: step.node, change: step.change, why: step.why };
    case 'fault':
      return { ...common, phase: step.phase, fault: step.fault, struck: step.struck };
    case 'invoked':
      return { ...common, client: step.client, node: step.node, command: commandWords(step.command) };
    case 'completed':
      return {
        ...common,
        client: step.client,
        command: commandWords(step.command),
        reply: replyToJson(step.reply),
      };
    case 'violated':
      return { ...common, ...step.violation, timeMs: common.timeMs };
  }
}

function transmissionToJson({ number, from, to, message }: Transmission): Record<string, unknown> {
  return { number, from, to, message: messageToJson(message) };
}

function messageToJson(message: ReplicaMessage): object {
  switch (message.type) {
    case 'forward':
      return { type: message.type, requestId: message.requestId, term: message.term, count: message.count };
    case 'read':
      return { type: message.type, requestId: message.requestId };
    case 'forwardReply':
    case 'readReply': {
      const toJson = (outcome: ForwardOutcome): object | null =>
        outcome && { value: replyToJson(outcome.value) };
      const following = message.type === 'forwardReply' ? message.following?.map(toJson) : undefined;
      return { type: message.type, requestId: message.requestId, reply: toJson(message.reply), following };
    }
    case 'stream':
      return { ...message, items: message.items.map(replyToJson) };
    case 'shard':
      return { ...messageToJson(message.message), shard: message.shard };
    case 'heartbeats':
      return { type: message.type, messages: message.messages.map(raftToJson) };
    case 'raft':
      return raftToJson(message.message);
    case 'paxos': {
      const { groupId: _, from: __, to: ___, ...content } = message.message;
      return content;
    }
    case 'survey':
    case 'notice':
      return message.message;
    default:
      return message;
  }
}

type Raft = Extract<Transmission['message'], { readonly type: 'raft' }>['message'];

function raftToJson({ groupId, from: _, to: __, ...content }: Raft): Record<string, unknown> {
  const shard = shardOfGroup(groupId);
  const message = shard === null ? content : { ...content, shard };
  if (message.type === 'installSnapshot') return { ...message, data: message.data.length };
  if (message.type !== 'appendEntries') return message;
  const entries = message.entries.map(({ index, term, kind, dataBytes }) => ({
    index,
    term,
    kind,
    dataBytes,
  }));
  return { ...message, entries };
}

/** A list of commands, each a list of words: a single command, or those of a transaction. */
function commandWords(command: HistoryCommand): readonly (readonly string[])[] {
  return command.kind === 'single' ? [command.words] : command.commands;
}
