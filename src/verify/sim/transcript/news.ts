/**
 * Decides which messages are news. Heartbeats, retransmissions, and answers that only confirm known facts
 * would bury the rest.
 */
import type { AppendEntries, AppendEntriesResponse, RaftMessage } from '../../../protocols/raft/messages.js';
import type { Transmission } from '../network.js';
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

  /** Also records the content of the message. `isLost`: it never arrived. */
  isNews(transmission: Transmission, isLost: boolean): boolean {
    if (transmission.message.type === 'paxos') return this.isNewsOfPaxos(transmission, isLost);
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
  private isNewsOfPaxos(transmission: Transmission, isLost: boolean): boolean {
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
  private linkOf({ from, to }: Transmission, term: number): Link {
    const name = `${from} ${to}`;
    const known = this.links.get(name);
    if (known !== undefined && known.term >= term) return known;
    const link = { term, commitIndex: known?.commitIndex ?? 0, matchIndex: 0, shown: new Map() };
    this.links.set(name, link);
    return link;
  }
}
