/** Each version of etcd has its own form of errors in JSON, and no machine has all of them installed. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { renewEtcdMember } from '../../../../src/cluster/local/members/etcd-members.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';

const TEXT = 'etcdserver: unhealthy cluster';

test.each([
  ['3.4', { error: TEXT, message: TEXT, code: 14 }],
  ['3.6', { code: 14, message: TEXT }],
])('a refusal of etcd %s keeps its text', async (_, answer) => {
  const server = createServer((_request, response) => response.writeHead(503).end(JSON.stringify(answer)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as { port: number };
  const members = ['n1', 'n2'].map((id) => ({ id, host: '127.0.0.1', etcdPort: port, peerPort: port }));
  await expect(
    renewEtcdMember(realHome('/nowhere'), { name: 'default', members } as never, 'n1', { timeoutMs: 0 }),
  ).rejects.toThrow(TEXT);
});
