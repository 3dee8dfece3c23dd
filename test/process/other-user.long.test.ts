/** Without a password, another user gets in at no port of a cluster, and with one, the password decides. */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../src/base/system/programs.js';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { Conclave } from '../commands/conclave.js';
import { CAN_BE_OTHER_USER, sendAndLeaveAsOtherUser, sendAsOtherUser } from '../other-user.js';
import { attach, Etcd } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { temporaryFolder } from '../temporary-folder.js';

const MACOS = `--import ${new URL('../commands/fixtures/like-macos.js', import.meta.url)}`;
const HOST = '127.0.0.1';

/** `ports` are those of all nodes, the proxy and the endpoint. */
async function start(flags: readonly string[], env: Record<string, string> = {}) {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const { code, stderr } = await conclave.run(['up', '--endpoint', ...flags], { env });
  expect(code, stderr).toBe(0);
  const { REDIS_PORT }: { REDIS_PORT: string } = await conclave.json('env');
  const { members } = requireClusterRecord(conclave.home, 'default');
  return { ports: [...members.map(({ clientPort }) => clientPort), Number(REDIS_PORT)] };
}

async function sendAsOwner(port: number, text: string): Promise<string> {
  return (await connect({ host: HOST, port }).end(text).toArray()).join('');
}

for (const { name, flags, env, needs } of [
  { name: 'under Raft', flags: ['--keep-connections'] },
  { name: 'on etcd', flags: ['--engine', 'etcd'], needs: 'etcd' },
  {
    name: 'with macOS imitated',
    flags: [],
    env: { CONCLAVE_NODE_OPTIONS: MACOS, NODE_OPTIONS: MACOS },
    needs: 'lsof',
  },
])
  test.runIf(CAN_BE_OTHER_USER && (needs === undefined || findProgram(needs, process.env) !== null))(
    `${name}, only the owner is served`,
    async () => {
      const { ports } = await start(['--nodes', '1', ...flags], env);
      for (const port of ports) {
        sendAndLeaveAsOtherUser(HOST, port, 'SET theirs 1\r\n');
        expect(await sendAsOtherUser(HOST, port, 'SET theirs 1\r\n')).toMatch(
          /^-DENIED .* user with id 65534.*--password-file FILE.\r\n$/,
        );
        expect(await sendAsOwner(port, 'EXISTS theirs\r\n')).toBe(':0\r\n');
      }
    },
  );

test.runIf(CAN_BE_OTHER_USER && hasEtcd)(
  'the gateway to an attached etcd serves only its owner',
  async () => {
    const { port } = (await attach(await Etcd.start())).result;
    sendAndLeaveAsOtherUser(HOST, port, 'SET theirs 1\r\n');
    expect(await sendAsOtherUser(HOST, port, 'SET theirs 1\r\n')).toMatch(
      /^-DENIED .* user with id 65534.*--client-password-file FILE.\r\n$/,
    );
    expect(await sendAsOwner(port, 'EXISTS theirs\r\n')).toBe(':0\r\n');
  },
);

test.runIf(CAN_BE_OTHER_USER)('with a password, another user who knows it is served', async () => {
  const file = join(temporaryFolder(), 'password');
  writeFileSync(file, 'sesame', { mode: 0o600 });
  const { ports } = await start(['--nodes', '1', '--password-file', file]);
  for (const port of ports)
    expect(await sendAsOtherUser(HOST, port, 'GET a\r\nAUTH sesame\r\nGET a\r\n')).toMatch(
      /^-NOAUTH .*\r\n\+OK\r\n\$-1\r\n$/,
    );
});
