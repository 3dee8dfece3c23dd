/** What the endpoint answers itself, and what it leaves to a node. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { Endpoint } from '../../../src/cluster/endpoint/endpoint.js';
import { greeting, ListeningNode } from '../client/listening-node.js';
import { raftStatus } from '../client/raft-status.js';

test.each([
  ['ends the scripts of a cluster without a password', null, '+OK\r\n', 1],
  ['is left to the node if the cluster has a password', 'sesame', '-NOAUTH Authentication required.\r\n', 0],
])('SCRIPT KILL as the first request %s', async (_, password, reply, kills) => {
  const behaviour = greeting(([name]) => {
    if (name === 'RAFT') return raftStatus({ id: 'n1' });
    return name === 'SCRIPT' ? new ErrorReply('NOAUTH Authentication required.') : 0;
  }, password);
  const node = await ListeningNode.start('n1', behaviour);
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const killScripts = vi.fn(async () => true);
  const endpoint = new Endpoint(
    processHost,
    {
      clusterId: 'c0ffee',
      engine: 'raft',
      nodes: [node.address],
      password,
      electionTimeoutMs: 300,
      requestTimeoutMs: 3000,
      progressedAtMs: () => 0,
      isRestarting: () => false,
      beginGeneration: () => 1,
    },
    {
      port,
      standalone: false,
      isLoopback: () => true,
      incidents: { report() {}, wakeReader() {} },
      log() {},
      refresh() {},
      killScripts,
      admits: async () => true,
      channelTo: () => undefined,
    },
  );
  const served = once(server, 'connection').then(async ([link]) => {
    // The endpoint waits only briefly for the first bytes.
    await once(link, 'readable');
    await endpoint.accept(link);
  });
  const client = connect({ port, host: '127.0.0.1' });
  onTestFinished(() => {
    client.destroy();
    server.close();
    return node.stop();
  });
  client.write('SCRIPT KILL\r\n');
  expect(String(await once(client, 'data'))).toBe(reply);
  expect(killScripts).toHaveBeenCalledTimes(kills);
  await served;
});
