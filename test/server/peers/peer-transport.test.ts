/** The transport between nodes, on simulated links. */

import { describe, expect, it } from 'vitest';
import { encodedFrame } from '../../../src/server/peers/frames/frame-codec.js';
import { forward, listenAs, members, proveAs, start, transportOf, until, welcome } from './harness.js';
import { ISOLATED } from './link-fault.js';
import { nowMs, runOnSimulatedLinks, sleep } from './medium.js';

runOnSimulatedLinks();

describe('the transport between nodes', () => {
  it('sends nothing before flush, and then everything in one write', async () => {
    const all = await members('n1', 'n2');
    const chunks: Buffer[] = [];
    await listenAs(all[1], (socket) =>
      welcome(socket, () => socket.on('data', (chunk) => chunks.push(chunk))),
    );
    const a = await start('n1', all);
    await until('n2 to be up', () => a.transport.connected('n2'));
    await until('the announcement', () => chunks.splice(0).length > 0);
    for (let id = 1; id <= 100; id += 1) a.transport.send('n2', forward(id));
    await sleep(20);
    expect(chunks).toEqual([]);
    a.transport.flush();
    await until('the bytes', () => chunks.length > 0);
    expect(chunks.map((chunk) => chunk.length)).toEqual([100 * 38]);
  });

  it('reports that a peer is alive while a long frame arrives, unless the link is cut', async () => {
    const all = await members('n1', 'n2');
    const [a, b] = [await start('n1', all), await start('n2', all)];
    await until('the connection', () => a.transport.connected('n2'));
    a.transport.send('n2', forward(1, 1024 * 1024));
    a.transport.flush();
    await until('the frame', () => b.frames.length === 1);
    expect(b.partialFrames.length).toBeGreaterThan(1);
    expect(new Set(b.partialFrames)).toEqual(new Set(['n1']));
    const before = b.partialFrames.length;
    b.transport.faults.set([ISOLATED]);
    a.transport.send('n2', forward(2, 1024 * 1024));
    a.transport.flush();
    const whole = (): boolean => b.transport.traffic.messagesReceived === 2;
    await until('the other frame', whole);
    expect([b.frames.length, b.partialFrames.length]).toEqual([1, before]);
  });

  it('drops frames for unconnected and unknown peers', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    expect(a.transport.connected('n2')).toBe(false);
    expect(a.transport.send('n2', forward(1))).toBe(false);
    expect(a.transport.send('n1', forward(1))).toBe(false);
    expect(a.transport.send('n9', forward(1))).toBe(false);
    a.transport.flush();
  });

  it('reports when a peer disconnects, and reconnects when it is back', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const b = await start('n2', all);
    await until('n2 to be up', () => a.transport.connected('n2'));
    await b.transport.close();
    await until('n2 to be down', () => a.changes.includes('down n2'));
    expect(a.transport.send('n2', forward(1))).toBe(false);
    await start('n2', all);
    await until('n2 to be up again', () => a.transport.connected('n2'));
    expect(a.changes).toEqual(['up n2', 'down n2', 'up n2']);
  });

  it('does not take the end of a replaced connection for the loss of its peer', async () => {
    const all = await members('n1', 'n2');
    await listenAs(all[1], (socket) => welcome(socket, () => undefined));
    const a = await start('n1', all);
    const replaced = await proveAs(all[1], all[0]);
    const present = await proveAs(all[1], all[0]);
    await until('the first connection to end', () => replaced.closed() && a.transport.connected('n2'));
    present.socket.write(encodedFrame(forward(1)));
    await until('the frame', () => a.frames.length > 0);
    expect([a.disconnected, a.transport.isLinked('n2')]).toEqual([[], true]);
    present.socket.destroy();
    await until('the loss', () => !a.transport.isLinked('n2'));
    expect(a.disconnected).toEqual(['n2']);
  });

  it('dials a returning peer at once, however long it was down', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { reconnectMsMin: 600_000, reconnectMsMax: 600_000 } });
    await until('the first attempt', () => a.hasLogged(/ECONNREFUSED/));
    await start('n2', all);
    await until('n2 to be up', () => a.transport.connected('n2'));
  });

  it('waits longer each time before it dials a peer that keeps closing the connection', async () => {
    const all = await members('n1', 'n2');
    let welcomed = 0;
    await listenAs(all[1], (socket) =>
      welcome(socket, () => {
        welcomed += 1;
        socket.end();
      }),
    );
    const startedMs = nowMs();
    await start('n1', all, { limits: { reconnectMsMin: 20, reconnectMsMax: 10_000 } });
    await until('five connections', () => welcomed === 5);
    // At least half of 20, 40, 80 and 160 ms.
    expect(nowMs() - startedMs).toBeGreaterThan(145);
  });

  it('logs a connection problem once, not at every attempt', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { reconnectMsMin: 1, reconnectMsMax: 1 } });
    await until('the problem to be logged', () => a.log.length > 0);
    // Time for many more attempts.
    await sleep(50);
    expect(a.log).toEqual([expect.stringMatching(/problem with the connection to n2.*ECONNREFUSED/)]);
  });

  it('drops a frame above the size limit with a log entry', async () => {
    const all = await members('n1', 'n2');
    const options = { limits: { frameBytesMax: 1000 } };
    const [a, b] = [await start('n1', all, options), await start('n2', all, options)];
    await until('n2 to be up', () => a.transport.connected('n2'));
    expect(a.transport.send('n2', forward(1, 1000))).toBe(false);
    expect(a.transport.send('n2', forward(2, 900))).toBe(true);
    a.transport.flush();
    await until('the smaller frame', () => b.frames.length === 1);
    expect(a.hasLogged(/exceeds the size limit/)).toBe(true);
    expect(a.transport.connected('n2')).toBe(true);
  });

  it('rejects a name that is too long to be sent', async () => {
    const all = await members('n1', 'n2');
    expect(() => transportOf('n1', all, { clusterId: 'x'.repeat(129) })).toThrow(/longer than 128 bytes/);
  });
});

describe('a transport that is closed', () => {
  it('calls no handler and accepts no frames', async () => {
    const all = await members('n1', 'n2');
    const [a, b] = [await start('n1', all), await start('n2', all)];
    await until('both to be up', () => a.transport.connected('n2') && b.transport.connected('n1'));
    await a.transport.close();
    expect(a.changes).toEqual(['up n2']);
    expect(a.transport.connected('n2')).toBe(false);
    expect(a.transport.send('n2', forward(1))).toBe(false);
  });

  it('delivers no further frame after a frame that led to closing', async () => {
    const all = await members('n1', 'n2');
    let frames = 0;
    let closing: Promise<void> | null = null;
    const a = await start('n1', all, {
      frame: () => {
        frames += 1;
        closing = a.transport.close();
      },
    });
    const b = await start('n2', all);
    await until('n1 to be up', () => b.transport.connected('n1'));
    for (let id = 1; id <= 5; id += 1) b.transport.send('n1', forward(id));
    b.transport.flush();
    await until('the end', () => closing !== null);
    await closing;
    expect(frames).toBe(1);
  });

  it('waits only briefly for a peer that never reads', async () => {
    const all = await members('n1', 'n2');
    await listenAs(all[1], (socket) => welcome(socket, () => socket.pause()));
    const a = await start('n1', all);
    await until('n2 to be up', () => a.transport.connected('n2'));
    a.transport.send('n2', forward(1, 1024 * 1024));
    // It gives up after a second without progress.
    const closed = a.transport.close().then(() => 'closed');
    expect(await Promise.race([closed, sleep(1100)])).toBe('closed');
  });
});
