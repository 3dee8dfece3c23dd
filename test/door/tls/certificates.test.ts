/** What a server presents, as a client that verifies it sees it. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer, type SecureContextOptions } from 'node:tls';
import { AsnConvert } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { arrangeCertificates, trustFileOf } from '../../../src/cluster/local/registry/certificates.js';
import { readGivenCertificates } from '../../../src/door/tls/given-certificates.js';
import { OwnCertificates, TLS_FOLDER } from '../../../src/door/tls/own-certificates.js';
import { PresentedCertificate } from '../../../src/door/tls/presented.js';
import { signServer } from '../../../src/door/tls/signing.js';
import { certify, saveCertified } from '../../certificates.js';
import { temporaryFolder } from '../../temporary-folder.js';

const DAY_MS = 86_400_000;

/** `ok`, or why the client rejects the server. */
async function verdict(presented: SecureContextOptions, ca: string, servername?: string): Promise<string> {
  const server = createServer(presented, (link) => link.on('error', () => {}));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect({ host: '127.0.0.1', port, ca, ...(servername && { servername }) });
  const result = await once(client, 'secureConnect').then(
    () => 'ok',
    (error) => `${error.code}: ${error.message}`,
  );
  client.destroy();
  server.close();
  return result;
}

function constrainsAddresses(authority: string): boolean {
  const { extensions } = AsnConvert.parse(
    new X509Certificate(authority).raw,
    x509.Certificate,
  ).tbsCertificate;
  const { extnValue } = extensions!.find(({ extnID }) => extnID === x509.id_ce_nameConstraints)!;
  return AsnConvert.parse(extnValue, x509.NameConstraints).permittedSubtrees!.some(
    ({ base }) => base.iPAddress,
  );
}

function setClock(ms: number): void {
  vi.useFakeTimers({ toFake: ['Date'], now: ms });
  onTestFinished(() => void vi.useRealTimers());
}

function ownCluster() {
  const home = realHome(temporaryFolder());
  const folder = home.clusterFolder('default');
  const path = (name: string) => join(folder, TLS_FOLDER, name);
  const read = (name: string) => readFileSync(path(name), 'utf8');
  const start = (bind?: string, tlsIpAddresses = true) =>
    arrangeCertificates(home, { name: 'default', tls: true, tlsIpAddresses }, bind);
  const server = () => new PresentedCertificate({ tls: true }, folder, () => {});
  start();
  /** A start on a machine that has these names. */
  const find = (...found: string[]) =>
    new OwnCertificates(home.machine, folder).arrange(
      { chosen: ['localhost', '127.0.0.1'], found, foreseen: [] },
      true,
    );
  return { find, home, path, read, server, start };
}

describe("conclave's certificate", () => {
  test('is trusted by name and by address, has private keys, and stays at the next start', async () => {
    const { path, read, server, start } = ownCluster();
    const before = read('server.pem');
    start();
    expect(read('server.pem')).toBe(before);
    for (const name of [undefined, 'localhost'])
      expect(await verdict(server().now(undefined), read('ca.pem'), name)).toBe('ok');
    for (const name of ['server.pem', 'authority.pem']) expect(statSync(path(name)).mode & 0o77).toBe(0);
    expect(read('ca.pem')).not.toContain('KEY');
  });

  test.for(['start', 'running server'])('is renewed in time by a %s, with the same authority', async (by) => {
    const nowMs = Date.now();
    setClock(nowMs - 390 * DAY_MS);
    const { read, server, start } = ownCluster();
    const [authority, running] = [read('ca.pem'), server()];
    running.now(undefined);
    setClock(nowMs);
    if (by === 'start') start();
    else expect(running.now(undefined).cert).toBe(read('server.pem'));
    expect(+new X509Certificate(read('server.pem')).validToDate).toBeGreaterThan(nowMs + 300 * DAY_MS);
    expect(await verdict(running.now(undefined), authority)).toBe('ok');
  });

  test.for(['server.pem', 'ca.pem', 'authority.pem', 'names.json'])(
    'is whole again after a start if %s is lost or damaged',
    async (name) => {
      const { path, read, server, start } = ownCluster();
      const authority = read('ca.pem');
      const isKept = ['server.pem', 'ca.pem'].includes(name);
      for (const harm of [
        () => rmSync(path(name)),
        () => writeFileSync(path(name), read(name).slice(0, -9).slice(0, 400)),
      ]) {
        harm();
        expect(start()).toEqual(isKept ? undefined : expect.stringContaining('new authority'));
        expect(await verdict(server().now(undefined), read('ca.pem'))).toBe('ok');
      }
      expect(read('ca.pem') === authority).toBe(isKept);
    },
  );

  test('follows --bind, with the same authority', async () => {
    const { read, server, start } = ownCluster();
    const hasAddress = () => new X509Certificate(read('server.pem')).checkIP('192.0.2.1') !== undefined;
    const authority = read('ca.pem');
    expect(start('192.0.2.1')).toBeUndefined();
    expect(hasAddress()).toBe(true);
    expect(await verdict(server().now(undefined), authority, 'host.docker.internal')).toBe('ok');
    start();
    expect([hasAddress(), await verdict(server().now(undefined), authority)]).toEqual([false, 'ok']);
  });

  test('follows the addresses of the machine, with the same authority', async () => {
    const { find, read, server } = ownCluster();
    const authority = read('ca.pem');
    expect([find('192.0.2.1'), find('192.0.2.2')]).toEqual([undefined, undefined]);
    expect(new X509Certificate(read('server.pem')).subjectAltName).toBe(
      'DNS:localhost, IP Address:127.0.0.1, IP Address:192.0.2.2',
    );
    expect(await verdict(server().now(undefined), authority)).toBe('ok');
  });

  test('keeps its authority if the machine gets another name, and says how to get that name', async () => {
    const { find, path, read, server } = ownCluster();
    const authority = read('ca.pem');
    expect(find('renamed.example')).toMatch(/lacks renamed.example, .*authority.pem/);
    expect(await verdict(server().now(undefined), authority)).toBe('ok');
    rmSync(path('authority.pem'));
    expect(find('renamed.example')).toContain('new authority');
    expect(await verdict(server().now(undefined), read('ca.pem'), 'renamed.example')).toBe('ok');
  });

  test('has an authority without constraints on addresses, which BoringSSL rejects', () => {
    expect(constrainsAddresses(ownCluster().read('ca.pem'))).toBe(false);
  });

  describe('under the authority that 0.14.0 has made', () => {
    function upgraded() {
      const cluster = ownCluster();
      cpSync(join(import.meta.dirname, 'from-0.14.0'), cluster.path(''), { recursive: true });
      const former = String(new X509Certificate(cluster.read('authority.pem')));
      writeFileSync(cluster.path('ca.pem'), former);
      return { ...cluster, former };
    }

    test('is trusted by running applications, and by new ones without constraints on addresses', async () => {
      const { former, read, server, start } = upgraded();
      expect(start()).toBeUndefined();
      const published = read('ca.pem');
      expect([former, published].map(constrainsAddresses)).toEqual([true, false]);
      for (const trusted of [former, published])
        expect(await verdict(server().now(undefined), trusted)).toBe('ok');
      start();
      expect(read('ca.pem')).toBe(published);
    });

    test('leaves out a new address of the machine, for which running applications would reject it', async () => {
      const { find, former, server } = upgraded();
      expect(find('192.0.2.1')).toContain('lacks 192.0.2.1');
      expect(await verdict(server().now(undefined), former)).toBe('ok');
    });

    test('gets a new authority, with a warning, for an address that the user chooses', () => {
      const { read, start } = upgraded();
      expect([start('192.0.2.1'), start('192.0.2.2')]).toEqual([
        expect.stringContaining('new authority'),
        undefined,
      ]);
      expect(new X509Certificate(read('server.pem')).checkIP('192.0.2.2')).toBeDefined();
    });
  });

  test('is replaced if its key is that of another certificate', async () => {
    const { path, read, server, start } = ownCluster();
    writeFileSync(path('server.pem'), certify('other').key + new X509Certificate(read('server.pem')));
    start();
    expect(await verdict(server().now(undefined), read('ca.pem'))).toBe('ok');
  });

  test.for([
    ['was made while the clock was ahead', 30],
    ['ends before a new certificate would', -19.5 * 365],
  ] as const)('gets a new authority if that %s', async ([, days]) => {
    const nowMs = Date.now();
    setClock(nowMs + days * DAY_MS);
    const { read, server, start } = ownCluster();
    const former = read('ca.pem');
    setClock(nowMs);
    start();
    expect(read('ca.pem')).not.toBe(former);
    expect(await verdict(server().now(undefined), read('ca.pem'))).toBe('ok');
  });

  test('without IP addresses is trusted only by name', async () => {
    const { read, server, start } = ownCluster();
    start(undefined, false);
    expect(await verdict(server().now(undefined), read('ca.pem'))).toContain('ALTNAME_INVALID');
    expect(await verdict(server().now(undefined), read('ca.pem'), 'localhost')).toBe('ok');
  });

  test('has an authority that cannot sign for other hosts', async () => {
    const { read } = ownCluster();
    const times = { fromMs: Date.now() - DAY_MS, untilMs: Date.now() + DAY_MS };
    const pair = signServer(
      { commonName: 'x', names: ['bank.example', '127.0.0.1'], ...times },
      read('authority.pem'),
    );
    expect(await verdict({ cert: pair, key: pair }, read('ca.pem'))).toContain('permitted subtree violation');
  });

  test.for([
    ['expired', 'CERT_HAS_EXPIRED'],
    ['wrong-name', 'ALTNAME_INVALID'],
    ['unknown-authority', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'],
  ] as const)('with the fault %s gets %s until that is healed', async ([fault, code]) => {
    const { read, server } = ownCluster();
    const running = server();
    expect(await verdict(running.now(fault), read('ca.pem'))).toContain(code);
    expect(await verdict(running.now(undefined), read('ca.pem'))).toBe('ok');
  });

  test('is trusted by Node.js beside what it has trusted before', () => {
    const { home, path, read } = ownCluster();
    const company = certify('company');
    const [file] = saveCertified(home.folder, company);
    const both = trustFileOf(home, 'default', file);
    expect(readFileSync(both, 'utf8')).toBe(read('ca.pem') + company.certificate);
    expect(trustFileOf(home, 'default', both)).toBe(both);
    for (const none of [undefined, `${file}.lost`])
      expect(trustFileOf(home, 'default', none)).toBe(path('ca.pem'));
  });
});

describe("the user's certificate", () => {
  const authority = certify('authority');
  const good = certify('server', { issuer: authority });
  const given = (changes: object = {}) => {
    const folder = temporaryFolder();
    const [tlsCertFile, tlsKeyFile] = saveCertified(folder, { ...good, ...changes });
    return { folder, tls: true, tlsCertFile, tlsKeyFile };
  };
  const refusal = (text: string) =>
    expect.objectContaining({ code: 'BAD_CERTIFICATE', message: expect.stringContaining(text) });

  test.for([
    ['does not belong to', { key: authority.key }],
    ['does not belong to', { certificate: authority.certificate + good.certificate }],
    ['expired at', certify('old', { days: -1 })],
    ['has no certificate', { certificate: good.key }],
    ['has no certificate', { certificate: '' }],
    [
      'has no usable certificate',
      { certificate: `${good.certificate}${authority.certificate.replace(/\n.{8}/, '\n')}` },
    ],
    ['has no certificate', { certificate: new X509Certificate(good.certificate).raw }],
    ['is cut off', { certificate: good.certificate + authority.certificate.slice(0, 200) }],
    [
      "issuer's certificate",
      { certificate: good.certificate + certify('authority', { days: -1 }).certificate },
    ],
    ['has no private key', { key: good.certificate }],
    ['has a passphrase', { key: good.key.replaceAll('PRIVATE', 'ENCRYPTED PRIVATE') }],
  ] as const)('is refused with "%s" (%#)', ([text, changes]) => {
    expect(() => readGivenCertificates(given(changes), Date.now())).toThrow(refusal(text));
  });

  test('is refused before it is valid', () => {
    expect(() => readGivenCertificates(given(), Date.now() - 30 * DAY_MS)).toThrow(
      refusal('not valid before'),
    );
  });

  test('takes authorities for clients unless all of them have expired', () => {
    const expired = certify('old', { days: -1 }).certificate;
    const readWith = (certificate: string) =>
      readGivenCertificates({ tls: true, tlsCaCertFile: given({ certificate }).tlsCertFile }, Date.now());
    expect(readWith(expired + authority.certificate).ca).toContain(authority.certificate);
    expect(() => readWith(expired + expired)).toThrow(refusal('expired at'));
    expect(() => readWith(good.certificate)).toThrow(refusal('no certificate of an authority'));
    expect(() => readWith(good.certificate + expired)).toThrow(refusal('expired at'));
    expect(() => readWith(authority.certificate + expired.slice(100))).toThrow(refusal('is cut off'));
  });

  test('is refused if its file is missing or is a folder', () => {
    const settings = given();
    rmSync(settings.tlsKeyFile);
    expect(() => readGivenCertificates(settings, Date.now())).toThrow(refusal(settings.tlsKeyFile));
    mkdirSync(settings.tlsKeyFile);
    expect(() => readGivenCertificates(settings, Date.now())).toThrow(refusal(settings.tlsKeyFile));
  });

  test('may have CRLF and a byte-order mark, and its chain is presented', async () => {
    const saved = (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`;
    const settings = given({
      certificate: saved(good.certificate + authority.certificate),
      key: saved(good.key),
    });
    const options = readGivenCertificates(settings, Date.now());
    expect(options.cert?.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
    expect(await verdict(options, authority.certificate)).toBe('ok');
  });

  test('may share one file with its key and its chain, without line breaks between them', async () => {
    const middle = certify('middle', { issuer: authority, isAuthority: true });
    const { certificate, key } = certify('server', { issuer: middle });
    const all = [certificate, middle.certificate, key].map((text) => text.trim()).join('');
    const options = readGivenCertificates(given({ certificate: all, key: all }), Date.now());
    expect(await verdict(options, authority.certificate)).toBe('ok');
  });

  test('stays in force if its file is spoiled before the first client comes', () => {
    const settings = given();
    const running = new PresentedCertificate(settings, settings.folder, () => {});
    writeFileSync(settings.tlsCertFile, '');
    expect(running.now(undefined).cert).toBe(good.certificate);
  });

  test('is renewed without a restart, but only once both files are', () => {
    const settings = given();
    const logged: string[] = [];
    const running = new PresentedCertificate(settings, settings.folder, (line) => logged.push(line));
    const renewed = certify('server', { issuer: authority });
    running.now(undefined);
    writeFileSync(settings.tlsCertFile, renewed.certificate);
    setClock(Date.now() + 1000);
    expect(running.now(undefined)).toMatchObject({ cert: good.certificate, key: good.key });
    expect(logged).toEqual([expect.stringContaining('does not belong to')]);
    writeFileSync(settings.tlsKeyFile, renewed.key);
    expect(running.now(undefined)).toMatchObject({ cert: renewed.certificate, key: renewed.key });
  });
});
