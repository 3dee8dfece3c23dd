/** Peers with a false identity, unknown programs at the peer port, and proven peers that misbehave. */
import { describe, expect, it } from 'vitest';
import { every } from '../../../src/base/host/waiting.js';
import type { NodeId } from '../../../src/protocols/consensus/types.js';
import { encodedFrame } from '../../../src/server/peers/frames/frame-codec.js';
import {
  decodeChallenge,
  HandshakeError,
  handshakeMessage,
  proof,
  REFUSALS,
} from '../../../src/server/peers/handshake/handshake.js';
import { decodeHello } from '../../../src/server/peers/handshake/hello.js';
import {
  connectTo,
  forward,
  freshNonce,
  helloOf,
  listenAs,
  members,
  proveAs,
  SECRET,
  start,
  type TestTransport,
  type TestTransportOptions,
  until,
  welcome,
} from './harness.js';
import { medium, runOnSimulatedLinks, sleep } from './medium.js';

runOnSimulatedLinks();

describe('a peer with a false identity', () => {
  it.each<[string, TestTransportOptions, RegExp]>([
    ['has a wrong secret', { secret: 'cd'.repeat(32) }, /has the wrong cluster secret/],
    ['has a wrong cluster id', { clusterId: 'cluster-b' }, /another cluster/],
  ])('%s: refused by both sides', async (_, options, reason) => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const b = await start('n2', all, options);
    await until('both to refuse', () => a.hasLogged(reason) && b.hasLogged(reason));
    expect(a.transport.connected('n2')).toBe(false);
    expect(b.transport.connected('n1')).toBe(false);
    expect([...a.frames, ...b.frames]).toEqual([]);
    expect([...a.changes, ...b.changes]).toEqual([]);
  });

  it.each<[string, NodeId, NodeId, RegExp, number]>([
    ['has the name of this node', 'n1', 'n1', /claims to be n1, which is this node/, REFUSALS.sameNode],
    ['expects another node', 'n2', 'n3', /expected this node to be .*n3/, REFUSALS.wrongNode],
  ])('%s: refused with the reason', async (_, from, to, reason, code) => {
    const all = await members('n1', 'n2', 'n3');
    const a = await start('n1', all);
    const connection = await connectTo(a.address);
    connection.socket.write(handshakeMessage(helloOf(from, to)));
    expect([...(await connection.message())]).toEqual([code]);
    await until('the close', connection.closed);
    expect(a.hasLogged(reason)).toBe(true);
  });

  it('knows the names but not the secret: its proof is refused', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const connection = await connectTo(a.address);
    const hello = helloOf('n2', 'n1');
    connection.socket.write(handshakeMessage(hello));
    const { nonce } = decodeChallenge(await connection.message());
    const guess = proof('00'.repeat(32), 'dialer', { hello, acceptorNonce: nonce });
    connection.socket.write(handshakeMessage(guess));
    expect([...(await connection.message())]).toEqual([REFUSALS.wrongSecret]);
    await until('the close', connection.closed);
    expect(a.hasLogged(/has the wrong cluster secret/)).toBe(true);
  });

  it('returns the proof that it received: refused', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const connection = await connectTo(a.address);
    connection.socket.write(handshakeMessage(helloOf('n2', 'n1')));
    const challenge = decodeChallenge(await connection.message());
    connection.socket.write(handshakeMessage(challenge.proof));
    expect([...(await connection.message())]).toEqual([REFUSALS.wrongSecret]);
  });

  it('listens at the port of a peer without the secret: receives no proof and no frame', async () => {
    const all = await members('n1', 'n2');
    let received = 0;
    await listenAs(all[1], (socket) => {
      socket.once('data', () => {
        socket.on('data', (chunk) => {
          received += chunk.length;
        });
        socket.write(handshakeMessage(freshNonce(), Buffer.alloc(32)));
      });
    });
    const a = await start('n1', all);
    await until('the refusal', () => a.hasLogged(/has the wrong cluster secret/));
    expect(received).toBe(0);
    expect(a.transport.connected('n2')).toBe(false);
  });

  it('listens at the port of a peer but never answers: disconnected at the deadline', async () => {
    const all = await members('n1', 'n2');
    await listenAs(all[1], () => {});
    const a = await start('n1', all, { limits: { handshakeMs: 50 } });
    await until('the deadline', () => a.hasLogged(/did not finish the handshake in time/));
  });

  it('has the name of a connected peer: the newer proven connection replaces the old one', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const first = await proveAs('n2', a.address);
    const second = await proveAs('n2', a.address);
    await until('the first to be closed', first.closed);
    expect(a.hasLogged(/n2 has connected again/)).toBe(true);
    second.socket.write(encodedFrame(forward(1)));
    await until('its frame', () => a.frames.length === 1);
    expect(second.closed()).toBe(false);
  });

  it('claims the name of a connected peer without proof: the old connection stays', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const genuine = await proveAs('n2', a.address);
    const impostor = await connectTo(a.address);
    impostor.socket.write(handshakeMessage(helloOf('n2', 'n1')));
    await impostor.message();
    impostor.socket.write(handshakeMessage(Buffer.alloc(32)));
    await until('the impostor to be disconnected', impostor.closed);
    genuine.socket.write(encodedFrame(forward(1)));
    await until('the frame', () => a.frames.length === 1);
    expect(genuine.closed()).toBe(false);
  });

  it('replays a recorded handshake and frame, on another connection and after a restart', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const genuine = await proveAs('n2', a.address);
    const frame = encodedFrame(forward(1));
    genuine.socket.write(frame);
    await until('the genuine frame', () => a.frames.length === 1);
    const replay = async (target: TestTransport): Promise<void> => {
      const connection = await connectTo(target.address);
      connection.socket.write(genuine.sent.hello);
      await connection.message();
      connection.socket.write(genuine.sent.proof);
      expect([...(await connection.message())]).toEqual([REFUSALS.wrongSecret]);
      connection.socket.write(frame);
      await until('the replay to be closed', connection.closed);
      expect(target.hasLogged(/has the wrong cluster secret/)).toBe(true);
    };
    await replay(a);
    expect(a.frames).toHaveLength(1);
    await a.transport.close();
    const restarted = await start('n1', all);
    await replay(restarted);
    expect(restarted.frames).toEqual([]);
  });

  it('replays a whole recorded connection at once: refused', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const { sent } = await proveAs('n2', a.address);
    const connection = await connectTo(a.address);
    connection.socket.write(Buffer.concat([sent.hello, sent.proof, encodedFrame(forward(1))]));
    await until('the close', connection.closed);
    expect(a.hasLogged(/out of turn/)).toBe(true);
    expect(a.frames).toEqual([]);
  });

  it('uses version 1 of the protocol: refused with a reason that names the version', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const connection = await connectTo(a.address);
    const names = ['cluster-a', 'n2', 'n1'].map((name) => `${String.fromCharCode(name.length)}${name}`);
    const hello = `conclave-peer\x01${'x'.repeat(32)}${names.join('')}`;
    connection.socket.write(handshakeMessage(Buffer.from(hello, 'latin1')));
    expect([...(await connection.message())]).toEqual([REFUSALS.wrongVersion]);
    expect(a.hasLogged(/uses version 1 of the peer protocol, but this node uses version 2/)).toBe(true);
  });

  it('sends a frame without a handshake: closed, and not parsed', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const connection = await connectTo(a.address);
    connection.socket.write(encodedFrame(forward(1)));
    await until('the close', connection.closed);
    expect(a.frames).toEqual([]);
  });
});

describe('a first message that is damaged', () => {
  const hello = helloOf({ id: 'n2', host: 'localhost', clientPort: 7402, peerPort: 7502 }, 'n1');
  // The random nonce before the ports may contain the same bytes.
  const portsAt = hello.lastIndexOf(Buffer.from([7402 >> 8, 7402 & 255]));
  const changed = (at: number, ...bytes: readonly number[]): Buffer => {
    const copy = Buffer.from(hello);
    copy.set(bytes, at);
    return copy;
  };
  const hostAt = hello.indexOf('localhost');

  it('is read correctly if it is intact', () => {
    expect(decodeHello(hello)).toEqual({
      clusterId: 'cluster-a',
      nonce: expect.any(Buffer),
      to: 'n1',
      from: { id: 'n2', host: 'localhost', clientPort: 7402, peerPort: 7502 },
    });
  });

  it.each([
    ['no client port', changed(portsAt, 0, 0)],
    ['no peer port', changed(portsAt + 2, 0, 0)],
    ['no host', hello.subarray(0, hostAt - 1)],
    ['an empty host', changed(hostAt - 1, 0)],
    ['a host that is cut short', hello.subarray(0, -1)],
    ['a host that is too long', Buffer.concat([changed(hostAt - 1, 129), Buffer.alloc(120, 'x')])],
    ['a host that is not text', changed(hostAt, 0xff)],
    ['one name too many', Buffer.concat([hello, Buffer.from([1, 120])])],
  ])('is rejected as malformed if it has %s', (_, message) => {
    expect(() => decodeHello(message)).toThrow(/malformed handshake/);
  });

  it('is never accepted with an error other than a HandshakeError, whichever byte is damaged', () => {
    for (let at = 0; at < hello.length; at += 1) {
      for (const byte of [0, 1, 127, 128, 255]) {
        for (const message of [changed(at, byte), hello.subarray(0, at)]) {
          try {
            decodeHello(message);
          } catch (error) {
            expect(error).toBeInstanceOf(HandshakeError);
          }
        }
      }
    }
  });

  it('makes the proof worthless if its address was changed on the way', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    const connection = await connectTo(a.address);
    const forged = Buffer.from(hello);
    forged.writeUInt16BE(1, portsAt + 2);
    connection.socket.write(handshakeMessage(forged));
    const { nonce } = decodeChallenge(await connection.message());
    const answer = proof(SECRET, 'dialer', { hello, acceptorNonce: nonce });
    connection.socket.write(handshakeMessage(answer));
    expect([...(await connection.message())]).toEqual([REFUSALS.wrongSecret]);
  });
});

describe('an unknown program at the peer port', () => {
  it('is disconnected at the deadline if it sends nothing', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { handshakeMs: 50 } });
    const { closed } = await connectTo(a.address);
    await until('the close', closed);
    expect(a.hasLogged(/did not prove its identity in time/)).toBe(true);
  });

  it('is disconnected at the same deadline if it sends single bytes', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { handshakeMs: 100 } });
    const { socket, closed } = await connectTo(a.address);
    const hello = handshakeMessage(helloOf('n2', 'n1'));
    let sent = 0;
    const stop = every(medium.host.scheduler, 5, () => {
      if (sent < hello.length - 1) socket.write(hello.subarray(sent, sent + 1));
      sent += 1;
    });
    await until('the close', closed);
    stop();
    expect(a.hasLogged(/did not prove its identity in time/)).toBe(true);
  });

  it('is disconnected at the deadline if it never reads the refusal', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { handshakeMs: 50 } });
    const { socket, closed } = await connectTo(a.address);
    socket.pause();
    socket.write(handshakeMessage(helloOf('n2', 'n9')));
    await until('the refusal', () => a.hasLogged(/expected this node to be/));
    socket.resume();
    await until('the close', closed);
  });

  it.each([
    ['the Redis protocol', '*1\r\n$4\r\nPING\r\n', /a Redis client connected to the peer port/],
    ['inline Redis commands', 'PING\r\n', /a Redis client connected to the peer port/],
    ['HTTP', 'GET / HTTP/1.1\r\n\r\n', /an HTTP client connected to the peer port/],
    ['TLS', '\x16\x03\x01\x02\x00\x01', /a TLS client connected to the peer port/],
    ['garbage', '\xff\xfe\xfd\xfc', /does not use the peer protocol/],
    ['an empty message', '\x00\x00', /malformed/],
    ['a message beyond 1024 bytes', `\x04\x01`, /malformed/],
    ['a message of our length without our magic', `\x00\x40${'x'.repeat(64)}`, /malformed/],
  ])('is disconnected if it sends %s, and logged once', async (_, bytes, reason) => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all);
    for (let attempt = 0; attempt < 3; attempt += 1) {
      const { socket, closed, received } = await connectTo(a.address);
      socket.write(Buffer.from(bytes, 'latin1'));
      await until('the close', closed);
      expect(received()).toEqual(Buffer.alloc(0));
    }
    expect(a.log.filter((line) => reason.test(line))).toHaveLength(1);
  });

  it('is disconnected if there are too many: a peer can still connect', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { unprovenConnectionsMax: 3 } });
    const crowd = [];
    for (let count = 0; count < 3; count += 1) crowd.push(await connectTo(a.address));
    const peer = await proveAs('n2', a.address);
    const [first, second, third] = crowd;
    await until('the oldest to be closed', () => first?.closed() === true);
    expect([second?.closed(), third?.closed(), peer.closed()]).toEqual([false, false, false]);
    expect(a.hasLogged(/too many connections had not proved their identity/)).toBe(true);
  });

  it('no longer counts once it has proved its identity', async () => {
    const all = await members('n1', 'n2', 'n3', 'n4');
    const a = await start('n1', all, { limits: { unprovenConnectionsMax: 1 } });
    const peers = [];
    for (const id of ['n2', 'n3', 'n4']) peers.push(await proveAs(id, a.address));
    expect(peers.map((peer) => peer.closed())).toEqual([false, false, false]);
  });
});

describe('a proven peer that misbehaves', () => {
  it.each([
    ['garbage', Buffer.from([3, 0, 0, 0, 99, 1, 2]), /unknown frame kind/],
    ['text', Buffer.from('GET / HTTP/1.1\r\n\r\n'), /declared length/],
    ['a frame of 4 GB', Buffer.from([255, 255, 255, 255]), /declared length of 4294967295 bytes/],
    ['a frame beyond the limit', Buffer.from([0, 16, 0, 0]), /declared length of 4096 bytes/],
    ['an empty frame', Buffer.alloc(4), /empty/],
    ['a malformed message', Buffer.from([2, 0, 0, 0, 1, 3]), /unexpected end/],
  ])('sends %s: disconnected with a log entry', async (_, bytes, reason) => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { frameBytesMax: 1000 } });
    const { socket, closed } = await proveAs('n2', a.address);
    socket.write(bytes);
    await until('the close', closed);
    expect(a.hasLogged(reason)).toBe(true);
    expect(a.frames).toEqual([]);
  });

  it('stops in the middle of a frame: disconnected, even after a long silence', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { halfFrameMs: 50 } });
    const { socket, closed } = await proveAs('n2', a.address);
    await sleep(120);
    expect(closed()).toBe(false);
    socket.write(encodedFrame(forward(1)).subarray(0, 5));
    await until('the close', closed);
    expect(a.hasLogged(/middle of a frame/)).toBe(true);
  });

  it('sends a frame slowly but steadily: stays connected, however long the frame takes', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { halfFrameMs: 50 } });
    const { socket, closed } = await proveAs('n2', a.address);
    for (const byte of encodedFrame(forward(1, 10))) {
      socket.write(Buffer.of(byte));
      await sleep(20);
    }
    expect(closed()).toBe(false);
    expect(a.frames).toEqual([{ from: 'n2', frame: forward(1, 10) }]);
  });

  it('stops in the middle of a length: disconnected', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { halfFrameMs: 50 } });
    const { socket, closed } = await proveAs('n2', a.address);
    socket.write(Buffer.concat([encodedFrame(forward(1)), Buffer.from([9])]));
    await until('the close', closed);
    expect(a.frames).toHaveLength(1);
  });

  it('never ends its frame: read no further than the limit', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all, { limits: { frameBytesMax: 1000 } });
    const { socket, closed } = await proveAs('n2', a.address);
    // A frame of an unknown kind, followed by endless bytes.
    socket.write(Buffer.from([232, 3, 0, 0]));
    const stop = every(medium.host.scheduler, 1, () => socket.write(Buffer.alloc(100, 99)));
    await until('the close', closed);
    stop();
    expect(a.hasLogged(/unknown frame kind/)).toBe(true);
  });

  it('never reads: the queue is bounded, frames are dropped, and other peers are served', async () => {
    const all = await members('n1', 'n2', 'n3');
    const bound = 1024 * 1024;
    await listenAs(all[1], (socket) => welcome(socket, () => socket.pause()));
    const a = await start('n1', all, { limits: { queueBytesMax: bound } });
    const c = await start('n3', all);
    await until('both to be up', () => a.transport.connected('n2') && a.transport.connected('n3'));
    let accepted = 0;
    // The system buffers some bytes before this process has to keep any.
    while (a.transport.send('n2', forward(accepted, 64 * 1024))) {
      accepted += 1;
      a.transport.flush();
      await sleep(1);
      expect(accepted).toBeLessThan(1000);
    }
    expect(accepted).toBeGreaterThan(0);
    expect(a.transport.send('n3', forward(1))).toBe(true);
    a.transport.flush();
    await until('the frame of the other', () => c.frames.length === 1);
    expect(a.transport.connected('n2')).toBe(true);
  });
});
