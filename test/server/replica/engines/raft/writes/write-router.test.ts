/** No write overtakes an earlier one, or is done twice, while the way to its group changes. Real moves rarely hit these moments. */
import { expect, it } from 'vitest';
import { ErrorReply, OK } from '../../../../../../src/base/resp/reply.js';
import { EntryKind, LogEntry } from '../../../../../../src/protocols/consensus/types.js';
import { StepFeed } from '../../../../../../src/server/replica/contract/step-feed.js';
import type { WriteBatch } from '../../../../../../src/server/replica/engines/raft/writes/write-batch.js';
import {
  type GroupView,
  type LocalReplica,
  WriteRouter,
} from '../../../../../../src/server/replica/engines/raft/writes/write-router.js';
import { encodeCommand } from '../../../../../../src/server/store/codec/command-codec.js';
import { ReceiptTable } from '../../../../../../src/server/store/receipts/receipt-table.js';

function commandOf(number: number) {
  return { kind: 'single', database: 0, arguments: ['INCR', String(number)] } as const;
}

function numberIn(payload: Uint8Array): string {
  return String.fromCharCode(payload.at(-1) ?? 0);
}

class Route {
  nowMs = 0;
  /** Writes have no ids in this version. */
  version = 9;
  known: GroupView = { leader: 'n2', term: 1, commitIndex: 4 };
  core: LocalReplica['core'] | null = null;
  isServing = true;
  /** Where each write went, in order. */
  readonly sent: string[] = [];
  readonly requests: number[] = [];
  readonly errors: string[] = [];
  /** The writes that the replica has not proposed. It keeps them, as the memory gate may. */
  readonly held: WriteBatch[] = [];
  readonly router: WriteRouter = new WriteRouter({
    self: 'n1',
    host: {
      clusterVersion: () => this.version,
      nowMs: () => this.nowMs,
      random: () => 0,
      steps: new StepFeed('n1', () => 0),
    },
    requestMs: 3000,
    electionMs: 300,
    replica: () => this.replica,
    serving: () => (this.isServing ? this.replica : null),
    known: () => this.known,
    flushSoon: () => this.router.flush(),
    send: (to, message) => {
      if (message.type !== 'forward') return false;
      this.sent.push(`${numberIn(message.payload)} to ${to}`);
      this.requests.push(message.requestId);
      return true;
    },
  });

  write(number: number): void {
    this.router.write(commandOf(number), (reply) => {
      if (reply instanceof ErrorReply) this.errors.push(`${number}: ${reply.code}`);
    });
  }

  lead(term: number): void {
    this.known = { leader: 'n1', term, commitIndex: 9 };
    this.core = { ...this.known, role: 'leader' };
  }

  private get replica(): LocalReplica | null {
    const add = (write: WriteBatch): void => {
      this.sent.push(`${numberIn(write.payload)} to the replica`);
      this.held.push(write);
    };
    const proposer = {
      add,
      flush: () => {},
      stop: () => {},
      hasWrites: this.held.length > 0,
      hasUndecidedWrites: false,
    };
    return this.core && { core: this.core, proposer };
  }
}

it('a new replica gets no write until the forwarded ones are answered', () => {
  const route = new Route();
  route.write(1);
  route.lead(2);
  route.write(2);
  expect(route.sent).toEqual(['1 to n2']);
  route.router.forwardAnswered('n2', route.requests[0] as number, [{ value: OK }]);
  expect(route.sent).toEqual(['1 to n2', '2 to the replica']);
});

it('nothing is forwarded until a leaving replica has given its writes back', () => {
  const route = new Route();
  route.lead(1);
  route.write(1);
  route.isServing = false;
  route.known = { leader: 'n2', term: 2, commitIndex: 12 };
  route.write(2);
  route.router.update();
  expect(route.sent).toEqual(['1 to the replica']);
  for (const batch of route.held.splice(0)) batch.waiters.giveBack?.(batch);
  route.router.update();
  expect(route.sent).toEqual(['1 to the replica', '1 to n2', '2 to n2']);
});

it('a refused write is sent again before any later one', () => {
  const route = new Route();
  route.write(1);
  route.router.forwardAnswered('n2', route.requests[0] as number, [null]);
  route.write(2);
  route.router.update();
  expect(route.sent).toEqual(['1 to n2', '1 to n2', '2 to n2']);
});

it('without a log, a write that its former leader does not answer is never sent again', () => {
  const route = new Route();
  route.write(1);
  route.known = { leader: 'n3', term: 2, commitIndex: 6 };
  route.write(2);
  route.router.update();
  expect([route.sent, route.errors]).toEqual([['1 to n2'], []]);
  route.nowMs = 300;
  route.router.update();
  expect([route.sent, route.errors]).toEqual([['1 to n2', '2 to n3'], ['1: UNKNOWNOUTCOME']]);
});

it('the log of a new replica decides the writes that were forwarded before it came', () => {
  const route = new Route();
  route.write(1);
  route.write(2);
  route.lead(2);
  const entries = [new LogEntry(5, 1, EntryKind.Command, encodeCommand(commandOf(1), 0))];
  route.router.termBegan(
    2,
    {
      firstLogIndex: 1,
      committedEntries: (from) => entries.filter(({ index }) => index >= from),
    },
    new ReceiptTable(),
  );
  expect(route.errors).toEqual(['1: UNKNOWNOUTCOME']);
  expect(route.sent).toEqual(['1 to n2', '2 to n2', '2 to the replica']);
});

it('no write goes to the leader of a term that a new replica has already left behind', () => {
  const route = new Route();
  route.core = { leader: 'n3', term: 2, commitIndex: 6, role: 'learner' };
  route.isServing = false;
  route.write(1);
  route.known = route.core;
  route.router.update();
  expect(route.sent).toEqual(['1 to n3']);
});

it.each(['answered', 'in the log'])('a write is not sent to the next leader if a later one is %s', (fate) => {
  const route = new Route();
  route.write(1);
  route.write(2);
  if (fate === 'answered') route.router.forwardAnswered('n2', route.requests[1] as number, [{ value: OK }]);
  route.lead(2);
  const entries = [new LogEntry(5, 1, EntryKind.Command, encodeCommand(commandOf(2), 0))];
  route.router.termBegan(2, { firstLogIndex: 1, committedEntries: () => entries }, new ReceiptTable());
  expect(route.errors).toContain('1: TRYAGAIN');
  expect(route.sent).toEqual(['1 to n2', '2 to n2']);
});

it('the refusal of a write that was sent twice decides nothing, since the other copy may be in the log', () => {
  const route = new Route();
  route.write(1);
  const requestId = route.requests[0] as number;
  route.router.resend('n2', { type: 'forwardGap', requestId, count: 1 });
  route.router.forwardAnswered('n2', requestId, [null]);
  route.lead(2);
  const entries = [new LogEntry(5, 1, EntryKind.Command, encodeCommand(commandOf(1), 0))];
  route.router.termBegan(2, { firstLogIndex: 1, committedEntries: () => entries }, new ReceiptTable());
  route.router.update();
  expect([route.sent, route.errors]).toEqual([['1 to n2', '1 to n2'], ['1: UNKNOWNOUTCOME']]);
});
