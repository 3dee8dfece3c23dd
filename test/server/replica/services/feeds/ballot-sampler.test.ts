/** The ballots that a node reports: all while a person could follow them, and a sample under load. */
import { expect, test } from 'vitest';
import type { BallotFact } from '../../../../../src/contracts/trace/ballots/ballot-fact.js';
import { BallotFeed } from '../../../../../src/server/replica/engines/paxos/ballot-feed.js';
import {
  PERIOD_MS,
  QUIET_MS,
  REQUESTS_MAX,
  sampleBallots,
} from '../../../../../src/server/replica/services/feeds/ballot-sampler.js';
import { EventQueue } from '../../../../../src/verify/sim/world/event-queue.js';
import { Network } from '../../../../protocols/paxos/network.js';

/** Follows n1 of three cores. */
function followed() {
  const network = new Network();
  const queue = new EventQueue();
  const facts: BallotFact[] = [];
  const after = (delayMs: number, action: () => void): (() => void) => {
    let isCancelled = false;
    queue.after(delayMs, () => isCancelled || action());
    return () => {
      isCancelled = true;
    };
  };
  const scheduler = {
    after,
    defer: (action: () => void) => void after(0, action),
    wallMs: () => queue.nowMs,
  };
  const ballots = new BallotFeed(network.node('n1').core, () => undefined);
  const pass = (durationMs: number): void => {
    const endMs = queue.nowMs + durationMs;
    queue.at(endMs, () => undefined);
    while (!queue.isEmpty && queue.nextMs <= endMs) queue.runNext();
  };
  return {
    facts,
    pass,
    follow: () =>
      sampleBallots({ id: 'n1', ballots, scheduler, obstacleTo: () => null }, (fact) => facts.push(fact)),
    write: (key: string, node = 'n1') => network.run(node, key, () => ({ state: '\0v', reply: 'OK' })),
  };
}

test('a follower first learns what the acceptor holds of the key that was used last, and nothing after its end', () => {
  const { facts, follow, pass, write } = followed();
  write('\0earlier');
  write('\0last', 'n2');
  const stop = follow();
  pass(1);
  stop();
  write('\0later');
  expect(facts).toMatchObject([{ type: 'held', key: '\0last', node: 'n1', value: 'v', isLastUsed: true }]);
});

test('the registers of locks and scripts are no keys, and a long key is cut', () => {
  const { facts, follow, write } = followed();
  follow();
  write('\x10lock');
  expect(facts).toEqual([]);
  write(`\0${'k'.repeat(10_000)}`);
  expect(facts[0]?.key.length).toBeLessThan(300);
});

test('under load, a node reports one whole proposal in each period, and in the end the last key', () => {
  const { facts, follow, pass, write } = followed();
  follow();
  const count = 300;
  for (let at = 0; at < count; at += 1) {
    write(`\0k${at}`);
    pass((3 * PERIOD_MS) / count);
  }
  const samples = facts.filter(({ isSample }) => isSample);
  expect(new Set(facts.map(({ key }) => key)).size).toBeLessThanOrEqual(REQUESTS_MAX / 2 + 4);
  const last = samples.filter(({ timeMs }) => timeMs >= 2 * PERIOD_MS);
  const phase = ['request', 'answer', 'answer', 'answer'];
  expect(last.map(({ type }) => type).sort()).toEqual([...phase, ...phase].sort());
  pass(2 * QUIET_MS);
  expect(facts.at(-1)).toMatchObject({ type: 'held', key: `\0k${count - 1}`, isLastUsed: true });
  write('\0calm');
  expect(facts.at(-1)).toMatchObject({ key: '\0calm' });
  expect(facts.at(-1)).not.toHaveProperty('isSample');
});
