/** A router whose view of its group, replica, link and clock are set by a test. Each write is known by a digit. */

import { itemsOf } from '../../../../../../src/base/bytes/runs.js';
import { ErrorReply, type Reply } from '../../../../../../src/base/resp/reply.js';
import { EntryKind, LogEntry } from '../../../../../../src/protocols/consensus/types.js';
import type { Answer } from '../../../../../../src/server/replica/contract/engine.js';
import type {
  Forward,
  ForwardOutcome,
  ForwardReminder,
} from '../../../../../../src/server/replica/contract/replica-message.js';
import { StepFeed } from '../../../../../../src/server/replica/contract/step-feed.js';
import type { GroupView } from '../../../../../../src/server/replica/engines/raft/writes/forwarded-writes.js';
import type { WriteBatch } from '../../../../../../src/server/replica/engines/raft/writes/write-batch.js';
import {
  type LocalReplica,
  WriteRouter,
} from '../../../../../../src/server/replica/engines/raft/writes/write-router.js';
import { decodeCommand, encodeCommand } from '../../../../../../src/server/store/codec/command-codec.js';
import type { Requester, SingleCommand } from '../../../../../../src/server/store/command.js';
import { Receipts } from '../../../../../../src/server/store/receipts/receipts.js';
import { LogSearchProtocol } from '../../../../../../src/verify/sim/scenario/cluster/log-search-protocol.js';

export const ELECTION_MS = 300;
export const REQUEST_MS = 3000;
/** The router's numbers begin after this, since its random numbers are 0. */
const INCARNATION = 0;

function commandOf(number: number): SingleCommand {
  return { kind: 'single', database: 0, arguments: ['INCR', String(number)] };
}

function numberIn(payload: Uint8Array): string {
  const { command } = decodeCommand(payload);
  return command.kind === 'single' ? String(command.arguments[1]) : 'nothing';
}

/** An entry of term 1 with the command of that write. */
export function entryOf(index: number, number: number, kind: EntryKind = EntryKind.Command): LogEntry {
  return new LogEntry(index, 1, kind, encodeCommand(commandOf(number), 0));
}

export class Route {
  nowMs = 0;
  known: GroupView = { leader: 'n2', term: 1, commitIndex: 4 };
  core: LocalReplica['core'] | null = null;
  isServing = true;
  isLinked = true;
  hasUndecidedWrites = false;
  /** Otherwise each write is routed at once, as if it had a turn to itself. */
  collectsWrites = false;
  /** Where each write went, in order. */
  readonly sent: string[] = [];
  readonly forwards: Forward[] = [];
  readonly reminders: ForwardReminder[] = [];
  readonly replies: string[] = [];
  readonly errors: string[] = [];
  /** The writes that the replica has not proposed. It keeps them, as the memory gate may. */
  readonly held: WriteBatch[] = [];
  /** The unanswered reads of the receipts from another node. */
  readonly reads: Answer[] = [];
  readonly receipts: Receipts = new Receipts();
  readonly router: WriteRouter;

  constructor(hasIds = true) {
    this.router = new WriteRouter({
      writeProtocol: hasIds ? undefined : (forwarded) => new LogSearchProtocol(forwarded),
      self: 'n1',
      host: {
        nowMs: () => this.nowMs,
        random: () => 0,
        steps: new StepFeed('n1', () => 0),
      },
      requestMs: REQUEST_MS,
      electionMs: ELECTION_MS,
      replica: () => this.replica,
      serving: () => (this.isServing ? this.replica : null),
      known: () => this.known,
      flushSoon: () => this.collectsWrites || this.router.flush(),
      send: (to, message) => this.send(to, message),
      read: (_command, answer) => this.reads.push(answer),
    });
  }

  write(number: number, requester?: Requester, then?: () => void): void {
    this.router.write({ ...commandOf(number), requester }, (reply) => {
      if (reply instanceof ErrorReply) this.errors.push(`${number}: ${reply.code}`);
      else this.replies.push(`${number}: ${String(reply)}`);
      then?.();
    });
  }

  lead(term: number): void {
    this.known = { leader: 'n1', term, commitIndex: 9 };
    this.core = { ...this.known, role: 'leader' };
  }

  follow(leader: string | null, term: number): void {
    this.known = { leader, term, commitIndex: 4 };
    this.core = { ...this.known, role: 'follower' };
  }

  tickAt(nowMs: number): void {
    this.nowMs = nowMs;
    this.router.update();
  }

  /** Requests are numbered from 1 in the order in which writes were forwarded. */
  answer(requestId: number, reply: ForwardOutcome, leader = 'n2'): void {
    this.router.receive(leader, { type: 'forwardReply', requestId, reply });
  }

  miss(requestId: number): void {
    this.router.receive('n2', { type: 'forwardGap', requestId, count: 1 });
  }

  /** The request was applied after the commit index at which it was sent. */
  keepReceipt(number: number, reply: Reply): void {
    this.receipts.ofNodes.keep({ sender: INCARNATION, number, firstOpen: 1 }, 4 + number, reply, 0);
  }

  answerRead(reply: Reply = this.receipts.describeNode(INCARNATION)): void {
    this.reads.shift()?.(reply);
  }

  /** The replica applies the first entry of `term`, after these. */
  beginTerm(term: number, entries: readonly LogEntry[] = [], firstLogIndex = 1): void {
    const committedEntries = (from: number): LogEntry[] => entries.filter(({ index }) => index >= from);
    this.router.termBegan(term, { firstLogIndex, committedEntries }, this.receipts.ofNodes);
  }

  private send(to: string, message: Forward | ForwardReminder): boolean {
    if (!this.isLinked) return false;
    if (message.type === 'forwardReminder') this.reminders.push(message);
    else {
      const { count, payload } = message;
      for (const each of count === undefined ? [payload] : itemsOf(payload))
        this.sent.push(`${numberIn(each)} to ${to}`);
      this.forwards.push(message);
    }
    return true;
  }

  private get replica(): LocalReplica | null {
    const add = (write: WriteBatch): void => {
      this.sent.push(`${numberIn(write.payload)} to the replica`);
      this.held.push(write);
    };
    const { hasUndecidedWrites, held } = this;
    const proposer = {
      add,
      flush: () => {},
      stop: () => {},
      hasUndecidedWrites,
      get hasWrites() {
        return held.length > 0;
      },
    };
    return this.core && { core: this.core, proposer };
  }
}
