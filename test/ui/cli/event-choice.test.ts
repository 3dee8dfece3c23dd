/** Samples, such as commits, do not hide other events; all events of a chosen type are shown. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ClusterEvent } from '../../../src/contracts/trace/events.js';
import { chooseEvents, EventSieve } from '../../../src/ui/cli/logs/event-choice.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

let sequence = 0;
const commit = (node: string, time: number): ClusterEvent => {
  sequence += 1;
  return { type: 'commitAdvanced', term: 1, commitIndex: time, time, node, sequence };
};
const up = (node: string, time: number): ClusterEvent => {
  sequence += 1;
  return { type: 'peerUp', term: 1, peer: 'n9', time, node, sequence };
};
const names = (events: readonly ClusterEvent[]): string[] =>
  events.map(({ type, node, time }) => `${type} ${node} ${time}`);

it('shows only the last of consecutive samples of each node', () => {
  const past = [commit('n1', 100), commit('n2', 110), up('n1', 120), commit('n1', 900), commit('n1', 1100)];
  expect(names(chooseEvents(past, []))).toEqual([
    'commitAdvanced n1 100',
    'commitAdvanced n2 110',
    'peerUp n1 120',
    'commitAdvanced n1 1100',
  ]);
});

it('shows all events of the chosen types, and no others', () => {
  const past = [commit('n1', 100), up('n1', 120), commit('n1', 130)];
  expect(names(chooseEvents(past, ['commitAdvanced']))).toEqual([
    'commitAdvanced n1 100',
    'commitAdvanced n1 130',
  ]);
  expect(names(chooseEvents(past, ['peerUp', 'peerDown']))).toEqual(['peerUp n1 120']);
});

it('holds samples back for a second, then shows the latest of each node', () => {
  const shown: ClusterEvent[] = [];
  const sieve = new EventSieve([], (event) => void shown.push(event));
  for (let time = 1; time <= 500; time += 1) sieve.add(commit(time % 2 === 0 ? 'n1' : 'n2', time));
  expect(shown).toEqual([]);
  vi.advanceTimersByTime(1000);
  expect(names(shown)).toEqual(['commitAdvanced n2 499', 'commitAdvanced n1 500']);
});

it('shows held-back samples before later events', () => {
  const shown: ClusterEvent[] = [];
  const sieve = new EventSieve([], (event) => void shown.push(event));
  sieve.add(commit('n1', 1));
  sieve.add(up('n2', 2));
  sieve.add(commit('n1', 3));
  sieve.release();
  expect(names(shown)).toEqual(['commitAdvanced n1 1', 'peerUp n2 2', 'commitAdvanced n1 3']);
});

it('shows each event of a chosen type at once', () => {
  const shown: ClusterEvent[] = [];
  const sieve = new EventSieve(['commitAdvanced'], (event) => void shown.push(event));
  sieve.add(commit('n1', 1));
  sieve.add(up('n2', 2));
  sieve.add(commit('n1', 3));
  expect(names(shown)).toEqual(['commitAdvanced n1 1', 'commitAdvanced n1 3']);
});
