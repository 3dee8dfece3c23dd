/** Gateways to an etcd cluster that requires certificates, or a user with a password. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { eventually } from '../../eventually.js';
import { hasProgram } from '../../process/cluster.js';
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

  it.skipIf(!hasProgram('openssl'))('identifies itself by a certificate (needs openssl)', async () => {
    const { authority, certificate, key } = makeCertificates(temporaryFolder());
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

/** One certificate for the member and for its clients, signed by an authority of its own. */
function makeCertificates(folder: string): {
  readonly authority: string;
  readonly certificate: string;
  readonly key: string;
} {
  const file = (name: string): string => join(folder, name);
  const openssl = (...options: string[]): Buffer => execFileSync('openssl', options, { stdio: 'pipe' });
  const newKey = ['-newkey', 'rsa:2048', '-nodes', '-days', '2'];
  writeFileSync(file('names'), 'subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n');
  openssl(
    'req',
    '-x509',
    ...newKey,
    '-subj',
    '/CN=authority',
    '-keyout',
    file('ca.key'),
    '-out',
    file('ca.pem'),
  );
  openssl(
    'req',
    ...newKey.slice(0, 3),
    '-subj',
    '/CN=gateway',
    '-keyout',
    file('key'),
    '-out',
    file('request'),
  );
  const signing = [
    '-CA',
    file('ca.pem'),
    '-CAkey',
    file('ca.key'),
    '-CAcreateserial',
    '-extfile',
    file('names'),
  ];
  openssl('x509', '-req', '-in', file('request'), ...signing, '-days', '2', '-out', file('certificate'));
  return { authority: file('ca.pem'), certificate: file('certificate'), key: file('key') };
}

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
