/** The endpoint closes the connections of a node that has failed, and keeps those of one that is slow. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { SELF, Timeouts, type Witness } from '../../../src/base/progress/timeouts.js';
import { ErrorReply, MapReply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { timeouts } from '../../../src/base/system/process-timeouts.js';
import type { Route } from '../../../src/cluster/endpoint/route.js';
import { Router } from '../../../src/cluster/endpoint/router.js';
import { DRAINING } from '../../../src/contracts/draining/draining.js';
import { greeting, ListeningNode } from '../client/listening-node.js';
import { raftStatus } from '../client/raft-status.js';

type Conduct = 'serves' | 'refuses' | 'drains' | 'is silent' | 'is paused' | 'leads';
type Phase = {
  n1: Conduct;
  n2?: Conduct;
  isRestarting?: boolean;
  refusesClients?: boolean;
  isPartitioned?: boolean;
  /** n1 keeps running or sleeping, whatever the evidence says. */
  hasTime?: boolean;
  keepaliveSeconds?: number;
  evidence?: Record<string, ReturnType<Witness['look']>>;
};

class Client {
  isGone = false;
  route: Route | null = null;
  readonly probeAfter = vi.fn();

  get hasLeft(): boolean {
    return this.isGone;
  }

  /** Resolves with its node. */
  arriveAt(router: Router): Promise<string | null> {
    return new Promise((resolve) =>
      router.assign(this, new Set(), (route) => {
        this.route = route;
        route?.take(this);
        resolve(route?.address.id ?? null);
      }),
    );
  }

  leave(): void {
    this.route?.release(this);
    this.route = null;
  }

  cutOff(): void {
    this.isGone = true;
    this.leave();
  }
}

/** Connects a client to n1. The result lets time pass, and says whether the client is still connected. Its `arrive` brings another client. */
async function connected(proxy?: 'n1') {
  let phase: Phase = { n1: 'serves', n2: proxy ? 'serves' : 'refuses' };
  const drained: string[] = [];
  const start = (id: 'n1' | 'n2') => {
    const answer = greeting(([name]) => {
      if (name === 'DRAIN') return drained.push(id);
      if (name === 'RAFT') return raftStatus({ id });
      if (phase[id] === 'drains') return DRAINING;
      return phase[id] === 'refuses' ? new ErrorReply('CLUSTERDOWN no majority') : 0;
    });
    return ListeningNode.start(id, (...request) => {
      if (phase.keepaliveSeconds !== undefined && request[0][0] === 'HELLO')
        return new MapReply([['tcp-keepalive', phase.keepaliveSeconds]]);
      if (phase[id] === 'is paused' && request[0][0] === 'HELLO') return new MapReply([['paused', 1]]);
      if (phase[id] === 'leads' && request[0][0] === 'HELLO') return new MapReply([['role', 'master']]);
      return phase[id] === 'is silent' ? undefined : answer(...request);
    });
  };
  const nodes = [await start('n1'), await start('n2')];
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  // The evidence must come from the test, and not from the machine that runs it.
  const rule = new Timeouts({
    nowMs: () => performance.now(),
    after: () => () => {},
    names: () => [SELF, 'n1', 'n2'],
    look: (name) => phase.evidence?.[name] ?? null,
  });
  const spy = vi.spyOn(timeouts, 'leftMs').mockImplementation((...given) => rule.leftMs(...given));
  const usable = vi
    .spyOn(timeouts, 'usableMs')
    .mockImplementation(() => (phase.hasTime ? performance.now() : 0));
  /** Each new generation, and whether the first client was still connected then. */
  const generations: [node: string, isConnected: boolean][] = [];
  const client = new Client();
  const cluster = {
    ...({
      clusterId: 'c0ffee',
      engine: 'raft',
      password: null,
      electionTimeoutMs: 300,
      requestTimeoutMs: 3000,
    } as const),
    // Without a proxy, the first node that serves would get the clients.
    nodes: (proxy ? nodes.toReversed() : nodes).map(({ address }) => address),
    proxy,
    beginGeneration: (id: string) => generations.push([id, !client.isGone]),
    isRestarting: () => phase.isRestarting === true,
    refusesClients: () => phase.refusesClients === true,
    isPartitioned: () => phase.isPartitioned === true,
    progressedAtMs: (id: string) => (phase.evidence?.[id] === 'work' ? Date.now() : 0),
  };
  const router = new Router(processHost, cluster, () => {});
  onTestFinished(async () => {
    router.update({ ...cluster, nodes: [] });
    spy.mockRestore();
    usable.mockRestore();
    vi.useRealTimers();
    await Promise.all(nodes.map((node) => node.stop()));
  });
  expect(await Promise.all([client.arriveAt(router), pass(1000)])).toEqual(['n1', undefined]);
  expect(generations.splice(0).map(([id]) => id)).toEqual(['n2', 'n1']);
  const staysFor = async (durationMs: number, next: Phase) => {
    phase = next;
    router.checkRoutinely();
    await pass(durationMs);
    return !client.isGone;
  };
  const arrive = (next: Phase) => {
    phase = next;
    const given: (string | null)[] = [];
    void new Client().arriveAt(router).then((node) => given.push(node));
    return given;
  };
  const leave = () => client.leave();
  return Object.assign(staysFor, {
    arrive,
    client,
    drained,
    generations,
    leave,
    nodes,
    router,
  });
}

async function pass(durationMs: number): Promise<void> {
  for (let leftMs = durationMs; leftMs > 0; leftMs -= 5) {
    vi.advanceTimersByTime(5);
    await new Promise(setImmediate);
  }
}

it.each<Phase>([
  { n1: 'is silent', evidence: { n1: 'starvation' } },
  { n1: 'is silent', evidence: { n1: 'work' } },
  { n1: 'is silent', evidence: { [SELF]: 'starvation' } },
  { n1: 'refuses', evidence: { n2: 'starvation' } },
])('keeps the clients of a node that $n1 only while there is $evidence', async (phase) => {
  const staysFor = await connected();
  expect(await staysFor(10_000, phase)).toBe(true);
  expect(await staysFor(1200, { n1: phase.n1 })).toBe(false);
});

it.each<Phase>([
  { n1: 'is silent', evidence: { n2: 'starvation' } },
  { n1: 'refuses', evidence: { n2: 'work' } },
])('closes those of a node that $n1 in the usual time despite $evidence', async (phase) => {
  const staysFor = await connected();
  expect(await staysFor(800, phase)).toBe(true);
  expect(await staysFor(500, phase)).toBe(false);
});

it('closes those of a node that has the time to serve, on a busy machine, once another one serves', async () => {
  const staysFor = await connected();
  const phase = { n1: 'refuses', hasTime: true, evidence: { n1: 'starvation', n2: 'starvation' } } as const;
  expect(await staysFor(5000, { ...phase, n2: 'refuses' })).toBe(true);
  expect(await staysFor(1600, phase)).toBe(false);
});

it('has its clients probed as their node would', async () => {
  const staysFor = await connected();
  for (const keepaliveSeconds of [3, 3, 100_000, 0]) await staysFor(200, { n1: 'serves', keepaliveSeconds });
  expect(staysFor.client.probeAfter.mock.calls).toEqual([[3], [100_000], [0]]);
});

it('gives a client its node without a check only just after one, and not if that node has ended since', async () => {
  const staysFor = await connected();
  const arrivesAtOnce = () => {
    const client = new Client();
    void client.arriveAt(staysFor.router);
    return client.route !== null;
  };
  const first = staysFor.arrive({ n1: 'serves' });
  // Time stands still meanwhile.
  while (first.length === 0) await new Promise(setImmediate);
  expect(arrivesAtOnce()).toBe(true);
  await staysFor.nodes[0]?.stop();
  while (staysFor.client.route?.check.hasServedSince(0)) await new Promise(setImmediate);
  expect(arrivesAtOnce()).toBe(false);
});

it('gives a follower time to catch up after the long work of its leader', async () => {
  const staysFor = await connected();
  await staysFor(5000, { n1: 'refuses', n2: 'refuses', evidence: { n2: 'work' } });
  expect(await staysFor(700, { n1: 'refuses' })).toBe(true);
});

it('leaves its clients to a node that drains, and gives new ones to another', async () => {
  const staysFor = await connected();
  const given = staysFor.arrive({ n1: 'drains' });
  expect(await staysFor(4000, { n1: 'drains' })).toBe(true);
  expect(given).toEqual(['n2']);
});

it.each<Phase>([
  { n1: 'drains', n2: 'refuses' },
  { n1: 'refuses', n2: 'refuses', isRestarting: true },
])('lets a new client wait for a node that serves while %o', async (phase) => {
  const staysFor = await connected();
  const given = staysFor.arrive(phase);
  await staysFor(5000, phase);
  expect(given).toEqual([]);
  await staysFor(500, { n1: 'serves', n2: 'refuses' });
  expect(given).toEqual(['n1']);
});

it('fences the connections to a node before it closes them, and only once', async () => {
  const staysFor = await connected();
  await staysFor(1300, { n1: 'is silent' });
  const given = staysFor.arrive({ n1: 'is silent' });
  await staysFor(500, { n1: 'is silent' });
  expect([given, staysFor.generations]).toEqual([['n2'], [['n1', true]]]);
});

it('fences a client that has left by itself only when another one gets another node', async () => {
  const staysFor = await connected();
  staysFor.client.isGone = true;
  await staysFor(1300, { n1: 'is silent' });
  expect(staysFor.generations).toEqual([]);
  const given = staysFor.arrive({ n1: 'is silent' });
  await staysFor(500, { n1: 'is silent' });
  expect([given, staysFor.generations]).toEqual([['n2'], [['n1', false]]]);
});

it('keeps the clients of a proxy for as long as their requests may wait for a leader', async () => {
  const staysFor = await connected('n1');
  expect(await staysFor(2800, { n1: 'refuses' })).toBe(true);
  expect(await staysFor(600, { n1: 'refuses' })).toBe(false);
});

it('keeps clients on the side of the proxy during a partition, and when that heals, unless the proxy hangs', async () => {
  const staysFor = await connected('n1');
  const cutOff = { n1: 'refuses', isPartitioned: true } as const;
  expect(await staysFor(5000, cutOff)).toBe(true);
  const given = staysFor.arrive(cutOff);
  expect([await staysFor(2500, cutOff), given]).toEqual([true, ['n1']]);
  expect(await staysFor(1000, { n1: 'refuses' })).toBe(true);
  expect(await staysFor(4500, { n1: 'is silent', isPartitioned: true })).toBe(false);
});

it('lets another node stand in for a proxy that hangs, and drains that node once the proxy is back', async () => {
  const staysFor = await connected('n1');
  const given = staysFor.arrive({ n1: 'is silent' });
  expect(await staysFor(1500, { n1: 'is silent' })).toBe(false);
  expect([given, staysFor.drained]).toEqual([['n2'], []]);
  await staysFor(3000, { n1: 'serves' });
  expect(new Set(staysFor.drained)).toEqual(new Set(['n2']));
  const next = staysFor.arrive({ n1: 'serves' });
  await staysFor(200, { n1: 'serves' });
  expect(next).toEqual(['n1']);
});

it('gives the first client to a proxy that was repaired while nobody was connected', async () => {
  const staysFor = await connected('n1');
  expect(await staysFor(4000, { n1: 'refuses' })).toBe(false);
  staysFor.leave();
  await staysFor(300, { n1: 'refuses' });
  await staysFor(0, { n1: 'serves', n2: 'leads' });
  staysFor.router.checkUnusedProxy();
  await pass(100);
  const given = staysFor.arrive({ n1: 'serves', n2: 'leads' });
  await pass(200);
  expect([given, staysFor.drained]).toEqual([['n1'], []]);
});

it.each([
  [true, 'n1'],
  [false, 'n2'],
])('a new client waits for a proxy that drains: %s, if a command restarts it', async (isRestarting, node) => {
  const staysFor = await connected('n1');
  const given = staysFor.arrive({ n1: 'drains', isRestarting });
  await staysFor(2500, { n1: 'drains', isRestarting });
  await staysFor(300, { n1: 'serves' });
  expect(given).toEqual([node]);
});

it.each<[Phase, string]>([
  [{ n1: 'is paused', n2: 'leads' }, 'n1'],
  [{ n1: 'serves', n2: 'leads' }, 'n2'],
])('after the last client has left a node, %o gives the next one %s', async (phase, expected) => {
  const staysFor = await connected();
  await staysFor(300, { n1: 'serves', n2: 'leads' });
  staysFor.leave();
  const given = staysFor.arrive(phase);
  await staysFor(500, phase);
  expect(given).toEqual([expected]);
});

it.each([
  [true, null],
  [false, 'n2'],
])(
  'if the closed port of a proxy is a fault for clients (%s), a new client gets %s',
  async (refusesClients, expected) => {
    const staysFor = await connected('n1');
    staysFor.leave();
    await staysFor.nodes[0]?.stop();
    const given = staysFor.arrive({ n1: 'serves', refusesClients });
    await staysFor(3000, { n1: 'serves', refusesClients });
    expect(given).toEqual([expected]);
  },
);
