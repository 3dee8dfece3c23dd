/**
 * Decides which messages are news. Heartbeats, retransmissions, and answers that only confirm known facts
 * would bury the rest.
 */

import type { AppendEntries, AppendEntriesResponse, RaftMessage } from '../../../protocols/raft/messages.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { Transmission } from '../world/network.js';
import { messageLabel } from './message-label.js';

/** The latest facts sent in one direction between two nodes. */
interface Link {
  term: number;
  commitIndex: number;
  matchIndex: number;
  /** Labels already shown. For Raft, the last one of each message type. */
  readonly shown: Map<string, string>;
}

/** Messages about votes, entries and snapshots are retransmitted unchanged; every other message is news. */
const RETRANSMITTED: ReadonlySet<RaftMessage['type']> = new Set<RaftMessage['type']>([
  'requestVote',
  'requestVoteResponse',
  'appendEntries',
  'appendEntriesResponse',
  'installSnapshot',
  'installSnapshotResponse',
]);

export class News {
  private readonly links = new Map<string, Link>();

  /** What is news in a message, which may carry several; null if nothing. `isLost`: it never arrived. */
  newsIn(transmission: Transmission, isLost: boolean): ReplicaMessage | null {
    const { message } = transmission;
    const isNews = (part: ReplicaMessage): boolean => this.isNews({ ...transmission, message: part }, isLost);
    if (message.type === 'heartbeats') {
      const messages = message.messages.filter((each) => isNews({ type: 'raft', message: each }));
      return messages.length === 0 ? null : { ...message, messages };
    }
    if (message.type !== 'news') return isNews(message) ? message : null;
    const shards = message.shards.filter((each) => isNews({ type: 'news', shards: [each] }));
    return shards.length === 0 ? null : { ...message, shards };
  }

  /** Also records the content of the message. */
  isNews(transmission: Transmission, isLost: boolean): boolean {
    if (transmission.message.type === 'paxos' || transmission.message.type === 'news')
      return this.isFirst(transmission, isLost);
    if (transmission.message.type !== 'raft') return true;
    const { message } = transmission.message;
    if (!RETRANSMITTED.has(message.type)) return true;
    const link = this.linkOf(transmission, message.term);
    if (message.type === 'appendEntries' && message.entries.length === 0) {
      return !isLost && this.isNewCommit(link, message);
    }
    if (message.type === 'appendEntriesResponse' && message.success) {
      return !isLost && this.isNewMatch(link, message);
    }
    const text = `${messageLabel(transmission.message)} ${isLost}`;
    const isNew = link.shown.get(message.type) !== text;
    link.shown.set(message.type, text);
    if (isNew && !isLost && message.type === 'appendEntries') this.isNewCommit(link, message);
    return isNew;
  }

  /**
   * Retransmissions are not news, and neither are `chosen` messages: the reply to the client shows the same.
   */
  private isFirst(transmission: Transmission, isLost: boolean): boolean {
    const { message } = transmission;
    if (message.type === 'paxos' && message.message.type === 'chosen') return false;
    const link = this.linkOf(transmission, 0);
    const text = `${messageLabel(message)} ${isLost}`;
    const isNew = !link.shown.has(text);
    link.shown.set(text, text);
    return isNew;
  }

  private isNewCommit(link: Link, { leaderCommit }: AppendEntries): boolean {
    if (leaderCommit <= link.commitIndex) return false;
    link.commitIndex = leaderCommit;
    return true;
  }

  private isNewMatch(link: Link, { matchIndex }: AppendEntriesResponse): boolean {
    if (matchIndex <= link.matchIndex) return false;
    link.matchIndex = matchIndex;
    return true;
  }

  /** Each new term starts over: what a follower confirms to a new leader is news. */
  private linkOf({ from, message, to }: Transmission, term: number): Link {
    const name = `${from} ${to} ${message.type === 'raft' ? message.message.groupId : ''}`;
    const known = this.links.get(name);
    if (known !== undefined && known.term >= term) return known;
    const link = { term, commitIndex: known?.commitIndex ?? 0, matchIndex: 0, shown: new Map() };
    this.links.set(name, link);
    return link;
  }
}
