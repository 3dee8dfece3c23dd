import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { PeerMessage } from '../../../src/contracts/trace/peer-message.js';
import type { Observation } from '../../../src/ui/dashboard/model/observation.js';
import { HEALTHY, leaderReport, NOON_MS, reported } from './cluster.js';
import { Desk } from './hand-fed-source.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const HEARTBEAT: PeerMessage = { type: 'appendEntries', term: 3, firstIndex: 18, lastIndex: 17 };
const ENTRY: PeerMessage = { type: 'appendEntries', term: 3, firstIndex: 18, lastIndex: 18 };

function sent(message: PeerMessage): Observation {
  return { type: 'message', from: 'n1', to: 'n2', timeMs: NOON_MS, arrivesMs: NOON_MS, message };
}

/** How many frames an observation causes, after those in `before`. */
function framesFor(observation: Observation, before: readonly Observation[] = HEALTHY): number {
  const { store } = new Desk();
  for (const one of before) store.observe(one);
  vi.advanceTimersByTime(1000);
  let frames = 0;
  store.subscribe(() => {
    frames += 1;
  });
  store.observe(observation);
  vi.advanceTimersByTime(1000);
  return frames;
}

it('draws a frame for an entry, but not for each heartbeat of a fast cluster', () => {
  expect([framesFor(sent(ENTRY)), framesFor(sent(HEARTBEAT))]).toEqual([1, 0]);
  const slow = [reported('n1', leaderReport({ heartbeatMs: 1000 }))];
  expect(framesFor(sent(HEARTBEAT), slow)).toBe(1);
});
