/** A fingerprint of a run, computed step by step. Runs with the same digest are identical. */
import { ErrorReply, type Reply, SimpleString } from '../../../base/resp/reply.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import type { GroupMessage } from '../../../server/replica/contract/replica-message.js';
import type { Transmission } from '../world/network.js';
import type { Step } from './steps.js';

export class TraceDigest {
  private high = 0xdeadbeef | 0;
  private low = 0x41c6ce57 | 0;

  /** Takes any finite number. Fractions are rounded to millionths. */
  add(value: number): void {
    this.mix(value | 0);
    const rest = value - (value | 0);
    if (rest !== 0) this.mix(Math.round(rest * 1_000_000) % 0x7fffffff);
  }

  addText(text: string): void {
    for (let place = 0; place < text.length; place += 1) this.mix(text.charCodeAt(place));
    this.mix(text.length);
  }

  /** Sixteen hexadecimal digits. */
  toString(): string {
    return hexadecimal(finish(this.high, this.low)) + hexadecimal(finish(this.low, this.high));
  }

  private mix(value: number): void {
    this.high = Math.imul(this.high ^ value, 0x9e3779b1);
    this.high = (this.high << 13) | (this.high >>> 19);
    this.low = Math.imul(this.low ^ value, 0x5f356495);
    this.low = (this.low << 15) | (this.low >>> 17);
  }
}

function finish(value: number, other: number): number {
  const mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b) ^ Math.imul(other ^ (other >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

function hexadecimal(value: number): string {
  return value.toString(16).padStart(8, '0');
}

/** Adds a step with all its relevant content. */
export function digestStep(digest: TraceDigest, step: Step): void {
  digest.add(step.timeMs);
  digest.addText(step.type);
  switch (step.type) {
    case 'sent':
      digestTransmission(digest, step.transmission);
      break;
    case 'arrived':
    case 'dropped':
      digest.add(step.transmission.number);
      break;
    case 'event':
      digest.addText(step.node);
      digest.addText(step.event.type);
      if ('term' in step.event) digest.add(step.event.term ?? 0);
      break;
    case 'process':
      digest.addText(step.node);
      digest.addText(step.change);
      break;
    case 'fault':
      digest.addText(step.fault.name);
      for (const node of step.struck) digest.addText(node);
      break;
    case 'invoked':
    case 'completed':
      digest.addText(step.client);
      if (step.type === 'completed') digest.addText(replyText(step.reply));
      break;
    case 'violated':
      digest.addText(step.violation.message);
      break;
  }
}

/** Enough of a reply to distinguish it from others. */
function replyText(reply: Reply): string {
  if (reply instanceof ErrorReply) return reply.message;
  if (reply instanceof SimpleString) return reply.text;
  return Array.isArray(reply) ? reply.map(replyText).join(' ') : String(reply);
}

function digestTransmission(digest: TraceDigest, { number, from, to, message }: Transmission): void {
  digest.add(number);
  digest.addText(from);
  digest.addText(to);
  if (message.type === 'raft') digestMessage(digest, message.message);
  else if (message.type === 'paxos') digestPaxos(digest, message.message);
  else if (message.type === 'survey' || message.type === 'notice') digest.addText(message.message.type);
  else if (message.type === 'heartbeats') for (const each of message.messages) digestMessage(digest, each);
  else if (message.type === 'news') for (const { commitIndex } of message.shards) digest.add(commitIndex);
  else if (message.type === 'shard') digestRequest(digest, message.message);
  else digestRequest(digest, message);
}

function digestRequest(digest: TraceDigest, message: GroupMessage): void {
  digest.add(message.type === 'stream' ? message.streamId : message.requestId);
}

function digestPaxos(digest: TraceDigest, message: PaxosMessage): void {
  digest.addText(message.type);
  if ('key' in message) digest.addText(message.key);
  if ('ballot' in message) digest.add(message.ballot.counter);
  if (message.type === 'accept') digest.addText(message.value.state ?? '');
  if (message.type === 'promise') digest.add(message.accepted?.ballot.counter ?? 0);
  if (message.type === 'rejected') digest.add(message.promised?.counter ?? 0);
  if ('age' in message) digest.add(message.age);
}

function digestMessage(digest: TraceDigest, message: RaftMessage): void {
  digest.addText(message.type);
  digest.add(message.term);
  if (message.type === 'appendEntries') {
    digest.add(message.prevLogIndex);
    digest.add(message.entries.length);
    digest.add(message.leaderCommit);
  } else if (message.type === 'appendEntriesResponse') {
    digest.add(message.matchIndex);
    digest.add(message.hintIndex);
  } else if (message.type === 'requestVoteResponse') digest.add(message.granted ? 1 : 0);
}
