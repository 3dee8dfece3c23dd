/** The connection to a member that answers, is silent for a while, or ends. */

import { once } from 'node:events';
import { constants, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { createServer as createSecureServer } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import type { CallError } from '../../../../src/server/etcd/client/call-failure.js';
import { type CallOptions, MemberConnection } from '../../../../src/server/etcd/client/member-connection.js';
import { eventually } from '../../../eventually.js';
import { stall, useFakeClock } from '../../../steady-clock.js';
import { type ReceivedCall, respond, startServer } from './grpc-server.js';

const OPTIONS: CallOptions = { timeoutMs: 60_000, token: null, needsLeader: true };
/** The count of an answer to a range. */
const COUNT_3 = Buffer.from([0x20, 3]);

/** Passes bytes on to a port, except while it is silent. */
class Relay {
  /** How many of the next connections get no answer. */
  hungConnections = 0;
  private readonly sockets: Socket[] = [];
  private readonly server = createServer((client) => {
    const server = connect(this.target, '127.0.0.1');
    this.sockets.push(client, server);
    for (const socket of [client, server]) socket.on('error', () => undefined);
    if (this.hungConnections > 0) this.hungConnections -= 1;
    else client.pipe(server).pipe(client);
  });

  private constructor(private readonly target: number) {}

  static async to(target: number): Promise<Relay> {
    const relay = new Relay(target);
    await once(relay.server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => {
      relay.cut();
      relay.server.close();
    });
    return relay;
  }

  get endpoint(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  silence(isSilent: boolean): void {
    for (const socket of this.sockets) {
      if (isSilent) socket.pause();
      else socket.resume();
    }
  }

  cut(): void {
    for (const socket of this.sockets.splice(0)) socket.destroy();
  }
}

async function connectThrough(relay: Relay): Promise<MemberConnection> {
  const member = memberAt(relay.endpoint);
  await ready(member);
  return member;
}

function memberAt(endpoint: string): MemberConnection {
  const member = new MemberConnection(endpoint, () => ({}));
  onTestFinished(() => member.close());
  return member;
}

/** Returns the port. */
async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const ready = (member: MemberConnection) => eventually(() => expect(member.isReady).toBe(true));

function count(member: MemberConnection, options: Partial<CallOptions> = {}): Promise<number | CallError> {
  return new Promise((resolve) => {
    const done = (answer: { readonly count: number }) => resolve(answer.count);
    member.call(METHODS.range, { key: 'a' }, { ...OPTIONS, ...options }, done, resolve);
  });
}

async function passTimeUntil(condition: () => boolean): Promise<void> {
  while (!condition()) {
    vi.advanceTimersByTime(100);
    await new Promise(setImmediate);
  }
}

it('sends the token, and whether the member needs a leader', async () => {
  const seen: unknown[] = [];
  const server = await startServer(({ headers, stream }) => {
    seen.push([headers.token, headers.hasleader]);
    respond(stream, COUNT_3);
  });
  const member = await connectThrough(await Relay.to(server.port));
  expect(await count(member)).toBe(3);
  expect(await count(member, { token: 'secret', needsLeader: false })).toBe(3);
  expect(seen).toEqual([
    [undefined, 'true'],
    ['secret', undefined],
  ]);
});

it('uses a member that was silent only once it speaks again', async () => {
  const server = await startServer(({ stream }) => respond(stream, COUNT_3));
  const relay = await Relay.to(server.port);
  const member = await connectThrough(relay);
  relay.silence(true);
  expect(await count(member, { timeoutMs: 20 })).toMatchObject({ isUnsent: false });
  expect(member.isReady).toBe(false);
  relay.silence(false);
  await ready(member);
  expect(await count(member)).toBe(3);
});

it('connects again after the connection was lost, and sends nothing meanwhile', async () => {
  const server = await startServer(({ stream }) => respond(stream, COUNT_3));
  const relay = await Relay.to(server.port);
  const member = await connectThrough(relay);
  const lost = count(member);
  relay.cut();
  expect(await lost).toMatchObject({ isUnsent: false });
  expect(member.isReady).toBe(false);
  expect(await count(member)).toMatchObject({ isUnsent: true });
  await ready(member);
  expect(await count(member)).toBe(3);
});

it('replaces a connection that stays silent', async () => {
  const server = await startServer(({ stream }) => respond(stream, COUNT_3));
  const relay = await Relay.to(server.port);
  const member = await connectThrough(relay);
  relay.silence(true);
  useFakeClock();
  const overdue = count(member, { timeoutMs: 20 });
  await passTimeUntil(() => server.sessions.length > 1 && member.isReady);
  expect(await overdue).toMatchObject({ text: 'there was no answer in time', isUnsent: false });
  expect(await count(member)).toBe(3);
});

it('soon tries a third connection if a balancer leads the second to the silent member again', async () => {
  const server = await startServer(({ stream }) => respond(stream, COUNT_3));
  const relay = await Relay.to(server.port);
  const member = await connectThrough(relay);
  relay.silence(true);
  relay.hungConnections = 1;
  useFakeClock();
  void count(member, { timeoutMs: 20 });
  await passTimeUntil(() => member.generation > 0);
  await eventually(() => expect(relay.hungConnections).toBe(0));
  const startedMs = performance.now();
  await passTimeUntil(() => member.generation > 1);
  expect(performance.now() - startedMs).toBeLessThan(2000);
});

it('gives streams a new connection after one was silent, and only then', async () => {
  const server = await startServer(() => undefined);
  const member = await connectThrough(await Relay.to(server.port));
  const ports: unknown[] = [];
  const open = async () => {
    const { length } = ports;
    const end = member.stream(METHODS.watch, { create: { key: 'a' } }, null, vi.fn(), vi.fn());
    await eventually(() => expect(ports).toHaveLength(length + 1));
    return end;
  };
  server.onStream = (stream) => ports.push(stream.session?.socket.remotePort);
  (await open())();
  const [first, second] = [await open(), await open()];
  first(true);
  await open();
  second(true);
  await open();
  expect(ports.map((port) => ports.indexOf(port))).toEqual([0, 0, 0, 3, 3]);
});

it.each([
  ['refused', constants.NGHTTP2_REFUSED_STREAM],
  ['aborted', constants.NGHTTP2_INTERNAL_ERROR],
])('never repeats a call that was %s, and reports that it may have been seen', async (_, code) => {
  const answer = vi.fn(({ stream }: ReceivedCall) => stream.close(code));
  const member = await connectThrough(await Relay.to((await startServer(answer)).port));
  expect(await count(member)).toMatchObject({ isUnsent: false });
  expect(answer).toHaveBeenCalledOnce();
});

it.each([
  ['', 502],
  ['a page', 502],
  ['a page', 404],
  ['', 200],
])('a proxy that answers with "%s" and HTTP status %i may have passed on the call', async (page, status) => {
  const server = await startServer(({ stream }) => {
    stream.respond({ ':status': status }, { endStream: page === '' });
    stream.end(page);
  });
  const member = await connectThrough(await Relay.to(server.port));
  expect(await count(member)).toMatchObject({ isUnsent: false });
});

it('a server that leaves answers the calls that it has seen, and the others stay in doubt, since it may be a proxy', async () => {
  const seen: ServerHttp2Stream[] = [];
  const server = await startServer(({ stream }) => void seen.push(stream));
  const member = await connectThrough(await Relay.to(server.port));
  const [first, second] = [count(member), count(member)];
  await eventually(() => expect(seen).toHaveLength(2));
  server.sessions[0]?.goaway(constants.NGHTTP2_NO_ERROR, seen[0]?.id);
  expect(await second).toMatchObject({ isUnsent: false });
  respond(seen[0]!, COUNT_3);
  expect(await first).toBe(3);
});

it('fails a call whose answer cannot be read', async () => {
  const server = await startServer(({ stream }) => respond(stream, Buffer.from([0x12, 99])));
  const member = await connectThrough(await Relay.to(server.port));
  expect(await count(member)).toMatchObject({ text: 'the answer cannot be read', isUnsent: false });
});

it('makes no more calls at once than the member allows', async () => {
  const seen: ServerHttp2Stream[] = [];
  const server = await startServer(({ stream }) => void seen.push(stream), { maxConcurrentStreams: 1 });
  const member = await connectThrough(await Relay.to(server.port));
  const [first, second] = [count(member), count(member)];
  // The library does not report whether an overdue call has left its queue, so the outcome must count as unknown.
  expect(await count(member, { timeoutMs: 20 })).toMatchObject({ isUnsent: false });
  await eventually(() => expect(seen).toHaveLength(1));
  respond(seen[0]!, COUNT_3);
  expect(await first).toBe(3);
  await eventually(() => expect(seen).toHaveLength(2));
  respond(seen[1]!, COUNT_3);
  expect(await second).toBe(3);
});

it('closes connections that only wait for their last answer, too', async () => {
  const seen: ServerHttp2Stream[] = [];
  const server = await startServer(({ stream }) => void seen.push(stream));
  const member = await connectThrough(await Relay.to(server.port));
  const last = count(member);
  await eventually(() => expect(seen).toHaveLength(1));
  server.sessions[0]?.goaway();
  await eventually(() => expect(server.sessions).toHaveLength(2));
  member.close();
  expect(await last).toMatchObject({ text: 'the connection was lost', isUnsent: false });
});

it.each(['', '+OK\r\n', '-ERR unknown command'])('gives up a server that says "%s"', async (greeting) => {
  useFakeClock();
  let connections = 0;
  const port = await listen(
    createServer((socket) => {
      connections += 1;
      socket.on('error', () => undefined);
      socket.write(greeting);
    }),
  );
  const member = memberAt(`http://127.0.0.1:${port}`);
  expect(member.isReady).toBe(false);
  await passTimeUntil(() => connections > 1);
});

it('names the server to a proxy that serves several', async () => {
  const names: string[] = [];
  const refuse = (name: string, refused: (error: Error) => void): void => {
    names.push(name);
    refused(new Error('there is no certificate'));
  };
  const port = await listen(createSecureServer({ SNICallback: refuse }));
  expect(memberAt(`https://localhost:${port}`).isReady).toBe(false);
  await eventually(() => expect(names).toContain('localhost'));
});

it('a call outlasts a pause of the machine, and the member is told no deadline', async () => {
  const deadlines: unknown[] = [];
  const server = await startServer(({ headers, stream }) => {
    deadlines.push(headers['grpc-timeout']);
    stall(1100);
    respond(stream, COUNT_3);
  });
  const member = await connectThrough(await Relay.to(server.port));
  expect([await count(member, { timeoutMs: 1000 }), deadlines]).toEqual([3, [undefined]]);
});
