/** Steps are recorded for subscribers, with the name of the request that caused them. */
import { expect, it } from 'vitest';
import type { PlacedStep } from '../../../../src/contracts/trace/steps.js';
import { StepFeed } from '../../../../src/server/replica/contract/step-feed.js';

const GET = ['GET', 'k'];
const ignore = (): void => {};

it('everything passed to the engine during a request is attributed to it, and nothing after it', () => {
  const feed = new StepFeed('n1', () => 0);
  feed.subscribe(ignore);
  const seen: (string | null)[] = [];
  const look = (): void => {
    seen.push(feed.origin);
  };
  feed.request('here:1', GET, ignore, look);
  look();
  const failing = (): void => {
    throw new Error('the engine is broken');
  };
  expect(() => feed.request('here:1', GET, ignore, failing)).toThrow('broken');
  look();
  const forward = {
    type: 'forward',
    requestId: 7,
    term: 1,
    order: { incarnation: 0, firstOpen: 1 },
    payload: new Uint8Array(0),
  } as const;
  feed.receive('n2', forward, { receive: look });
  look();
  expect(seen).toEqual(['n1/1', null, null, 'n2>7', null]);
});

it('a step is recorded before the steps that it causes', () => {
  const feed = new StepFeed('n1', () => 0);
  const order: string[] = [];
  feed.subscribe((step) => order.push(step.type));
  feed.request(
    'here:1',
    GET,
    () => order.push('answered'),
    (answer) => {
      order.push('passed on');
      answer(null);
    },
  );
  const forward = {
    type: 'forward',
    requestId: 7,
    term: 1,
    order: { incarnation: 0, firstOpen: 1 },
    payload: new Uint8Array(0),
  } as const;
  feed.receive('n2', forward, { receive: () => order.push('received') });
  expect(order).toEqual([
    'requestReceived',
    'passed on',
    'replySent',
    'answered',
    'messageReceived',
    'received',
  ]);
});

it('without subscribers, requests are passed on unchanged and nothing is recorded', () => {
  const feed = new StepFeed('n1', () => 7);
  const recorded: PlacedStep[] = [];
  const passedOn: unknown[] = [];
  const answer = (): void => {};
  const request = (): void =>
    feed.request('here:1', GET, answer, (given) => passedOn.push(given, feed.origin));
  request();
  const leaveFirst = feed.subscribe((step) => recorded.push(step));
  const leaveSecond = feed.subscribe(ignore);
  feed.requestAnswered('here:1', ['PING'], 'PONG');
  leaveFirst();
  leaveSecond();
  request();
  feed.requestAnswered('here:1', ['PING'], 'PONG');
  expect(passedOn).toEqual([answer, null, answer, null]);
  const placed = { origin: 'n1/1', node: 'n1', timeMs: 7 };
  expect(recorded).toEqual([
    { type: 'requestReceived', client: 'here:1', command: ['PING'], ...placed, sequence: 1 },
    { type: 'replySent', reply: expect.any(String), ...placed, sequence: 2 },
  ]);
});
