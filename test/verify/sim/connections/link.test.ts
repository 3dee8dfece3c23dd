/** The contract of `Link`. Each test runs on sockets, with TLS and on simulated links, so the simulator is held to what TCP and Node.js really do. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Link, LinkTarget } from '../../../../src/base/host/link.js';
import { connectSocket } from '../../../../src/base/system/secure-link.js';
import { Loopback } from '../../../../src/verify/sim/connections/links/loopback.js';
import type { LinkOwner } from '../../../../src/verify/sim/connections/links/simulated-link.js';
import { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { RandomStreams } from '../../../../src/verify/sim/world/random-streams.js';
import { SECRET, securePort } from '../../../door/tls/secure-port.js';
import { TEST_SEED } from '../../../seed.js';

interface Medium {
  /** Resolves with the port, and a function that closes it. */
  listen(accept: (link: Link) => void): Promise<[number, () => void]>;
  connect(target: LinkTarget): Link;
  until(condition: () => boolean): Promise<void>;
}

function sockets(): Medium {
  const closing = (link: Link) => {
    onTestFinished(() => void link.destroy());
    return link;
  };
  return {
    async listen(accept) {
      const links: Link[] = [];
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (link) => {
        links.push(link);
        accept(link);
      });
      onTestFinished(() => {
        server.close();
        for (const link of links) link.destroy();
      });
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return [(server.address() as AddressInfo).port, () => server.close()];
    },
    connect: (target) => closing(connect({ ...target, noDelay: true })),
    until: (condition) => vi.waitFor(() => expect(condition()).toBe(true), { interval: 1, timeout: 30_000 }),
  };
}

function secureSockets(): Medium {
  return {
    ...sockets(),
    async listen(accept) {
      const { close, port } = await securePort(accept);
      return [port, close];
    },
    connect(target) {
      const link = connectSocket({ ...target, tls: { secret: SECRET } });
      onTestFinished(() => void link.destroy());
      return link;
    },
  };
}

function simulatedLinks(): Medium {
  const queue = new EventQueue();
  const plan = { bufferBytes: 65_536, splitChance: 0.5, stallChance: 0.1 };
  const loopback = new Loopback(queue, new RandomStreams({ seed: TEST_SEED }, 'links'), plan);
  const owner: LinkOwner = {
    links: new Set(),
    plan: (delayMs, action) => queue.after(delayMs, action),
    soon: (action) => queue.after(0, action),
  };
  return {
    async listen(accept) {
      loopback.listen(1, owner, accept);
      return [1, () => loopback.close(1, owner)];
    },
    connect: (target) => loopback.connect(owner, target),
    async until(condition) {
      while (!condition() && !queue.isEmpty) queue.runNext();
      expect(condition()).toBe(true);
    },
  };
}

/** Follows the events of a link. It reads nothing before `read`. */
function watched(link: Link) {
  const side = {
    link,
    text: '',
    events: [] as string[],
    read: () => link.on('data', (chunk) => (side.text += chunk.toString('latin1'))).resume(),
    has: (event: string) => () => side.events.includes(event),
  };
  for (const event of ['connect', 'end', 'drain', 'timeout', 'error', 'close'] as const)
    link.on(event, () => side.events.push(event));
  return side;
}

describe.each([
  ['sockets', sockets],
  ['sockets with TLS', secureSockets],
  [`simulated links, seed ${TEST_SEED}`, simulatedLinks],
])('%s', (_, mediumOf) => {
  async function connected(options: Partial<LinkTarget> = {}) {
    const medium = mediumOf();
    const accepted: ReturnType<typeof watched>[] = [];
    const [port] = await medium.listen((link) => accepted.push(watched(link)));
    const client = watched(medium.connect({ host: '127.0.0.1', port, ...options }));
    await medium.until(() => accepted.length === 1 && client.events.includes('connect'));
    return { client, server: accepted[0]!, until: medium.until };
  }

  test('bytes arrive once and in order, and both ends count them', async () => {
    const { client, server, until } = await connected();
    server.read();
    const words = Array.from({ length: 200 }, (_, at) => `${at}\xff`);
    for (const word of words) client.link.write(word, 'latin1');
    await until(() => server.text.length >= words.join('').length);
    expect(server.text).toBe(words.join(''));
    expect(server.link.bytesRead).toBe(client.link.bytesWritten);
    expect(server.link.remotePort).toBe(client.link.localPort);
  });

  test('a closed port refuses with an error, and the link closes', async () => {
    const medium = mediumOf();
    const [port, close] = await medium.listen(() => {});
    close();
    const client = watched(medium.connect({ host: '127.0.0.1', port }));
    await medium.until(client.has('close'));
    expect(client.events).toEqual(['error', 'close']);
  });

  test('a reader that pauses slows the writer down, which gets a drain once all has left', async () => {
    const { client, server, until } = await connected();
    server.link.pause();
    const bytes = Buffer.alloc(12 * 1024 * 1024);
    expect(client.link.write(bytes)).toBe(false);
    expect(client.link.writableNeedDrain).toBe(true);
    client.link.setTimeout(5);
    await until(client.has('timeout'));
    expect(client.link.writableLength).toBeGreaterThan(0);
    server.link.on('data', () => {}).resume();
    await until(() => client.has('drain')() && server.link.bytesRead === bytes.length);
    expect([client.link.writableLength, client.link.writableNeedDrain]).toEqual([0, false]);
  });

  test('after a half-close, the listener can still answer', async () => {
    const { client, server, until } = await connected();
    client.read();
    server.read();
    client.link.end('question');
    await until(server.has('end'));
    expect([server.text, server.link.readable, server.link.writableEnded]).toEqual([
      'question',
      false,
      false,
    ]);
    const sent = vi.fn();
    server.link.end('answer', sent);
    await until(() => client.has('close')() && server.has('close')());
    expect([client.text, sent.mock.calls.length]).toEqual(['answer', 1]);
    expect(client.events).toEqual(['connect', 'end', 'close']);
  });

  test('the side that has connected closes by itself once the other has', async () => {
    const { client, server, until } = await connected();
    server.link.end();
    await until(() => client.has('close')() && server.has('close')());
    expect(server.events).toEqual(['end', 'close']);
  });

  test('input stays readable after the other side has gone, and the end comes behind it', async () => {
    const { client, server, until } = await connected();
    // A client that has not read the tickets of TLS would leave with a reset.
    client.read();
    server.link.write('hello');
    await until(() => client.text === 'hello');
    server.link.pause();
    client.link.write('left behind');
    client.link.destroy();
    await until(client.has('close'));
    expect(server.events).toEqual([]);
    server.read();
    await until(server.has('end'));
    expect(server.text).toBe('left behind');
  });

  test('a reset by the listener is an error at the other side, and closes the link', async () => {
    const { client, server, until } = await connected();
    client.read();
    server.link.resetAndDestroy();
    expect(server.link.destroyed).toBe(true);
    await until(() => client.has('close')() && server.has('close')());
    expect([client.events, server.events]).toEqual([['connect', 'error', 'close'], ['close']]);
  });

  test('corked writes wait for uncork', async () => {
    const { client, server, until } = await connected();
    server.read();
    client.link.cork();
    client.link.write('one');
    expect([client.link.writableCorked, client.link.writableLength]).toEqual([1, 3]);
    client.link.uncork();
    await until(() => server.text === 'one');
  });

  test('with onread, false slows the writer down until the link resumes', async () => {
    let bytesRead = 0;
    let hasRoom = false;
    const callback = (bytes: number) => {
      bytesRead += bytes;
      return hasRoom;
    };
    const { client, server, until } = await connected({ onread: { buffer: Buffer.alloc(65_536), callback } });
    const bytes = Buffer.alloc(12 * 1024 * 1024);
    server.link.write(bytes);
    server.link.setTimeout(400 * Number(mediumOf === simulatedLinks) + 5);
    await until(() => bytesRead > 0 && server.has('timeout')());
    expect(bytesRead).toBeLessThanOrEqual(2 * 65_536);
    hasRoom = true;
    client.link.resume();
    await until(() => bytesRead === bytes.length);
  });

  // With TLS, only the listener can reset, a second write waits for the next turn, and a pause begins behind what was read.
  if (mediumOf === secureSockets) return;

  test('a reset is an error at the other side', async () => {
    const { client, server, until } = await connected();
    server.read();
    client.link.resetAndDestroy();
    await until(server.has('close'));
    expect(server.events).toEqual(['error', 'close']);
  });

  test('who writes twice to a link that is gone loses the reply that it has not read', async () => {
    const { client, server, until } = await connected();
    client.read();
    server.link.write('reply');
    server.link.destroy();
    client.link.write('first');
    client.link.write('second');
    await until(client.has('close'));
    expect([client.text, client.events]).toEqual(['', ['connect', 'error', 'close']]);
  });

  test('with onread, input fills the given buffer, and false pauses it', async () => {
    const buffer = Buffer.alloc(4);
    const parts: string[] = [];
    const callback = (bytes: number) => parts.push(buffer.toString('latin1', 0, bytes)) > 1;
    const { client, server, until } = await connected({ onread: { buffer, callback } });
    server.link.write('0123456789');
    server.link.setTimeout(400 * Number(mediumOf === simulatedLinks) + 5);
    await until(() => parts.length > 0 && server.has('timeout')());
    expect(parts).toHaveLength(1);
    client.link.resume();
    await until(() => parts.join('') === '0123456789');
  });
});
