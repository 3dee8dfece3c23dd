/** What the endpoint answers itself, and what it leaves to a node. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { isLoopback } from '../../../src/base/system/loopback.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { Endpoint, type EndpointOptions } from '../../../src/cluster/endpoint/endpoint.js';
import { Refusals } from '../../../src/door/admission/refusals.js';
import { greeting, ListeningNode } from '../client/listening-node.js';
import { raftStatus } from '../client/raft-status.js';

/** Returns what a client gets for its first request, and what the node has been sent. */
async function ask(request: string, password: string | null, options: Partial<EndpointOptions> = {}) {
  const received: string[] = [];
  const behaviour = greeting((words) => {
    received.push(words.join(' '));
    if (words[0] === 'RAFT') return raftStatus({ id: 'n1' });
    return words[0] === 'SCRIPT' ? new ErrorReply('NOAUTH Authentication required.') : 0;
  }, password);
  const node = await ListeningNode.start('n1', behaviour);
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const cluster = {
    clusterId: 'c0ffee',
    engine: 'raft',
    nodes: [node.address],
    password,
    electionTimeoutMs: 300,
    requestTimeoutMs: 3000,
    progressedAtMs: () => 0,
    isRestarting: () => false,
    beginGeneration: () => 1,
  } as const;
  const endpoint = new Endpoint(processHost, cluster, {
    port: 7404,
    standalone: false,
    isLoopback,
    incidents: { report() {}, wakeReader() {} },
    owners: { users: new Set([0]), userAt: async () => 0, isProof: () => false },
    refusals: new Refusals(processHost, () => {}),
    tls: () => null,
    log() {},
    refresh() {},
    killScripts: async () => false,
    hasLongScripts: () => false,
    ...options,
  });
  const client = connect({ port, host: '127.0.0.1' });
  onTestFinished(() => {
    client.destroy();
    server.close();
    // Its checks would otherwise go on beside later tests.
    endpoint.router.update({ ...cluster, nodes: [] });
    return node.stop();
  });
  client.write(request);
  const [link] = await once(server, 'connection');
  // The endpoint waits only briefly for the first bytes.
  await once(link, 'readable');
  await endpoint.accept(link);
  return { received, reply: String(await once(client, 'data')) };
}

test.each([
  ['ends the scripts of a cluster without a password', null, '+OK\r\n', 1],
  ['is left to the node if the cluster has a password', 'sesame', '-NOAUTH Authentication required.\r\n', 0],
])('SCRIPT KILL as the first request %s', async (_, password, reply, kills) => {
  const killScripts = vi.fn(async () => true);
  expect(await ask('SCRIPT KILL\r\n', password, { killScripts })).toMatchObject({ reply });
  expect(killScripts).toHaveBeenCalledTimes(kills);
});

test('another user can end no script, and reaches no node', async () => {
  const killScripts = vi.fn(async () => true);
  const owners = { users: new Set([0]), userAt: async () => 1001, isProof: () => false };
  const { received, reply } = await ask('SCRIPT KILL\r\n', null, { killScripts, owners });
  expect([reply, received, killScripts.mock.calls]).toEqual([
    expect.stringMatching(/^-DENIED .*1001/),
    [],
    [],
  ]);
});

test.each([
  [isLoopback, 'ENDPOINT CLUSTER 7404'],
  [() => false, 'ENDPOINT CLUSTER 7404 127.0.0.1'],
])(
  'a node learns the address that a client has used only if it is beyond loopback (%#)',
  async (is, told) => {
    expect((await ask('DBSIZE\r\n', null, { isLoopback: is })).received).toContain(told);
  },
);
