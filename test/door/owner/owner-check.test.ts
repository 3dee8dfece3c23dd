import { once } from 'node:events';
import { chownSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { ProcessTable } from '../../../src/base/process/table/process-table.js';
import { proofFor } from '../../../src/base/system/connection-proof.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { Refusals } from '../../../src/door/admission/refusals.js';
import { SocketDiagnostics } from '../../../src/door/owner/socket-diagnostics.js';
import { canTellUsers, SystemOwners } from '../../../src/door/owner/system-owners.js';
import { HAS_PROGRAMS, psTableWith, TABLES } from '../../base/process/tables.js';
import { eventually } from '../../eventually.js';
import { CAN_BE_OTHER_USER, OTHER_UID, sendAndLeaveAsOtherUser, sendAsOtherUser } from '../../other-user.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { admissionWith } from '../admission/admission-with.js';

type Table = Pick<ProcessTable, 'usersAtOtherEnds'>;

const SECRET = 'c0ffee';
const HAS_IPV6 = Object.values(networkInterfaces()).some((all) => all?.some((one) => one.address === '::1'));
/** Where the server listens, and what the client connects to. The last one is how Java reaches an address of IPv4. */
const WAYS = [
  ['127.0.0.1', '127.0.0.1'],
  ...(HAS_IPV6 ? [['::1', '::1'] as const, ['127.0.0.1', '::ffff:127.0.0.1'] as const] : []),
] as const;
const NOBODY: Table = { usersAtOtherEnds: async (connections) => connections.map(() => null) };

const WITHOUT_DIAGNOSTICS = { isWorking: false, userAt: () => null };

/** It echoes what admitted clients send. Given diagnostics, it has no table to fall back on. */
async function guardedServer(
  source: Table | SocketDiagnostics,
  host = '127.0.0.1',
  folder = temporaryFolder(),
) {
  const [logged, verdicts, sockets]: [string[], boolean[], Socket[]] = [[], [], []];
  const [table, diagnostics] = 'userAt' in source ? [NOBODY, source] : [source, WITHOUT_DIAGNOSTICS];
  const owners = new SystemOwners(folder, () => ({ clusterSecret: SECRET }), table, diagnostics);
  const refusals = new Refusals(processScheduler, (message) => logged.push(message));
  const admission = admissionWith({ owners: () => owners, refusals });
  const server = createServer({ allowHalfOpen: true }, async (socket) => {
    sockets.push(socket);
    const isAdmitted = (await admission.admit(socket)) !== null;
    verdicts.push(isAdmitted);
    if (isAdmitted) socket.pipe(socket);
  });
  await once(server.listen(0, host), 'listening');
  owners.listeningSinceMs = Date.now();
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { logged, port: (server.address() as AddressInfo).port, sockets, verdicts };
}

/** Sends the text, closes the sending side, and returns the answer. */
async function exchange(port: number, textOf: (client: Socket) => string, host = '127.0.0.1') {
  const client = connect({ host, port });
  await once(client, 'connect');
  return (await client.end(textOf(client)).toArray()).join('');
}

const DIAGNOSTICS = {
  name: 'netlink',
  isAvailable: process.platform === 'linux',
  open: () => new SocketDiagnostics(),
};

describe.for([DIAGNOSTICS, ...TABLES])('with $name', ({ isAvailable, open }) => {
  describe.runIf(isAvailable).for(WAYS)('at %s, reached as %s', ([host, target]) => {
    test('the owner is admitted with all input, even after closing the sending side', async () => {
      const { port } = await guardedServer(open(), host);
      expect(await exchange(port, () => 'hello', target)).toBe('hello');
    });

    test.runIf(CAN_BE_OTHER_USER)('another user is refused, and learns why', async () => {
      const { logged, port, verdicts } = await guardedServer(open(), host);
      const reason = `it comes from the user with id ${OTHER_UID}`;
      expect(await sendAsOtherUser(target, port, 'hello')).toBe(`no: ${reason}`);
      expect([verdicts, logged]).toEqual([[false], [`refused a connection, because ${reason}`]]);
    });
  });

  test.runIf(isAvailable && CAN_BE_OTHER_USER)(
    'a user who sends and closes is not taken for root',
    async () => {
      const { logged, port, verdicts } = await guardedServer(open());
      sendAndLeaveAsOtherUser('127.0.0.1', port, 'hello');
      await eventually(() => expect(verdicts).toEqual([false]));
      expect(logged).toEqual([expect.stringContaining('must wait for its first reply')]);
    },
  );

  test.runIf(isAvailable && CAN_BE_OTHER_USER)('the owner of the folder is admitted', async () => {
    const folder = temporaryFolder();
    chownSync(folder, OTHER_UID, OTHER_UID);
    const { port } = await guardedServer(open(), '127.0.0.1', folder);
    expect(await sendAsOtherUser('127.0.0.1', port, 'hello')).toBe('hello');
  });

  test.runIf(isAvailable)('a user is found only by both addresses and both ports', async () => {
    const { port } = await guardedServer(NOBODY);
    const client = connect({ host: '127.0.0.1', port });
    onTestFinished(() => void client.destroy());
    client.allowHalfOpen = true;
    await once(client, 'connect');
    const [localAddress, remoteAddress, remotePort] = ['127.0.0.1', '127.0.0.1', client.localPort ?? 0];
    const real = { localAddress, localPort: port, remoteAddress, remotePort };
    const others = [
      { localAddress: '127.0.0.2' },
      { remoteAddress: '127.0.0.2' },
      { localPort: 1 },
      { remotePort: 1 },
    ];
    // Where there is no connection, Linux would name whoever listens on the port.
    const asked = [
      real,
      ...[...others, { localPort: 1, remotePort: port }].map((other) => ({ ...real, ...other })),
    ];
    const source = open();
    const users =
      'userAt' in source ? asked.map((one) => source.userAt(one)) : await source.usersAtOtherEnds(asked);
    expect(users).toEqual([process.geteuid?.(), null, null, null, null, null]);
  });
});

describe.for(TABLES)('with $name', ({ isAvailable, open }) => {
  test.runIf(isAvailable)('few lookups serve many connections', async () => {
    const table = open();
    const usersAtOtherEnds = vi.fn<Table['usersAtOtherEnds']>(async (connections) => {
      await eventually(() => expect(sockets).toHaveLength(100));
      return table.usersAtOtherEnds(connections);
    });
    const { port, sockets } = await guardedServer({ usersAtOtherEnds });
    const texts = Array.from({ length: 100 }, (_, at) => `client ${at}`);
    expect(await Promise.all(texts.map((text) => exchange(port, () => text)))).toEqual(texts);
    expect(usersAtOtherEnds.mock.calls.length).toBeLessThan(10);
  });

  test.runIf(isAvailable)('the system can tell users', async () => {
    expect(await canTellUsers(open())).toBe(true);
  });
});

test('once Linux has answered, a failure refuses the client, and no table is read', async () => {
  const usersAtOtherEnds = vi.fn(async () => [0]);
  const failing = { isWorking: true, userAt: () => null };
  const owners = new SystemOwners('/', () => ({ clusterSecret: SECRET }), { usersAtOtherEnds }, failing);
  const link = { localAddress: '::1', localPort: 1, remoteAddress: '::1', remotePort: 2 } as Socket;
  expect([await owners.userAt(link), usersAtOtherEnds.mock.calls]).toEqual([null, []]);
});

test('with TLS, only the offer of the shared key is a proof, and without TLS it is none', () => {
  const isProof = (tls: boolean, first: string) =>
    new SystemOwners('/', () => ({ clusterSecret: SECRET, tls })).isProof({} as Socket, Buffer.from(first));
  const offer = '\x16 conclave shared key';
  expect([isProof(true, offer), isProof(true, '\x16'), isProof(false, offer)]).toEqual([true, false, false]);
});

test('a system that shows no user cannot tell users', async () => {
  expect(await canTellUsers(NOBODY)).toBe(false);
});

test.runIf(HAS_PROGRAMS)('without lsof, the system cannot tell users, and nobody is admitted', async () => {
  const table = psTableWith({ lsof: null });
  expect(await canTellUsers(table)).toBe(false);
  const { port } = await guardedServer(table);
  expect(await exchange(port, () => 'hello')).toMatch(/^no: .*"lsof" is missing/);
});

test('a proof admits without a lookup', async () => {
  const { port } = await guardedServer(NOBODY);
  expect(await exchange(port, (client) => `AUTH ${proofFor(client, SECRET)}`)).toMatch(/^AUTH proof:/);
});

test.for<[string, Table['usersAtOtherEnds']]>([
  ['has found nobody', NOBODY.usersAtOtherEnds],
  ['hangs', () => new Promise(() => undefined)],
])('a proof also admits if it comes after a lookup that %s', async ([, lookUp]) => {
  const usersAtOtherEnds = vi.fn(lookUp);
  const { port } = await guardedServer({ usersAtOtherEnds });
  const client = connect({ host: '127.0.0.1', port });
  await eventually(() => expect(usersAtOtherEnds).toHaveBeenCalled());
  expect((await client.end(proofFor(client, SECRET)).toArray()).join('')).toMatch(/^proof:/);
});

test.for<[string, (client: Socket) => string]>([
  ['of another secret', (client) => proofFor(client, 'other')],
  ['from before the port was opened', (client) => proofFor(client, SECRET, Date.now() - 600_000)],
  ['from the future', (client) => proofFor(client, SECRET, Date.now() + 600_000)],
  [
    'for another connection',
    ({ localAddress, remoteAddress, remotePort }) =>
      proofFor({ localAddress, localPort: 1, remoteAddress, remotePort }, SECRET),
  ],
])('a proof %s counts for nothing', async ([, textOf]) => {
  const { port } = await guardedServer(NOBODY);
  expect(await exchange(port, textOf)).toMatch(/^no: /);
});

test('a connection that is reset during its lookup is not admitted, whoever has its ports by then', async () => {
  const { port, sockets, verdicts } = await guardedServer({
    async usersAtOtherEnds() {
      // A socket stops reading once it holds this much, so it does not notice the reset by itself.
      await eventually(() => expect(sockets[0]?.readableLength).toBeGreaterThanOrEqual(64 * 1024));
      await once(client.resetAndDestroy(), 'close');
      return [0];
    },
  });
  const client = connect({ host: '127.0.0.1', port }).on('error', () => undefined);
  client.write(Buffer.alloc(1024 * 1024));
  await eventually(() => expect(verdicts).toEqual([false]));
});

test('the same refusal is logged only now and then', async () => {
  const { logged, port } = await guardedServer(NOBODY);
  for (let round = 0; round < 3; round += 1) await exchange(port, () => 'hello');
  expect(logged).toHaveLength(1);
});
