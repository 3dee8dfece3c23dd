/** A write that has waited behind a slow script runs at the time when its turn comes. */
import { describe, expect, it } from 'vitest';
import { ScriptCluster, type Sent, script, withSlowScripts } from '../script-cluster.js';

const SLOW_MS = 2500;
const SLOW = script("redis.call('incr', KEYS[1]) -- slow", 'k');

/** Sends the writes right behind the slow script, and returns their replies with the time at which that has ended. */
async function behindScript(engine: 'raft' | 'paxos', id: string, slow: Sent, ...writes: Sent[]) {
  const cluster = new ScriptCluster(engine);
  const clocks = { passedMs: 0, endedMs: 0 };
  cluster.interpreter = withSlowScripts(() => {
    clocks.passedMs += SLOW_MS;
    clocks.endedMs = cluster.hosts.get(id)!.wallMs();
  });
  await cluster.restart();
  for (const host of cluster.hosts.values()) {
    const { nowMs, wallMs } = host;
    Object.assign(host, { nowMs: () => nowMs() + clocks.passedMs, wallMs: () => wallMs() + clocks.passedMs });
  }
  // Paxos first stores the text of a new script, and later writes pass it meanwhile.
  if (engine === 'paxos') {
    await cluster.send(id, slow);
    await cluster.send(id, script("return redis.call('del', KEYS[1])", 'k'));
    clocks.passedMs -= SLOW_MS;
  }
  const [, ...replies] = await cluster.send(id, slow, ...writes);
  return { cluster, replies, endedMs: clocks.endedMs };
}

describe.each([
  ['raft', 'n1'],
  ['raft', 'n2'],
  ['paxos', 'n1'],
] as const)('under %s, at %s, behind a slow script', (engine, id) => {
  it('a lock is granted for its whole time', async () => {
    const { cluster, replies } = await behindScript(engine, id, SLOW, 'SET lock first NX PX 2000');
    expect([...replies, ...(await cluster.send(id, 'SET lock second NX PX 2000'))]).toEqual(['OK', null]);
  });

  it('fields expire and stream ids count from its end', async () => {
    const writes = ['XADD stream * a 1', 'HSETEX hash PX 2000 FIELDS 1 a 1'];
    const { cluster, endedMs, replies } = await behindScript(engine, id, SLOW, ...writes);
    const [[expiryMs]] = (await cluster.ask(id, 'HPEXPIRETIME hash FIELDS 1 a')) as [number[]];
    expect(Number.parseInt(String(replies[0]), 10)).toBeGreaterThanOrEqual(endedMs);
    expect(expiryMs).toBeGreaterThanOrEqual(endedMs + 2000);
  });
});

it.each([
  ['is aborted', script("return 'abort' -- slow")],
  ['is in a transaction', { kind: 'transaction', watched: [], commands: [SLOW] } as const],
])('a lock is granted for its whole time behind a slow script that %s', async (_, slow) => {
  const { cluster } = await behindScript('raft', 'n1', slow, 'SET lock first NX PX 2000');
  expect(await cluster.send('n1', 'SET lock second NX PX 2000')).toEqual([null]);
});

it.each(['raft', 'paxos'] as const)(
  'under %s, a write is answered before a script runs that was slow the last time',
  async (engine) => {
    const cluster = new ScriptCluster(engine);
    const seen: unknown[] = [];
    let replies: unknown[] = [];
    cluster.interpreter = withSlowScripts(() => seen.push(replies[0]));
    await cluster.restart();
    await cluster.send('n1', SLOW);
    seen.length = 0;
    replies = cluster.post('n1', 'SET lock first NX PX 2000', script('return 1', 'k'), SLOW);
    await cluster.until(() => replies[2] !== undefined);
    expect(seen).toEqual(['OK']);
  },
);
