/** How leases are created, with calls that are answered by hand. */
import { expect, it } from 'vitest';
import type { CallFailure } from '../../../src/server/etcd/client/call-failure.js';
import type { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { ExpiryLeases } from '../../../src/server/etcd/expiry/expiry-leases.js';
import { OpenLeases } from '../../../src/server/etcd/expiry/open-leases.js';
import { privateLease, sharedLease } from '../../../src/server/etcd/keys/lease-ids.js';

const TIMEOUT_MS = 1000;

interface SentCall {
  readonly request: { readonly id: bigint; readonly ttlSeconds: number };
  readonly done: () => void;
  readonly failed: (failure: CallFailure) => void;
}

function start() {
  const clock = { timeMs: 0 };
  const calls: SentCall[] = [];
  const call = (
    _: unknown,
    request: SentCall['request'],
    __: unknown,
    done: (answer: unknown) => void,
    failed: SentCall['failed'],
  ) => void calls.push({ request, done: () => done(request), failed });
  const host = { nowMs: () => clock.timeMs, random: () => 0 };
  const client = { call } as unknown as EtcdClient;
  const open = new OpenLeases(client, { certificates: {}, prefix: 'p/', user: null }, TIMEOUT_MS);
  const leases = new ExpiryLeases(client, host, TIMEOUT_MS, () => undefined, open);
  const outcomes: string[] = [];
  const grant = (expiresAtMs: number): void => {
    leases.grant(expiresAtMs, { wallMs: 0, atMs: 0 }, (refusal) =>
      outcomes.push(refusal?.message ?? `${expiresAtMs} ${leases.find(expiresAtMs) !== undefined}`),
    );
  };
  return { calls, clock, grant, leases, outcomes };
}

it('creates a lease once for all keys that expire at the same time', () => {
  const { calls, grant, outcomes } = start();
  grant(5000);
  grant(5000);
  expect(calls.map(({ request }) => request)).toEqual([{ id: sharedLease(5000), ttlSeconds: 7 }]);
  calls[0]?.done();
  expect(outcomes).toEqual(['5000 true', '5000 true']);
});

it('uses a lease that exists already only if it finds no free id, and reports one that could not be created', () => {
  const { calls, grant, outcomes } = start();
  grant(5000);
  grant(6000);
  calls[0]?.failed({ type: 'notDone', reason: 'leaseExists' });
  calls[1]?.failed({ type: 'notDone', reason: 'noLeader' });
  calls[2]?.failed({ type: 'notDone', reason: 'noLeader' });
  expect(calls[3]?.request.id).toBe(privateLease(5000, 0));
  while (outcomes.length < 2) calls.at(-1)?.failed({ type: 'notDone', reason: 'leaseExists' });
  expect(calls.at(-1)?.request.id).toBe(sharedLease(5000));
  expect(outcomes).toEqual(['6000 false', '5000 true']);
});

it('creates only so many at once, and gives up those that have waited too long', () => {
  const { calls, clock, grant, outcomes } = start();
  for (let time = 1; time <= 200; time += 1) grant(100 * time);
  const atOnce = calls.length;
  expect(atOnce).toBeLessThan(100);
  calls[0]?.done();
  expect(calls).toHaveLength(atOnce + 1);
  clock.timeMs = TIMEOUT_MS;
  calls[1]?.done();
  expect(calls).toHaveLength(atOnce + 1);
  expect(outcomes).toHaveLength(200 - atOnce + 1);
  expect(outcomes.filter((outcome) => outcome.endsWith('true'))).toEqual(['100 true', '200 true']);
});

it('forgets the leases whose time has passed', () => {
  const { calls, leases } = start();
  for (let second = 0; second < 1000; second += 1) {
    leases.grant(1000 * second + 5000, { wallMs: 1000 * second, atMs: 0 }, () => undefined);
    calls.at(-1)?.done();
  }
  expect([5000, 1_000_000].map((timeMs) => leases.find(timeMs))).toEqual([undefined, sharedLease(1_000_000)]);
});
