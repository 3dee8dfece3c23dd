/** Which failed requests and lost replies break the promise that the loss of a node costs only time. */
import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { DRAINING } from '../../../../src/contracts/draining/draining.js';
import { tooBusy, writtenByOthers } from '../../../../src/server/etcd/error-replies.js';
import {
  hiddenBySnapshot,
  leaderLost,
  noLeaderFound,
  refusalOf,
  stopping,
  tooManyWaiting,
  unknownOf,
} from '../../../../src/server/replica/contract/error-replies.js';
import type { Disturbance, Redundancy } from '../../../../src/verify/torture/availability/disturbance.js';
import {
  type Drain,
  type FailedRequest,
  judgeDrains,
  judgeRequests,
} from '../../../../src/verify/torture/availability/judge-availability.js';
import { single } from '../../../../src/verify/workload/operation-log.js';

const MEMBERS = ['n1', 'n2', 'n3', 'n4', 'n5'];
const PLAIN: Redundancy = { learners: 0, replicas: null };

function fault(text: string, nodes: string, more: Partial<Disturbance> = {}): Disturbance {
  return { text, nodes: nodes.split(','), members: MEMBERS, fromMs: 10_000, untilMs: 12_000, ...more };
}

function request(
  node: string,
  cause: FailedRequest['cause'] = noLeaderFound(3000),
  fromMs = 10_500,
): FailedRequest {
  return { node, cause, command: single('SET', 'k', 'v'), fromMs, untilMs: fromMs + 100 };
}

function isFound(failed: FailedRequest, faults: readonly Disturbance[], redundancy = PLAIN): boolean {
  return judgeRequests([failed], faults, redundancy).length > 0;
}

const KILL = fault('kill leader', 'n1');
const ROLLING = fault('restart all --rolling', MEMBERS.join());

describe('a failed request', () => {
  it('is reported once for each fault, with the first request', () => {
    expect(judgeRequests([request('n2', leaderLost('n1')), request('n3')], [KILL], PLAIN)).toEqual([
      {
        ...{ type: 'request failed', node: 'n2', fault: 'kill leader', fromMs: 10_500, untilMs: 10_600 },
        message: expect.stringMatching(
          /^n2 got SET k v at 10\.500 s and answered "UNKNOWNOUTCOME .* 1 more request failed/,
        ),
      },
    ]);
  });

  it.each([
    'kill',
    'crash',
    'stop',
    'pause',
    'isolate',
    'partition',
    'failing-disk',
    'lost-disk',
    'members remove',
  ])('is a finding at another node during %s', (kind) => {
    expect(isFound(request('n2'), [fault(`${kind} n1`, 'n1')])).toBe(true);
    expect(isFound(request('n2', 'closed'), [fault(`${kind} n1`, 'n1')])).toBe(true);
  });

  it.each(['delay 200ms', 'slow-disk n1 500ms', 'full-disk n1', 'clock n1 +1m'])(
    'is none during %s',
    (text) => {
      expect(isFound(request('n2'), [fault(text, 'n1')])).toBe(false);
    },
  );

  it('is none at the node that is lost, or at one that joins', () => {
    expect(isFound(request('n1', 'in doubt'), [KILL])).toBe(false);
    expect(isFound(request('n1', hiddenBySnapshot()), [fault('isolate n1', 'n1')])).toBe(false);
    expect(isFound(request('n6'), [fault('members replace n1', 'n1')])).toBe(false);
  });

  it.each([fault('stop n1', 'n1'), ROLLING])(
    'is a finding at a node that drains in $text, unless it only sends the client away',
    (stop) => {
      expect(isFound(request('n1', stopping()), [stop])).toBe(true);
      expect(isFound(request('n1', 'in doubt'), [stop])).toBe(true);
      expect(isFound(request('n1', 'closed'), [stop])).toBe(false);
      expect(isFound(request('n1', DRAINING), [stop])).toBe(false);
    },
  );

  it('needs a majority of the voters, in every shard', () => {
    const two = fault('kill n1,n3', 'n1,n3');
    expect(isFound(request('n2'), [two])).toBe(true);
    expect(isFound(request('n2'), [fault('kill majority', 'n1,n3,n4')])).toBe(false);
    expect(isFound(request('n2'), [fault('restart all', MEMBERS.join())])).toBe(false);
    expect(isFound(request('n2'), [two], { learners: 1, replicas: null })).toBe(false);
    expect(isFound(request('n2'), [two], { learners: 0, replicas: 3 })).toBe(false);
    expect(isFound(request('n2'), [KILL], { learners: 0, replicas: 3 })).toBe(true);
    expect(isFound(request('n2'), [KILL], { learners: 0, replicas: 2 })).toBe(false);
  });

  it('needs a single fault, and time to recover from the one before', () => {
    const other = (fromMs: number, untilMs: number): Disturbance =>
      fault('pause n3', 'n3', { fromMs, untilMs });
    expect(isFound(request('n2'), [other(8000, 9500), KILL])).toBe(false);
    expect(isFound(request('n2'), [other(8000, 8900), KILL])).toBe(true);
    expect(isFound(request('n2'), [KILL, other(10_550, 11_000)])).toBe(false);
    expect(isFound(request('n2'), [KILL, other(10_700, 11_000)])).toBe(true);
    expect(isFound(request('n2', 'closed', 13_000), [KILL])).toBe(true);
    expect(isFound(request('n2'), [{ ...KILL, nodes: [], members: [] }])).toBe(false);
  });

  it.each([
    tooManyWaiting(),
    refusalOf('contended', 0),
    unknownOf('contended', 0),
    tooBusy(3000),
    writtenByOthers(),
    new ErrorReply('OOM command not allowed'),
  ])('is none within a stated limit: $message', (error) => {
    expect(isFound(request('n2', error), [KILL])).toBe(false);
  });
});

describe('a drain', () => {
  const drain: Drain = { node: 'n1', fromMs: 10_100, untilMs: 10_200, answered: 40, done: 42 };

  it('must answer each write that takes effect, also if all nodes stop together', () => {
    const message =
      'During "stop all", n1 closed a connection at 10.200 s without the reply to 2 writes that took effect.';
    expect(judgeDrains([drain], [fault('stop all', MEMBERS.join())])).toMatchObject([
      { type: 'reply lost', node: 'n1', message },
    ]);
    expect(judgeDrains([{ ...drain, done: 40 }], [ROLLING])).toEqual([]);
  });

  it('is not judged beside another fault, or if the stop has failed', () => {
    expect(judgeDrains([drain], [ROLLING, KILL])).toEqual([]);
    expect(judgeDrains([drain], [{ ...ROLLING, members: [] }])).toEqual([]);
  });
});

it.each([
  ['one zone of three', 'n1,n4', 'n1,n4 n2,n5 n3', true],
  ['nodes of two zones', 'n1,n2', 'n1,n4 n2,n5 n3', false],
  ['one zone of two, which may have two replicas', 'n1,n4', 'n1,n4 n2,n3,n5', false],
])('with shards, a request fails after the loss of %s: is that a finding?', (_, lost, layout, expected) => {
  const zones = new Map(layout.split(' ').map((nodes) => [nodes, nodes.split(',')]));
  expect(isFound(request('n3'), [fault('kill zone:a', lost, { zones })], { learners: 0, replicas: 3 })).toBe(
    expected,
  );
});
