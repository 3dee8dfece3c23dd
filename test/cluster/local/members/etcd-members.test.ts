/** Each version of etcd has its own form of errors in JSON, and no machine has all of them installed. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolderForSocket } from '../../../../src/base/system/socket-path.js';
import { renewEtcdMember } from '../../../../src/cluster/local/members/etcd-members.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';

const TEXT = 'etcdserver: unhealthy cluster';

test.each([
  ['3.4', { error: TEXT, message: TEXT, code: 14 }],
  ['3.6', { code: 14, message: TEXT }],
])('a refusal of etcd %s keeps its text', async (_, answer) => {
  const server = createServer((_request, response) => response.writeHead(503).end(JSON.stringify(answer)));
  const home = realHome(mkdtempSync(join(temporaryFolderForSocket('x'.repeat(50)), 'conclave-')));
  onTestFinished(() => rmSync(home.folder, { recursive: true }));
  home.machine.makeFolder(home.etcdSocketsFolder('default'));
  await once(server.listen(join(home.etcdSocketsFolder('default'), 'n2:2379')), 'listening');
  onTestFinished(() => void server.close());
  const members = [{ id: 'n1' }, { id: 'n2' }];
  await expect(
    renewEtcdMember(home, { name: 'default', members } as never, 'n1', { timeoutMs: 0 }),
  ).rejects.toThrow(TEXT);
});
