/** conclave's own client loses its node at a chosen moment. The nodes are real and in this process, and n1 is behind a relay. */

import { connect, createServer, type Socket } from 'node:net';
import pino from 'pino';
import { describe, expect, it, onTestFinished } from 'vitest';
import { processHost } from '../../../src/base/system/process-host.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { ClusterKeys } from '../../../src/cluster/client/cluster-keys.js';
import { nodeLimits } from '../../../src/cluster/local/registry/node-limits.js';
import { ENGINES } from '../../../src/contracts/report/engines.js';
import { FLOOR } from '../../../src/contracts/versions/releases.js';
import { ClusterNode } from '../../../src/server/node/node.js';
import { RedisLine } from '../../../src/ui/repl/session/redis-line.js';
import { eventually } from '../../eventually.js';
import { configurationOf } from '../../server/node/node-configuration.js';
import { CLUSTER_ID, members as membersOf } from '../../server/peers/harness.js';
import { plain } from '../../server/store/machine.js';
import { freePort } from '../local/free-ports.js';

/** `done`: the reply is lost. `undone`: the request is. `hangs`: it is held, and no new connection is served. */
type Loss = 'done' | 'undone' | 'hangs';

async function relayTo(nodePort: number) {
  const sockets: Socket[] = [];
  const relay = {
    port: await freePort(),
    loses: null as [string, Loss] | null,
    held: null as (() => Promise<string>) | null,
  };
  const server = createServer((client) => {
    const node = connect(nodePort, '127.0.0.1');
    sockets.push(client, node);
    for (const socket of [client, node]) socket.on('error', () => socket.destroy());
    let pass = (reply: Buffer): unknown => client.write(reply);
    node.on('data', (reply: Buffer) => pass(reply));
    client.on('data', (request: Buffer) => {
      const [word, loss] = relay.loses ?? [];
      if (relay.held !== null) return;
      if (word === undefined || !request.includes(word)) return void node.write(request);
      relay.loses = null;
      if (loss === 'undone') return void client.destroy();
      pass = () => client.destroy();
      if (loss === 'done') return void node.write(request);
      relay.held = () =>
        new Promise((resolve) => {
          pass = (reply) => resolve(reply.toString());
          relay.held = null;
          node.write(request);
        });
    });
  });
  await new Promise<void>((resolve) => server.listen(relay.port, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return relay;
}

async function start(shards: number) {
  const sharding = shards === 0 ? undefined : { shards, replicas: 3, redirects: false };
  const members = [];
  for (const member of await membersOf('n1', 'n2', 'n3'))
    members.push({ ...member, clientPort: await freePort() });
  const nodes: ClusterNode[] = [];
  const limits = { ...nodeLimits(300), requestTimeoutMs: 30_000 };
  for (const member of members) {
    const own = await configurationOf([member]);
    const founders = members.map(({ id }) => id);
    const configuration = { ...own, members, founders, limits, ...(sharding && { sharding }) };
    const fail = (error?: unknown): never => expect.unreachable(String(error));
    const node = new ClusterNode(configuration, '/nowhere/faults', pino({ level: 'silent' }), fail, fail);
    onTestFinished(() => node.stop(true));
    nodes.push(node);
  }
  await Promise.all(nodes.map((node) => node.start()));
  const relay = await relayTo(members[0]!.clientPort);
  const addresses = members.with(0, { ...members[0]!, clientPort: relay.port });
  const open = (given = {}, usable = addresses): ClusterKeys => {
    const cluster = () => ({ clusterId: CLUSTER_ID, engine: 'raft' }) as const;
    const options = {
      password: null,
      consistency: 'linearizable',
      timeoutMs: 60_000,
      cluster,
      sharding,
    } as const;
    // Only n1 is offered until the relay has struck, so that a busy machine cannot make the client begin elsewhere.
    const offered = () => (keys.connectedTo === null && relay.loses !== null ? usable.slice(0, 1) : usable);
    const keys: ClusterKeys = new ClusterKeys(
      { ...options, ...given, host: processHost, members: offered },
      ENGINES.raft,
    );
    onTestFinished(() => keys.close());
    return keys;
  };
  for (const address of addresses) {
    const keys = open({}, [address]);
    await eventually(async () => {
      const status = JSON.stringify(await keys.send(['RAFT', 'STATUS', 'NODIGEST']));
      expect(Number(/"clusterversion",(\d+)/.exec(status)?.[1])).toBeGreaterThanOrEqual(FLOOR.clusterVersion);
    });
  }
  return { addresses, open, relay };
}

describe.each([0, 2])('with %i shards', (shards) => {
  it('commands and transactions take effect once, and get their replies', async () => {
    const { addresses, open, relay } = await start(shards);
    let count = 0;
    for (const loss of ['done', 'undone'] as const) {
      for (const command of [
        ['INCR', 'k'],
        ['EVAL', "return redis.call('INCR', KEYS[1])", '1', 'k'],
      ]) {
        relay.loses = ['INCR', loss];
        count += 1;
        expect([await open().send(command), relay.loses]).toEqual([count, null]);
      }
      for (const word of ['MULTI', 'INCR', 'EXEC']) {
        const backend = {
          connectionKey: 'c',
          nodes: addresses,
          keys: async (given: object) => open(given),
        } as unknown as Backend;
        const route = {
          backend,
          options: { nodes: null, consistency: 'linearizable', timeoutMs: 60_000 },
        } as const;
        const line = new RedisLine();
        relay.loses = [word, loss];
        for (const words of [['MULTI'], ['INCR', 'k'], ['PING']]) await line.call(route, words);
        count += 1;
        expect([plain(await line.call(route, ['EXEC'])), relay.loses]).toEqual([[count, 'PONG'], null]);
      }
      relay.loses = ['PUBLISH', loss];
      expect([await open().send(['PUBLISH', 'news', 'x']), relay.loses]).toEqual([0, null]);
      relay.loses = ['LPOP', loss];
      await expect(open().send(['LPOP', 'k'])).rejects.toMatchObject({ code: 'WRONGTYPE' });
    }

    relay.loses = ['INCR', 'hangs'];
    const keys = open();
    expect(await keys.send(['INCR', 'k'])).toBe(count + 1);
    expect(await relay.held?.()).toMatch(/^-TRYAGAIN .*nothing was done/);
    expect(await keys.get('k')).toBe(String(count + 1));

    const [token] =
      /\d+/.exec(String(plain(await keys.send(['LOCK', 'ACQUIRE', '{k}', 'me', '600000'])))) ?? [];
    for (const [at, loss] of (['done', 'undone'] as const).entries()) {
      const fenced = open();
      relay.loses = ['EXEC', loss];
      await fenced.send(['PING']);
      expect(await fenced.increment('k', '1', { name: '{k}', token: Number(token) })).toBe(
        String(count + 2 + at),
      );
    }

    // A queued command runs with its EXEC, so no inquiry may call it undone.
    const queuing = open();
    relay.loses = ['EXEC', 'done'];
    await queuing.send(['PING']);
    const together = [['MULTI'], ['INCR', 'k'], ['EXEC']].map((words) =>
      queuing.send(words, { isBound: true }),
    );
    expect((await Promise.allSettled(together))[1]).toMatchObject({ reason: { code: 'UNKNOWN_OUTCOME' } });

    await keys.send(['RPUSH', 'jobs', 'a']);
    relay.loses = ['BLPOP', 'done'];
    await expect(open().send(['BLPOP', 'jobs', '0'])).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    relay.loses = ['INCR', 'done'];
    await expect(open({}, addresses.slice(0, 1)).send(['INCR', 'k'])).rejects.toMatchObject({
      code: 'UNKNOWN_OUTCOME',
    });
    relay.loses = ['FLUSHDB', 'done'];
    const flushed = await open()
      .send(['FLUSHDB'])
      .then(plain, ({ code }) => code);
    expect(flushed).toBe(shards === 0 ? 'OK' : 'UNKNOWN_OUTCOME');
  });
});
