/** The text of faults, messages and steps, and which messages are news. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { ErrorReply, OK, type Reply } from '../../../../src/base/resp/reply.js';
import { replyText } from '../../../../src/base/resp/reply-text.js';
import { wrapWords } from '../../../../src/base/text/text-width.js';
import type { RaftMessage } from '../../../../src/protocols/raft/messages.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { VARIANTS } from '../../../../src/verify/sim/faults/variants.js';
import type { PlannedFault } from '../../../../src/verify/sim/plan.js';
import { commandText, payloadText } from '../../../../src/verify/sim/transcript/command-text.js';
import { faultClause, faultSentence } from '../../../../src/verify/sim/transcript/fault-text.js';
import { messageLabel } from '../../../../src/verify/sim/transcript/message-label.js';
import { News } from '../../../../src/verify/sim/transcript/news.js';
import { RowBuilder } from '../../../../src/verify/sim/transcript/row-builder.js';

const nodes = ['n1', 'n2', 'n3', 'n4'];

function fault(name: string, target: PlannedFault['target'], amount = 0): PlannedFault {
  return { name, atMs: 1200, untilMs: 3400.4, target, amount };
}

describe('a fault', () => {
  it('of every kind has its own description, whatever its target', () => {
    const random = new Random(1);
    for (const [name, kind] of Object.entries(VARIANTS)) {
      for (let round = 0; round < 20; round += 1) {
        const drawn = { ...fault(name, nodes), ...kind.draw(random, nodes) };
        const clause = faultClause(drawn, nodes);
        expect(clause, name).not.toBe(`${name} at the leader`);
        expect(clause).not.toMatch(/undefined|NaN|missing|\d{5}/);
      }
      expect(faultClause(fault(name, ['n2'], 1), nodes)).not.toContain(`${name} at`);
    }
  });

  it.each([
    [fault('power-loss', ['n3', 'n1']), 'power loss at n1 and n3'],
    [fault('partition', ['n4', 'n1']), 'partition: n1 n4 | n2 n3'],
    [fault('partition', 'leader'), 'partition: the leader | the others'],
    [fault('one-way-partition', ['n2'], 0), 'messages from n2 to the others are cut'],
    [fault('one-way-partition', ['n2'], 1), 'messages from the others to n2 are cut'],
    [fault('one-way-partition', ['n2', 'n3'], 1), 'messages from the others to n2 and n3 are cut'],
    [fault('clogged-link', ['n2'], 2), 'messages from and to n2 are held back'],
    [fault('clogged-link', ['n1', 'n2'], 0), 'messages from n1 and n2 are held back'],
    [fault('loss', ['n2'], 0.294), '29 % of the messages from and to n2 are lost'],
    [fault('clock-jump', ['n2'], -60_000), 'wall clock of n2 set back by 60 s'],
    [fault('clock-drift', ['n2', 'n3'], 0.5), 'the clocks of n2 and n3 run at 0.5 times normal speed'],
    [fault('transfer', 'leader', 3), 'the leader is asked to transfer leadership to n4'],
    [fault('something-new', ['n2']), 'something-new at n2'],
  ])('%j', (planned, clause) => {
    expect(faultClause(planned, nodes)).toBe(clause);
  });

  it('on the leader names the node that it struck, once that is known', () => {
    expect(faultClause(fault('crash', 'leader'), nodes, ['n2'])).toBe('crash of n2');
    expect(faultSentence(fault('crash', 'leader'), nodes)).toBe(
      'from 1.200 s to 3.400 s: crash of the leader',
    );
  });
});

function raft(message: Partial<RaftMessage>): Parameters<typeof messageLabel>[0] {
  return { type: 'raft', message: { groupId: 1, from: 'n1', to: 'n2', term: 3, ...message } as RaftMessage };
}

describe('a message', () => {
  it.each<[Partial<RaftMessage>, string]>([
    [
      { type: 'requestVote', preVote: true, lastLogIndex: 4, lastLogTerm: 2 },
      'pre-vote t3? (last entry 4 t2)',
    ],
    [{ type: 'requestVoteResponse', preVote: false, granted: false }, 'no (vote t3)'],
    [{ type: 'appendEntries', prevLogIndex: 7, entries: [], leaderCommit: 7 }, 'heartbeat t3, commit 7'],
    [{ type: 'appendEntriesResponse', success: false, rejectedIndex: 9 }, 'no match at 9 t3'],
    [
      {
        type: 'installSnapshot',
        offset: 64,
        data: new Uint8Array(36),
        done: true,
        metadata: {
          index: 40,
          term: 2,
          configuration: { voters: [], votersOutgoing: [], learners: [], removed: [], addresses: [] },
        },
      },
      'snapshot 40: bytes 64-100, last piece',
    ],
    [{ type: 'installSnapshotResponse', receivedBytes: 64, matchIndex: 0 }, 'next piece from byte 64'],
    [{ type: 'installSnapshotResponse', receivedBytes: 100, matchIndex: 40 }, 'installed 40'],
    [{ type: 'timeoutNow' }, 'lead now t3'],
    [{ type: 'readIndexResponse', index: 0, refused: 'notLeader' }, 'refused: notLeader'],
    [{ type: 'readIndexResponse', index: 5, refused: null }, 'read index 5'],
  ])('%j', (message, label) => {
    expect(messageLabel(raft(message))).toBe(label);
  });

  it('that forwards a write shows the command, and the answer shows its reply', () => {
    const single = { kind: 'single' as const, database: 0, arguments: ['SET', 'k1', 'v1'] };
    const payload = encodeCommand({ kind: 'transaction', watched: [], commands: [single, single] }, 0);
    expect(payloadText(payload)).toBe('MULTI SET k1 v1; SET k1 v1');
    expect(payloadText(encodeCommand({ kind: 'clock' }, 0))).toBe('the time');
    const label = messageLabel({
      type: 'forward',
      requestId: 1,
      term: 1,
      order: { incarnation: 0, firstOpen: 1 },
      payload: encodeCommand(single, 0),
    });
    expect(label).toBe('forward SET k1 v1');
    expect(messageLabel({ type: 'forwardReply', requestId: 1, reply: null })).toBe('not the leader');
    expect(messageLabel({ type: 'forwardReply', requestId: 1, reply: { value: OK } })).toBe('OK');
  });

  it('about the progress of followers shows their indexes', () => {
    const named = { requestId: 1, term: 3 };
    expect(messageLabel({ type: 'progressQuestion', ...named })).toBe('follower progress?');
    const answer = { type: 'progressAnswer', ...named, commitIndex: 5, matchIndexes: [5, 4] } as const;
    expect(messageLabel(answer)).toBe('committed 5, followers at 5, 4');
  });
});

describe('news', () => {
  const number = 1;
  const isNews = (news: News, message: Partial<RaftMessage>, isLost = false): boolean =>
    news.isNews({ number, from: 'n1', to: 'n2', message: raft(message), arrivesMs: null }, isLost);

  it('includes a heartbeat only if it arrives with a higher commit index', () => {
    const news = new News();
    const beat = (leaderCommit: number, isLost = false): boolean =>
      isNews(news, { type: 'appendEntries', entries: [], leaderCommit }, isLost);
    expect([beat(0), beat(3), beat(3), beat(4, true), beat(4), beat(4)]).toEqual([
      ...[false, true, false, false, true, false],
    ]);
  });

  it('includes an acknowledgement only if its index is higher or its term is new', () => {
    const news = new News();
    const confirm = (matchIndex: number, term = 3): boolean =>
      isNews(news, { type: 'appendEntriesResponse', success: true, matchIndex, term });
    expect([confirm(2), confirm(2), confirm(5), confirm(4), confirm(4, 4)]).toEqual([
      ...[true, false, true, false, true],
    ]);
  });

  it('leaves out a retransmitted request, unless its outcome changes', () => {
    const news = new News();
    const ask = (lastLogIndex: number, isLost: boolean): boolean =>
      isNews(news, { type: 'requestVote', preVote: true, lastLogIndex, lastLogTerm: 1 }, isLost);
    expect([ask(1, true), ask(1, true), ask(1, false), ask(1, false), ask(2, false)]).toEqual([
      ...[true, false, true, false, true],
    ]);
  });

  it('includes every message of a type that is never retransmitted', () => {
    const news = new News();
    for (let round = 0; round < 3; round += 1) expect(isNews(news, { type: 'timeoutNow' })).toBe(true);
  });
});

describe('a client', () => {
  it.each<[Reply, string]>([
    [OK, 'OK'],
    [null, 'nil'],
    [3, '3'],
    [new ErrorReply('CLUSTERDOWN no leader'), 'error CLUSTERDOWN no leader'],
    [['v1', null, [1, OK]], '[v1, nil, [1, OK]]'],
  ])('receives %j', (reply, text) => {
    expect(replyText(reply)).toBe(text);
  });

  it('receives nil for a missing key, or times out', () => {
    const command = { kind: 'single', words: ['GET', 'k1'] } as const;
    expect(commandText(command)).toBe('GET k1');
    const textAfter = (elapsedMs: number): unknown => {
      const rows = new RowBuilder(['n1'], false);
      rows.build({ type: 'invoked', timeMs: 100, client: 's1.1', node: 'n1', command });
      const timeMs = 100 + elapsedMs;
      return rows.build({ type: 'completed', timeMs, client: 's1.1', command, reply: null });
    };
    expect(textAfter(20)).toMatchObject({ lane: 'n1', label: 's1.1 received k1 = nil' });
    expect(textAfter(6_000)).toMatchObject({ lane: 'n1', label: 's1.1 timed out' });
  });
});

it('breaks lines between words', () => {
  expect(wrapWords('one two three four', 9)).toEqual(['one two', 'three', 'four']);
  expect(wrapWords('a-very-long-word and more', 8)).toEqual(['a-very-long-word', 'and more']);
});
