import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ConnectionOptions, connect as connectSecurely, createServer } from 'node:tls';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { connectSocket } from '../../../src/base/system/secure-link.js';
import { type Certified, certify } from '../../certificates.js';
import { SECRET, SERVER, securePort } from './secure-port.js';

const host = '127.0.0.1';
const WAIT = { interval: 2, timeout: 20_000 };
/** Longer than any test, so that what closes a connection is not the timeout. */
const PATIENT = { limits: { handshakeMs: 600_000, handshakes: 100 } };
/** The header of a record whose rest never comes. */
const HALF_HELLO = Buffer.of(0x16, 3, 1, 1, 0, 1);

const greet = (link: Socket) => void link.on('error', () => {}).end('welcome');
const pairOf = ({ certificate, key }: Certified) => ({ cert: certificate, key });
const withKey = (port: number, secret = SECRET) => connectSocket({ host, port, tls: { secret } });
const application = (port: number, options?: ConnectionOptions) =>
  connectSecurely({ host, port, ca: SERVER.certificate, ...options });

/** All that arrives until the connection closes. */
function received(socket: Socket): Promise<string> {
  onTestFinished(() => void socket.destroy());
  let text = '';
  socket.on('error', () => {}).on('data', (chunk) => (text += chunk.toString('latin1')));
  return new Promise((resolve) => socket.on('close', () => resolve(text)));
}

function sending(port: number, bytes: Buffer | string): Promise<string> {
  const socket = connect({ host, port });
  socket.write(bytes);
  return received(socket);
}

test.for(['TLSv1.2', 'TLSv1.3'] as const)('a client with %s verifies the certificate', async (maxVersion) => {
  const { mistakes, port } = await securePort(greet);
  expect([await received(application(port, { maxVersion })), mistakes]).toEqual(['welcome', []]);
});

test('an older protocol is refused', async () => {
  const { mistakes, port } = await securePort(greet, PATIENT);
  const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT:@SECLEVEL=0' } as const;
  expect(await received(application(port, old))).toBe('');
  await vi.waitFor(() => expect(mistakes).toEqual(['old protocol']), WAIT);
});

test('plain text gets its error at once, also with many requests behind it', async () => {
  const { mistakes, port } = await securePort(greet, PATIENT);
  expect(await sending(port, 'PING\r\n'.repeat(50_000))).toMatch(/^-ERR this port speaks only TLS.*\r\n$/);
  expect(mistakes).toEqual(['plain text']);
});

test('garbage that begins like a handshake is closed at once', async () => {
  const { mistakes, outcomes, port } = await securePort(greet, PATIENT);
  await sending(port, Buffer.alloc(100_000, 0x16));
  await vi.waitFor(() => expect([outcomes, mistakes]).toEqual([[null], []]), WAIT);
});

test('a client that is silent or stalls is closed at the bound, and is not said to reject the certificate', async () => {
  const { mistakes, outcomes, port } = await securePort(greet, {
    limits: { handshakeMs: 100, handshakes: 9 },
  });
  await Promise.all([sending(port, ''), sending(port, HALF_HELLO)]);
  await sending(port, '');
  expect([outcomes, mistakes]).toEqual([[null, null, null], []]);
});

test('a client that leaves in its handshake is closed at once', async () => {
  const { outcomes, port } = await securePort(greet, PATIENT);
  await Promise.all(['', HALF_HELLO].map((bytes) => received(connect({ host, port }).end(bytes))));
  await vi.waitFor(() => expect(outcomes).toEqual([null, null]), WAIT);
});

test('a client that rejects the certificate is reported at once', async () => {
  const { mistakes, port } = await securePort(greet, PATIENT);
  expect(await received(application(port, { ca: [] }))).toBe('');
  await vi.waitFor(() => expect(mistakes).toEqual(['closed handshake']), WAIT);
});

test('a client that rejects an injected certificate has made no mistake', async () => {
  const { mistakes, outcomes, port } = await securePort(greet, { ...PATIENT, fault: 'unknown-authority' });
  expect(await received(application(port))).toBe('');
  await vi.waitUntil(() => outcomes.length === 1, WAIT);
  expect([await received(withKey(port)), mistakes]).toEqual(['welcome', []]);
});

test('a probe by HTTP is not taken for an application', async () => {
  const { mistakes, port } = await securePort(greet, PATIENT);
  await sending(port, 'GET / HTTP/1.1\r\n\r\n');
  expect(mistakes).toEqual([]);
});

test('beyond their number, the oldest handshakes are closed, so that a new client still gets in', async () => {
  const { mistakes, port, sockets } = await securePort(greet, {
    limits: { ...PATIENT.limits, handshakes: 3 },
  });
  for (let count = 1; count <= 5; count += 1) {
    void sending(port, HALF_HELLO);
    await vi.waitUntil(() => sockets.length === count, WAIT);
  }
  expect(await received(application(port))).toBe('welcome');
  expect(sockets.slice(0, 5).map(({ destroyed }) => destroyed)).toEqual([true, true, true, false, false]);
  expect(mistakes).toEqual([]);
});

test('handshakes that arrive together leave turns to the other work of the process', async () => {
  let turn = 0;
  const turns: number[] = [];
  const { port, sockets } = await securePort(greet, { ...PATIENT, onHandshake: () => turns.push(turn) });
  const clients = Array.from({ length: 40 }, () => connect({ host, port }));
  await vi.waitUntil(() => sockets.length === clients.length, WAIT);
  const answers = Promise.all(clients.map((socket) => received(application(port, { socket }))));
  for (; turns.length < clients.length; turn += 1) await nextTurn();
  expect(new Set(turns).size).toBeGreaterThanOrEqual(10);
  expect(new Set(await answers)).toEqual(new Set(['welcome']));
});

// A node takes sockets of its own port and of the endpoint's, and the system may give their clients the same port.
test('handshakes from one port to two others are kept apart', async () => {
  const one = await securePort((link) => link.end('one'), PATIENT);
  const other = await securePort((link) => link.end('other'), { acceptor: one.acceptor });
  const first = connect({ host, port: one.port, localAddress: host });
  await once(first, 'connect');
  const second = connect({ host, port: other.port, localAddress: host, localPort: first.localPort! });
  await vi.waitUntil(() => one.sockets.length + other.sockets.length === 2, WAIT);
  expect(await received(application(one.port, { socket: first }))).toBe('one');
  expect(await received(application(other.port, { socket: second }))).toBe('other');
});

test('a reset reaches the accepted link as an error', async () => {
  const { outcomes, port } = await securePort((link) => link.write('welcome'));
  const socket = connect({ host, port });
  await once(application(port, { socket }), 'data');
  socket.resetAndDestroy();
  expect(await once(outcomes[0]!, 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
});

describe.each(['TLSv1.2', 'TLSv1.3'] as const)('with an authority for clients, and %s', (maxVersion) => {
  const clientAuthority = certify('clients');
  const stranger = certify('stranger', { issuer: certify('others') });

  test.for([
    ['a certificate of that authority', pairOf(certify('client', { issuer: clientAuthority })), 'welcome'],
    ['no certificate', {}, ''],
    ['a certificate of another one', pairOf(stranger), ''],
    ['an expired certificate', pairOf(certify('client', { issuer: clientAuthority, days: -1 })), ''],
  ] as const)('a client with %s is judged alike when it resumes its session', async ([, pair, answer]) => {
    const { logged, mistakes, port } = await securePort(greet, { ...PATIENT, clientAuthority });
    let session: Buffer | undefined;
    const first = application(port, { ...pair, maxVersion }).on('session', (given) => (session = given));
    expect(await received(first)).toBe(answer);
    expect(await received(application(port, { maxVersion, session }))).toBe(answer);
    await vi.waitFor(() => expect(mistakes).toEqual(answer ? [] : Array(2).fill('client certificate')), WAIT);
    expect(logged[0]).toEqual(answer ? undefined : expect.stringMatching(/^refused .* certificate/));
  });
});

describe('with a file of authorities for clients', () => {
  const [root, other] = [certify('root'), certify('other')];
  const middle = certify('middle', { issuer: root, isAuthority: true });
  const sibling = certify('sibling', { issuer: root, isAuthority: true });
  const answerTo = async (certificate: string, client: ReturnType<typeof pairOf>) => {
    const { port } = await securePort(greet, { ...PATIENT, clientAuthority: { ...root, certificate } });
    return received(application(port, client));
  };

  test.for([
    ['an intermediate one alone', middle.certificate],
    ['an intermediate one and its root', middle.certificate + root.certificate],
    ['an expired root', middle.certificate + certify('root', { days: -1 }).certificate],
    ['no line break between two', other.certificate.trim() + middle.certificate],
    ['a byte-order mark before each', `\ufeff${other.certificate}\ufeff${middle.certificate}`],
    ['text between them', `# Other\n${other.certificate}subject=CN = middle\n${middle.certificate}`],
    ['indented lines', middle.certificate.replaceAll(/^/gm, '  ')],
  ] as const)('that has %s, a client gets in', async ([, certificate]) => {
    expect(await answerTo(certificate, pairOf(certify('client', { issuer: middle })))).toBe('welcome');
  });

  test('an intermediate one does not let in the other clients of its root', async () => {
    const { certificate, key } = certify('client', { issuer: sibling });
    const chain = { key, cert: certificate + sibling.certificate + root.certificate };
    expect(await answerTo(middle.certificate, chain)).toBe('');
    expect(await answerTo(middle.certificate, pairOf(certify('client', { issuer: root })))).toBe('');
  });
});

test('a client without a certificate gets its alert, also if it answers before this process runs again', async () => {
  const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  const onHandshake = () => process.nextTick(() => process.nextTick(stall));
  const { port } = await securePort(greet, { ...PATIENT, clientAuthority: certify('clients'), onHandshake });
  const client = `tls.connect(${port}, '${host}', { rejectUnauthorized: false }).on('error', (e) => console.log(e.code)).resume()`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', client]);
  expect(stdout).toContain('ALERT_CERTIFICATE_REQUIRED');
});

describe("conclave's own programs", () => {
  test.for([{}, { clientAuthority: certify('clients') }])(
    'get in only with the right key (%#)',
    async (given) => {
      const { outcomes, port } = await securePort(greet, { ...PATIENT, ...given });
      expect(await received(withKey(port, 'another secret'))).toBe('');
      await vi.waitFor(() => expect(outcomes).toEqual([null]), WAIT);
      expect(await received(withKey(port))).toBe('welcome');
    },
  );

  test('are not said to reject the certificate if they give up in the handshake', async () => {
    const { mistakes, outcomes, port } = await securePort(greet, PATIENT);
    const link = withKey(port);
    await received(link.once('connect', () => setImmediate(() => link.destroy())));
    await vi.waitUntil(() => outcomes.length === 1, WAIT);
    expect([await received(withKey(port)), mistakes]).toEqual(['welcome', []]);
  });

  test.for(['1', '0'])(
    'send nothing to a server without the key, with NODE_TLS_REJECT_UNAUTHORIZED=%s',
    async (value) => {
      vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', value);
      const warning = vi.spyOn(process, 'emitWarning').mockReturnValue();
      const server = createServer(pairOf(SERVER));
      onTestFinished(() => {
        vi.unstubAllEnvs();
        warning.mockRestore();
        server.close();
      });
      const heard = new Promise((resolve) => {
        server
          .on('secureConnection', (link) => resolve(received(link)))
          .on('tlsClientError', () => resolve(''));
      });
      await once(server.listen(0, host), 'listening');
      const link = withKey((server.address() as AddressInfo).port).end('AUTH password');
      const failure = once(link, 'error');
      expect(await heard).toBe('');
      expect(await failure).toMatchObject([{ code: 'DEPTH_ZERO_SELF_SIGNED_CERT' }]);
    },
  );
});
