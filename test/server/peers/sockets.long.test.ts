/** The transport over real sockets: what simulated links cannot show. */
import { describe, expect, it } from 'vitest';
import { connectTo, forward, members, start, transportOf, until } from './harness.js';

/** Open sockets, listening ports and timers of this process, as reported by the runtime. */
function openHandles(): readonly string[] {
  return process.getActiveResourcesInfo().filter((resource) => /^(TCP|Timeout)/.test(resource));
}

describe('the transport between nodes', () => {
  it('connects both ways and carries frames in order', async () => {
    const all = await members('n1', 'n2');
    const [a, b] = [await start('n1', all), await start('n2', all)];
    await until('both to be up', () => a.transport.connected('n2') && b.transport.connected('n1'));
    for (let id = 1; id <= 1000; id += 1) expect(a.transport.send('n2', forward(id, id))).toBe(true);
    a.transport.flush();
    b.transport.send('n1', forward(7));
    b.transport.flush();
    await until('all frames', () => b.frames.length === 1000 && a.frames.length === 1);
    expect(b.frames.map(({ frame }) => frame.type === 'forward' && frame.requestId)).toEqual(
      Array.from({ length: 1000 }, (_, at) => at + 1),
    );
    expect(b.frames.every(({ from }) => from === 'n1')).toBe(true);
    expect(a.changes).toEqual(['up n2']);
    expect([...a.log.filter((line) => !/ECONNREFUSED/.test(line)), ...b.log]).toEqual([]);
  });

  it('rejects if its port is in use', async () => {
    const all = await members('n1', 'n2');
    await start('n1', all);
    await expect(transportOf('n1', all).listen()).rejects.toThrow(/EADDRINUSE/);
  });

  it('does not blame the peer for an error in a handler', async () => {
    const all = await members('n1', 'n2');
    const errors: unknown[] = [];
    const note = (error: unknown): unknown => errors.push(error);
    const others = process.listeners('uncaughtException');
    process.removeAllListeners('uncaughtException');
    process.on('uncaughtException', note);
    try {
      const broken = new Error('an invariant of the core');
      const a = await start('n1', all, {
        frame: () => {
          throw broken;
        },
      });
      const b = await start('n2', all);
      await until('n1 to be up', () => b.transport.connected('n1'));
      b.transport.send('n1', forward(1));
      b.transport.flush();
      await until('the error', () => errors.length > 0);
      expect(errors).toEqual([broken]);
      expect(a.hasLogged(/closed a connection/)).toBe(false);
    } finally {
      process.off('uncaughtException', note);
      for (const other of others) process.on('uncaughtException', other);
    }
  });
});

describe('a transport that is closed', () => {
  it('leaves no socket and no timer', async () => {
    const all = await members('n1', 'n2', 'n3');
    const before = openHandles();
    const [a, b] = [await start('n1', all), await start('n2', all)];
    await until('both to be up', () => a.transport.connected('n2') && b.transport.connected('n1'));
    const unproven = await connectTo(a.address);
    await Promise.all([a.transport.close(), b.transport.close()]);
    await until('the unproven connection to be closed', unproven.closed);
    await until('everything to be closed', () => openHandles().length <= before.length);
    await start('n1', all);
  });

  it('still sends the last frames', async () => {
    const all = await members('n1', 'n2');
    const [a, b] = [await start('n1', all), await start('n2', all)];
    await until('n2 to be up', () => a.transport.connected('n2'));
    // More than the kernel accepts at once.
    a.transport.send('n2', forward(1, 8 * 1024 * 1024));
    await a.transport.close();
    await until('the frame', () => b.frames.length === 1);
  });

  it('does not keep its port open if it was closed while opening', async () => {
    const all = await members('n1', 'n2');
    const a = transportOf('n1', all);
    const listening = a.listen();
    await a.transport.close();
    await listening;
    await start('n1', all);
  });
});
