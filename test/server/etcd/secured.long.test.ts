/** Gateways to an etcd cluster that requires certificates, or a user with a password. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { certify, saveCertified } from '../../certificates.js';
import { eventually } from '../../eventually.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { plain } from '../store/machine.js';
import { EtcdCluster, hasEtcd } from './etcd-cluster.js';
import { connectTo, portsFor, ready } from './ready-gateways.js';

const ANSWER_MS_MAX = 20_000;
const PASSWORD = 'a pässword';

describe.skipIf(!hasEtcd)('a gateway to a secured etcd (needs etcd)', () => {
  let cluster: EtcdCluster | null = null;

  afterEach(async () => {
    await cluster?.stop();
    cluster = null;
  });

  async function ask(text: string): Promise<unknown> {
    const connection = await connectTo(cluster!.nodes[0]!);
    const reply = await connection.call(text.split(' '), ANSWER_MS_MAX).finally(() => connection.close());
    return plain(reply);
  }

  it('identifies itself by a certificate', async () => {
    const [folder, issuer] = [temporaryFolder(), certify('authority')];
    const [authority] = saveCertified(folder, issuer);
    const [certificate, key] = saveCertified(folder, certify('gateway', { issuer }));
    cluster = EtcdCluster.start(await portsFor(1), {
      isSecure: true,
      options: [
        ...['--cert-file', certificate, '--key-file', key],
        ...['--trusted-ca-file', authority, '--client-cert-auth'],
      ],
      access: { caFile: authority, certificateFile: certificate, keyFile: key },
    });
    cluster.startGateways();
    await ready(cluster);
    expect(await ask('SET a 1')).toBe('OK');
    expect(await ask('GET a')).toBe('1');
  });

  it('logs in with the password from a file, and again when its token is no longer valid', async () => {
    const passwordFile = join(temporaryFolder(), 'password');
    writeFileSync(passwordFile, `${PASSWORD}\n`, { mode: 0o600 });
    const lifetime = ['--auth-token-ttl', '1'];
    cluster = EtcdCluster.start(await portsFor(1), {
      options: lifetime,
      access: { user: 'gateway', passwordFile },
    });
    await requireUsers(cluster.nodes[0]!.endpoint);
    cluster.startGateways();
    await ready(cluster);
    expect(await ask('SET a 1')).toBe('OK');
    // The member forgets all tokens.
    const { member } = cluster.nodes[0]!;
    await member.kill();
    member.start();
    await eventually(async () => expect(await ask('INCR a')).toBe(2));
    // The user may not use other databases.
    const connection = await connectTo(cluster.nodes[0]!);
    await connection.call(['SELECT', '1'], ANSWER_MS_MAX);
    const refusal = plain(await connection.call(['SET', 'a', '1'], ANSWER_MS_MAX));
    connection.close();
    expect(refusal).toMatch(/^NOPERM the etcd user of this node may not do this; nothing was done/);
  });

  it('logs in once etcd begins to require a user, also to watch for changes', async () => {
    const passwordFile = join(temporaryFolder(), 'password');
    writeFileSync(passwordFile, PASSWORD, { mode: 0o600 });
    cluster = EtcdCluster.start(await portsFor(1), { access: { user: 'gateway', passwordFile } });
    cluster.startGateways();
    await ready(cluster);
    expect(await ask('SET a 1')).toBe('OK');
    await requireUsers(cluster.nodes[0]!.endpoint, 'conclave');
    expect(await ask('INCR a')).toBe(2);
    const taken = ask('BLPOP q 0');
    await eventually(async () => expect(JSON.stringify(await ask('CLIENT LIST'))).toContain('flags=b'));
    await ask('RPUSH q a');
    expect(await taken).toEqual(['q', 'a']);
  });
});

/** Creates a user that may only use the keys of the first database. */
async function requireUsers(endpoint: string, folder = 'conclave/0'): Promise<void> {
  const call = async (method: string, body: object): Promise<void> => {
    const response = await fetch(`${endpoint}/v3/auth/${method}`, {
      method: 'POST',
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`${method}: ${await response.text()}`);
  };
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  await eventually(() => call('user/add', { name: 'root', password: 'root' }));
  await call('user/grant', { user: 'root', role: 'root' }).catch(() => undefined);
  await call('role/add', { name: 'root' }).catch(() => undefined);
  await call('user/grant', { user: 'root', role: 'root' });
  await call('role/add', { name: 'first' });
  const perm = { permType: 'READWRITE', key: base64(`${folder}/`), range_end: base64(`${folder}0`) };
  await call('role/grant', { name: 'first', perm });
  await call('user/add', { name: 'gateway', password: PASSWORD });
  await call('user/grant', { user: 'gateway', role: 'first' });
  await call('enable', {});
}
