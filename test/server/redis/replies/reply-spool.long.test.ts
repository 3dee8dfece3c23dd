/** Clients that write before they read. A stream takes the place of the socket, whose buffers would hide megabytes. */

import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { encodeRequest } from '../../../../src/base/resp/encode-request.js';
import { timeouts } from '../../../../src/base/system/process-timeouts.js';
import type { ClientMemory } from '../../../../src/server/redis/limits/client-memory.js';
import { type Host, startHost, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

const MEBIBYTE = 1024 * 1024;
const SMALL = {
  outputBytesTotalMax: 8 * MEBIBYTE,
  inputBytesTotalMax: 16 * MEBIBYTE,
  halfRequestMs: 120_000,
};

class Wire extends Duplex {
  received = '';
  timeoutMs = 0;
  private wantedBytes = 0;
  private blocked: (() => void) | null = null;

  constructor(host: Host, requests: readonly (readonly string[])[]) {
    super();
    (host.server as unknown as { accept(socket: Socket): void }).accept(this as unknown as Socket);
    for (const request of requests) this.push(encodeRequest(request));
    onTestFinished(() => void this.destroy());
  }

  override _read(): void {}

  override _write(chunk: Buffer, _: string, done: () => void): void {
    this.received += chunk.toString('latin1');
    if (this.received.length < this.wantedBytes) done();
    else this.blocked = done;
  }

  setTimeout(ms: number): void {
    this.timeoutMs = ms;
  }

  /** Fires the timer of the socket, when the rule for timeouts leaves this much time. */
  timeOut(leftMs = 0): void {
    const spy = vi.spyOn(timeouts, 'leftMs').mockReturnValue(leftMs);
    this.emit('timeout');
    spy.mockRestore();
  }

  setKeepAlive(): void {}

  resetAndDestroy(): void {
    this.destroy();
  }

  readReplies(bytes = Number.POSITIVE_INFINITY): void {
    const { blocked } = this;
    this.wantedBytes += bytes;
    this.blocked = null;
    blocked?.();
  }

  sent(): Promise<void> {
    return until(() => this.readableLength === 0);
  }
}

const texts = (count: number, bytes = 100_000) =>
  Array.from({ length: count }, (_, at) => `${at}`.padEnd(bytes, 'x'));
const echoes = (all: string[]) => all.map((text) => ['ECHO', text]);
const replies = (all: string[]) => all.map((text) => `$${text.length}\r\n${text}\r\n`).join('');

it.each([
  [100, 100_000],
  [10_000, 400],
])('%i requests of %i bytes run before their client reads, however late that is', async (count, bytes) => {
  const host = await startHost();
  const all = texts(count, bytes);
  const wire = new Wire(host, [...echoes(all), ['SET', 'last', '1']]);
  await until(() => host.engine.asked.length === 1);
  wire.timeOut();
  expect(host.warnings).toEqual([]);
  wire.push(null);
  wire.readReplies();
  await until(() => wire.writableFinished);
  expect(wire.received === `${replies(all)}+OK\r\n`).toBe(true);
});

it('unread replies do not use up the depth of a pipeline', async () => {
  const host = await startHost({ limits: { pipelineDepthMax: 5 } });
  await (await host.connect()).call(['SET', 'k', ...texts(1)]);
  new Wire(host, Array(60).fill(['GET', 'k']));
  await until(() => host.engine.asked.length === 61);
});

it('a client can finish writing after a request that ends its connection', async () => {
  const all = texts(15);
  const wire = new Wire(await startHost(), [...echoes(all), ['QUIT'], ...echoes(all)]);
  await wire.sent();
  wire.readReplies();
  await until(() => wire.writableFinished);
  expect(wire.received === `${replies(all)}+OK\r\n`).toBe(true);
});

it('a client can finish writing a few more requests when the spools are full', async () => {
  const wire = new Wire(await startHost({ limits: SMALL }), echoes(texts(115)));
  await wire.sent();
  expect(wire.timeoutMs).toBe(SMALL.halfRequestMs);
});

it('beyond the limit, the largest spool ends soon, and other clients continue', async () => {
  const host = await startHost({ limits: SMALL });
  const large = new Wire(host, echoes(texts(220)));
  await until(() => large.timeoutMs === 3000);
  expect(large.readableLength).toBeGreaterThan(4 * MEBIBYTE);
  const small = new Wire(host, [...echoes(texts(28)), ['SET', 'last', '1']]);
  await turns();
  await until(() => small.writableLength > MEBIBYTE);
  // The machine has stood still for most of that time.
  large.timeOut(2500);
  expect([host.warnings, large.timeoutMs]).toEqual([[], 2500]);
  large.timeOut();
  expect(host.warnings.join()).toContain('more than 8 MiB of replies were unread');
  await until(() => host.engine.asked.length === 1);
  expect([large.destroyed, small.destroyed]).toEqual([true, false]);
});

it('a client that has read at the limit is not hurried again', async () => {
  const host = await startHost({ limits: SMALL });
  const wire = new Wire(host, echoes(texts(260)));
  await until(() => wire.timeoutMs === 3000);
  wire.readReplies(wire.writableLength + 1);
  await turns();
  const { memory } = (host.server as unknown as { context: { memory: ClientMemory } }).context;
  await until(() => !memory.hasSpoolRoom && wire.isPaused());
  memory.sweep();
  expect(wire.timeoutMs).toBe(SMALL.halfRequestMs);
});

it.each([
  [10, 172],
  [100_000, 84],
])(
  'after 128 reads of %i bytes, %i start together, and none is rejected while the node has room',
  async (bytes, count) => {
    const host = await startHost({
      engine: new LocalEngine('manually'),
      limits: { outputBytesMax: 100_000 },
    });
    host.engine.apply({ kind: 'single', database: 0, arguments: ['RPUSH', 'l', ...texts(100, bytes / 100)] });
    const client = await host.connect();
    client.send(...Array(300).fill('LRANGE l 0 -1'));
    await until(() => host.engine.open === 128);
    host.engine.release();
    await until(() => host.engine.open === count);
    host.engine.answers = 'soon';
    host.engine.release();
    expect((await client.next(300)).filter(Array.isArray)).toHaveLength(300);
  },
);
