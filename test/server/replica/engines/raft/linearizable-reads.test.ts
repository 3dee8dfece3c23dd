import { beforeEach, describe, expect, it } from 'vitest';
import { ErrorReply, type Reply } from '../../../../../src/base/resp/reply.js';
import type { Expiry } from '../../../../../src/server/replica/engines/raft/clock-entries.js';
import {
  LinearizableReads,
  type Read,
} from '../../../../../src/server/replica/engines/raft/linearizable-reads.js';
import type { ReadCommand } from '../../../../../src/server/store/command.js';

const get: ReadCommand = { kind: 'single', database: 0, arguments: ['GET', 'k'] };

describe('linearizable reads', () => {
  let nowMs = 0;
  let applied = 0;
  let expiryIndex = 0;
  let asked: number[] = [];
  let replies: Reply[] = [];
  let reads = createReads();

  function createReads(): LinearizableReads {
    const ports = {
      requestRead: (context: number) => asked.push(context),
      beginRead: () => nowMs,
      expireBy: (): Expiry => (applied < expiryIndex ? 'pending' : 'done'),
      appliedIndex: () => applied,
      answer: (batch: readonly Read[]) => {
        for (const { answer } of batch) answer(`at ${applied}`);
      },
    };
    return new LinearizableReads({ nowMs: () => nowMs }, ports, 1000, 300);
  }

  beforeEach(() => {
    nowMs = 0;
    applied = 10;
    expiryIndex = 0;
    asked = [];
    replies = [];
    reads = createReads();
  });

  const read = (): void => {
    reads.add(get, (reply) => replies.push(reply));
  };

  it('share one confirmation per turn', () => {
    read();
    read();
    reads.requestConfirmation();
    reads.requestConfirmation();
    expect(asked).toEqual([1]);
    reads.ready(1, 10);
    expect(replies).toEqual(['at 10', 'at 10']);
  });

  it('are answered in their order, even if only the later one is confirmed', () => {
    for (const name of ['earlier', 'later']) {
      reads.add(get, () => replies.push(name));
      reads.requestConfirmation();
    }
    reads.ready(2, 10);
    expect(replies).toEqual(['earlier', 'later']);
  });

  it('wait until the machine has applied the confirmed index', () => {
    read();
    reads.requestConfirmation();
    reads.ready(1, 12);
    applied = 11;
    reads.applied(11);
    expect(replies).toEqual([]);
    applied = 12;
    reads.applied(12);
    expect(replies).toEqual(['at 12']);
  });

  it('wait for the entry that expires due keys', () => {
    expiryIndex = 13;
    read();
    reads.requestConfirmation();
    reads.ready(1, 10);
    expect(replies).toEqual([]);
    applied = 13;
    reads.applied(13);
    expect(replies).toEqual(['at 13']);
  });

  it('are requested again, with a new context, if refused or lost', () => {
    read();
    reads.requestConfirmation();
    reads.refused(1);
    reads.tick();
    expect(asked).toEqual([1, 2]);
    nowMs = 300;
    reads.tick();
    expect(asked).toEqual([1, 2, 3]);
    reads.ready(1, 10);
    expect(replies).toEqual([]);
    reads.ready(3, 10);
    expect(replies).toEqual(['at 10']);
  });

  it('are answered once, by the first confirmation, even if it takes longer than the next request', () => {
    read();
    reads.requestConfirmation();
    nowMs = 300;
    reads.tick();
    expect(asked).toEqual([1, 2]);
    reads.ready(1, 10);
    reads.ready(2, 10);
    nowMs = 1000;
    reads.tick();
    expect(replies).toEqual(['at 10']);
  });

  it('say that the node is applying its log if they time out after the confirmation', () => {
    applied = 12;
    read();
    reads.requestConfirmation();
    reads.ready(1, 99);
    nowMs = 1000;
    reads.tick();
    expect((replies[0] as ErrorReply).message).toContain('still applying its log (entry 12 of 99)');
  });

  it.each([
    ['refused', () => reads.refused(1)],
    ['never confirmed', () => {}],
    [
      'repeated a moment ago',
      () => {
        nowMs = 900;
        reads.tick();
      },
    ],
    ['confirmed at an index that is never applied', () => reads.ready(1, 99)],
  ])('time out with an error if %s', (_, happen) => {
    read();
    reads.requestConfirmation();
    happen();
    nowMs = 1000;
    reads.tick();
    expect(replies).toHaveLength(1);
    expect(replies[0]).toBeInstanceOf(ErrorReply);
    expect((replies[0] as ErrorReply).message).toMatch(/^CLUSTERDOWN .*1000 ms/);
  });
});
