/** The states of a connection, and the order of the gates. The test delivers the input itself, so each state shows at once. */
import { PassThrough } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Link } from '../../../../src/base/host/link.js';
import { encodeRequest } from '../../../../src/base/resp/encode-request.js';
import { DRAIN_TIMES } from '../../../../src/contracts/draining/draining.js';
import { InvariantError } from '../../../../src/protocols/consensus/invariant.js';
import { ConnectionDrain } from '../../../../src/server/redis/connections/connection-drain.js';
import type { Session } from '../../../../src/server/redis/connections/session.js';
import { type HostOptions, startHost, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

async function open(options: HostOptions = {}) {
  const engine = new LocalEngine('manually');
  const host = await startHost({ engine, ...options });
  const written: string[] = [];
  const link = new PassThrough();
  Object.assign(link, {
    write: (piece: string | Buffer) => written.push(piece.toString()) > 0,
    resetAndDestroy: () => link.destroy(),
    setKeepAlive: () => link,
  });
  host.server.accept(link as unknown as Link);
  onTestFinished(() => void link.destroy());
  const [session] = (host.server as unknown as { sessions: Set<Session> }).sessions;
  if (session === undefined) throw new Error('the link was not accepted');
  const { server } = session;
  // The test ends a turn, and not the clock of a busy machine.
  const allows = vi.spyOn(server.loop, 'allows').mockReturnValue(true);
  return {
    engine,
    link,
    session,
    written,
    send: (...requests: readonly string[]) =>
      link.emit('data', Buffer.concat(requests.map((request) => encodeRequest(request.split(' '))))),
    pause: () => server.pause.begin('ALL', 3_600_000),
    endTurn: () => allows.mockReturnValue(false),
    inject: (type: 'cut' | 'reset') =>
      host.faults.begin([{ text: type, slot: type, parts: [{ of: 'clients', rule: { type } }] }], null),
    heal: () => host.faults.end(() => true),
    drain: () => {
      session.drain = new ConnectionDrain(session, DRAIN_TIMES, server.scheduler.timeouts, true);
    },
  };
}

/** A request of this size is more than a waiting connection reads ahead. */
const LONG_WRITE = `SET long ${'x'.repeat(100_000)}`;

describe('the state', () => {
  it('is starting while a request starts, and reading before and after', async () => {
    const { engine, send, session } = await open();
    const states = [session.state];
    vi.spyOn(engine, 'write').mockImplementation((_, answer) => {
      states.push(session.state);
      answer(1);
    });
    send('INCR n');
    expect([...states, session.state]).toEqual(['reading', 'starting', 'reading']);
  });

  it('is closing until the running requests are answered, and takes no further one', async () => {
    const { engine, link, send, session, written } = await open();
    send('SET k 1');
    session.closeWhenAnswered();
    send('SET k 2');
    session.resume();
    expect([session.state, engine.asked, link.writableEnded]).toEqual(['closing', ['write SET k 1'], false]);
    engine.release();
    await until(() => link.writableEnded);
    expect(written).toEqual(['+OK\r\n']);
  });

  it('stays closing if a request of a pipeline ends the connection', async () => {
    const { engine, send, session } = await open();
    send('QUIT', 'SET k 1');
    expect([session.state, engine.asked]).toEqual(['closing', []]);
  });

  it('never leaves closed', async () => {
    const { session } = await open();
    session.reset();
    session.closeWhenAnswered();
    session.resume();
    session.afterFlush();
    expect(session.state).toBe('closed');
  });

  it('stops the input only while a request waits and much follows it', async () => {
    const { engine, link, send, session } = await open();
    send('SET k 1', 'GET k');
    expect([session.state, link.isPaused()]).toEqual(['waiting:order', false]);
    send(LONG_WRITE);
    expect(link.isPaused()).toBe(true);
    engine.answers = 'at once';
    engine.release();
    await until(() => session.state === 'reading');
    expect(link.isPaused()).toBe(false);
  });

  it('lets all input in while a cut holds a request, to notice when the client gives up', async () => {
    const { inject, link, send, session } = await open();
    inject('cut');
    send('SET k 1', LONG_WRITE);
    expect([session.state, link.isPaused()]).toEqual(['waiting:fault', false]);
    link.emit('end');
    expect(link.destroyed).toBe(true);
  });
});

describe('the gates', () => {
  it('ask for the fence before room', async () => {
    const { link, send, session } = await open({ isFenced: () => true, limits: { pipelineDepthMax: 1 } });
    send('SET k 1');
    session.generation = 1;
    send('SET k 2');
    expect([session.state, link.destroyed]).toEqual(['waiting:fence', true]);
  });

  it.each([
    [1, 'waiting:room'],
    [2, 'waiting:running'],
  ])('ask for room, the running requests and then the turn: depth %i', async (pipelineDepthMax, state) => {
    const { endTurn, send, session } = await open({ limits: { pipelineDepthMax } });
    send('WATCH k');
    endTurn();
    send('PING');
    expect(session.state).toBe(state);
  });

  it('ask for the turn before the drain', async () => {
    const { drain, endTurn, send, session } = await open();
    drain();
    const allows = endTurn();
    send('SET k 1');
    expect(session.state).toBe('waiting:turn');
    allows.mockReturnValue(true);
    session.resume();
    expect(session.state).toBe('closing');
  });

  it('ask the drain before a fault', async () => {
    const { drain, engine, inject, send, session } = await open();
    inject('cut');
    drain();
    send('SET k 1');
    expect([session.state, engine.asked]).toEqual(['closing', []]);
  });

  it('ask a fault, a pause and then the order, and start the request once', async () => {
    const { engine, heal, inject, pause, send, session } = await open();
    send('GET k');
    inject('cut');
    pause();
    send('INCR n');
    expect(session.state).toBe('waiting:fault');
    heal();
    expect([session.state, session.interceptor]).toEqual(['waiting:pause', null]);
    session.server.pause.end();
    expect(session.state).toBe('waiting:order');
    engine.release();
    await until(() => session.state === 'reading');
    expect(engine.asked).toEqual(['read GET k', 'write INCR n']);
  });

  it('let a fault reset a connection in spite of a pause', async () => {
    const { inject, pause, send, session } = await open();
    send('RAFT STATUS');
    inject('reset');
    pause();
    expect(session.state).toBe('reading');
    send('SET k 1');
    expect(session.state).toBe('closed');
  });

  it.each([
    ['lasts', /^-CLUSTERDOWN this node is leaving/],
    ['has ended', /^:1/],
  ])('hold a request that a drain refuses, and decide again when the drain %s', async (course, reply) => {
    const { drain, engine, pause, send, session, written } = await open();
    engine.answers = 'at once';
    session.isTool = true;
    drain();
    pause();
    send('INCR n');
    await turns();
    expect([session.state, written]).toEqual(['waiting:pause', []]);
    if (course === 'has ended') session.drain = null;
    session.server.pause.end();
    await until(() => written.length > 0);
    expect(written.join('')).toMatch(reply);
  });
});

it.each([
  ['*1\r\n$2000\r\n', [['sent a request of more than 1000 bytes']]],
  ['*1\r\n$-5\r\n', []],
])('of the protocol errors, only a request that is too large is reported: %j', async (input, reports) => {
  const { link, session } = await open({ limits: { requestBytesMax: 1000 } });
  const reportClosing = vi.spyOn(session, 'reportClosing');
  link.emit('data', Buffer.from(input));
  expect(session.isClosing).toBe(true);
  expect(reportClosing.mock.calls).toEqual(reports);
});

it('a connection that would read on although it holds a request is a bug', async () => {
  const { pause, send, session } = await open();
  pause();
  send('GET k');
  vi.spyOn(session.gates, 'startRequests').mockReturnValueOnce('reading');
  expect(() => session.resume()).toThrow(InvariantError);
});
