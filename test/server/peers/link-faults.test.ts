import { expect, it, vi } from 'vitest';
import type { LinkRule } from '../../../src/contracts/faults/link-rule.js';
import type { LinkDirection } from '../../../src/contracts/faults/node-fault.js';
import { distanceFrom } from '../../../src/contracts/zones/zone-delay.js';
import { encodedFrame } from '../../../src/server/peers/frames/frame-codec.js';
import { LinkFaults } from '../../../src/server/peers/link-faults.js';
import type { ReplicaMessage } from '../../../src/server/replica/contract/replica-message.js';
import { forward, members, proveAs, start, type TestTransport, until } from './harness.js';
import { ISOLATED, linkFault } from './link-fault.js';
import { medium, nowMs, runOnSimulatedLinks, sleep } from './medium.js';

runOnSimulatedLinks();

async function pair(): Promise<readonly [TestTransport, TestTransport]> {
  const all = await members('n1', 'n2');
  const [a, b] = [await start('n1', all), await start('n2', all)];
  await until('both to be up', () => a.transport.connected('n2') && b.transport.connected('n1'));
  return [a, b];
}

const requestsOf = ({ frames }: TestTransport): readonly unknown[] =>
  frames.map(({ frame }) => frame.type === 'forward' && frame.requestId);

/** A message from n1 to n2 is affected in the same way by a fault at either end. */
const ENDS: readonly (readonly [LinkDirection, string])[] = [
  ['out', 'n1'],
  ['in', 'n2'],
];

it('counts messages and bytes at the sender and at the receiver', async () => {
  const all = await members('n1', 'n2');
  const [a, b] = [await start('n1', all), await start('n2', all)];
  await until('n2 to be up', () => a.transport.connected('n2'));
  for (let id = 1; id <= 5; id += 1) a.transport.send('n2', forward(id));
  a.transport.flush();
  await until('all frames', () => b.frames.length === 5);
  expect(a.transport.traffic).toMatchObject({ messagesSent: 5, bytesSent: 5 * 38, messagesReceived: 0 });
  expect(b.transport.traffic).toMatchObject({ messagesSent: 0, messagesReceived: 5, bytesReceived: 5 * 38 });
});

it('an isolated node exchanges no messages, but keeps its connections', async () => {
  const all = await members('n1', 'n2', 'n3');
  const [a, b, c] = [await start('n1', all), await start('n2', all), await start('n3', all)];
  const isUp = (): boolean =>
    [a, b, c].every(({ transport, address }) =>
      all.every(({ id }) => id === address.id || transport.connected(id)),
    );
  await until('all to be up', isUp);
  a.transport.faults.set([ISOLATED]);
  expect(a.transport.connected('n2')).toBe(false);
  expect(a.transport.send('n2', forward(1)), 'the sender does not notice').toBe(true);
  b.transport.send('n1', forward(2));
  b.transport.send('n3', forward(3));
  for (const { transport } of [a, b]) transport.flush();
  await until('the message between the others', () => c.frames.length === 1);
  await until('the bytes to be received', () => a.transport.traffic.messagesReceived === 1);
  expect([a.frames, b.frames]).toEqual([[], []]);
  a.transport.faults.set([]);
  a.transport.send('n2', forward(4));
  b.transport.send('n1', forward(5));
  for (const { transport } of [a, b]) transport.flush();
  await until('messages both ways', () => a.frames.length === 1 && b.frames.length === 1);
  expect([a.frames[0], b.frames[0]]).toMatchObject([
    { frame: { requestId: 5 } },
    { frame: { requestId: 4 } },
  ]);
  expect(a.changes.filter((change) => change.startsWith('down'))).toEqual([]);
});

it.each(ENDS)('cuts only one direction (%s of %s)', async (direction, at) => {
  const [a, b] = await pair();
  const [faulty, peer] = at === 'n1' ? [a, 'n2'] : [b, 'n1'];
  faulty.transport.faults.set([linkFault(direction, peer, { type: 'cut' })]);
  expect(a.transport.send('n2', forward(1)), 'the sender does not notice').toBe(true);
  a.transport.flush();
  b.transport.send('n1', forward(2));
  b.transport.flush();
  await until('the other direction', () => a.frames.length === 1);
  faulty.transport.faults.set([]);
  a.transport.send('n2', forward(3));
  a.transport.flush();
  await until('a message after the cut', () => b.frames.length > 0);
  expect(requestsOf(b)).toEqual([3]);
});

it.each(ENDS)('delays messages and keeps their order and content (%s of %s)', async (direction, at) => {
  const [a, b] = await pair();
  const [faulty, peer] = at === 'n1' ? [a, 'n2'] : [b, 'n1'];
  faulty.transport.faults.set([linkFault(direction, peer, { type: 'delay', delayMs: 60, jitterMs: 20 })]);
  const sentMs = nowMs();
  const payload = Buffer.from('sent');
  a.transport.send('n2', {
    type: 'forward',
    requestId: 1,
    term: 1,
    order: { incarnation: 0, firstOpen: 1 },
    payload,
  });
  // The sender may reuse its memory at once, whenever the message leaves.
  if (direction === 'out') payload.fill('x');
  for (let id = 2; id <= 50; id += 1) a.transport.send('n2', forward(id));
  a.transport.flush();
  await until('all messages', () => b.frames.length === 50);
  expect(nowMs() - sentMs).toBeGreaterThanOrEqual(60);
  expect(requestsOf(b)).toEqual(Array.from({ length: 50 }, (_, place) => place + 1));
  expect(b.frames[0]?.frame).toMatchObject({ payload: Buffer.from('sent') });
});

it.each(ENDS)('duplicates protocol messages, but never a write (%s of %s)', async (direction, at) => {
  const [a, b] = await pair();
  const [faulty, peer] = at === 'n1' ? [a, 'n2'] : [b, 'n1'];
  faulty.transport.faults.set([linkFault(direction, peer, { type: 'duplicate', probability: 1 })]);
  const protocol: ReplicaMessage = {
    type: 'raft',
    message: { type: 'timeoutNow', groupId: 1, from: 'n1', to: 'n2', term: 1 },
  };
  for (const message of [protocol, forward(1), protocol]) a.transport.send('n2', message);
  a.transport.flush();
  await until('all messages', () => b.frames.length === 5);
  expect(b.frames.map(({ frame }) => frame.type)).toEqual(['raft', 'raft', 'forward', 'raft', 'raft']);
});

it('drops a message that is on its way when the link is cut', async () => {
  const [a, b] = await pair();
  a.transport.faults.set([linkFault('out', 'n2', { type: 'delay', delayMs: 30, jitterMs: 0 })]);
  a.transport.send('n2', forward(1));
  a.transport.faults.set([linkFault('out', 'n2', { type: 'cut' })]);
  await sleep(60);
  a.transport.faults.set([]);
  a.transport.send('n2', forward(2));
  a.transport.flush();
  await until('a message after the cut', () => b.frames.length > 0);
  expect(requestsOf(b)).toEqual([2]);
});

it('a short frame that arrives in two parts is no sign of life, unlike one that takes longer', async () => {
  const all = await members('n1', 'n2');
  const a = await start('n1', all);
  const { socket } = await proveAs('n2', a.address);
  const frame = encodedFrame(forward(1));
  const sendInParts = async (...starts: number[]): Promise<void> => {
    for (const [at, from] of starts.entries()) {
      const before = a.transport.traffic.bytesReceived;
      socket.write(frame.subarray(from, starts[at + 1]));
      await until('the part', () => a.transport.traffic.bytesReceived > before);
    }
  };
  await sendInParts(0, 10);
  expect([a.frames.length, a.partialFrames]).toEqual([1, []]);
  await sendInParts(0, 5, 10);
  expect([a.frames.length, a.partialFrames]).toEqual([2, ['n2']]);
});

it('an incomplete frame is not a sign of life on a link that drops everything', async () => {
  const [a, b] = await pair();
  b.transport.faults.set([linkFault('in', 'n1', { type: 'drop', probability: 1 })]);
  a.transport.send('n2', forward(1, 1024 * 1024));
  a.transport.flush();
  await until('the bytes to be received', () => b.transport.traffic.messagesReceived === 1);
  expect([b.frames, b.partialFrames]).toEqual([[], []]);
});

it('a closed transport delivers no delayed messages', async () => {
  const [a, b] = await pair();
  b.transport.faults.set([linkFault('in', 'n1', { type: 'delay', delayMs: 20, jitterMs: 0 })]);
  a.transport.send('n2', forward(1));
  a.transport.flush();
  await until('the message to be received', () => b.transport.traffic.messagesReceived === 1);
  await b.transport.close();
  await sleep(40);
  expect(b.frames).toEqual([]);
});

it('a slow cluster delays every message, in order, without counting as a fault', async () => {
  const all = await members('n1', 'n2');
  const [a, b] = [await start('n1', all, { messageDelayMs: 40 }), await start('n2', all)];
  await until('n2 to be up', () => a.transport.connected('n2'));
  const { faults } = a.transport;
  const sentMs = nowMs();
  for (const id of [1, 2, 3]) a.transport.send('n2', forward(id));
  a.transport.flush();
  await until('all frames', () => b.frames.length === 3);
  expect(nowMs() - sentMs).toBeGreaterThanOrEqual(40);
  expect(requestsOf(b)).toEqual([1, 2, 3]);
  expect([faults.travelMsTo('n2'), faults.conditionOf('out', 'n2')]).toEqual([40, 'ok']);
  faults.set([linkFault('out', 'n2', { type: 'delay', delayMs: 5, jitterMs: 0 })]);
  expect(faults.travelMsTo('n2')).toBe(45);
  faults.set([ISOLATED]);
  expect(faults.travelMsTo('n2')).toBeNull();
  faults.set([]);
  expect(faults.travelMsTo('n2')).toBe(40);
});

it('adds up several faults of a link, also for peers that join later', () => {
  const faults = new LinkFaults(medium.host.random);
  const delay = (delayMs: number): LinkRule => ({ type: 'delay', delayMs, jitterMs: 0 });
  expect(faults.on('out', 'n2')).toBeNull();
  faults.set([
    linkFault('out', 'n2', delay(5)),
    { of: 'links', peers: { type: 'except', nodes: ['n3'] }, directions: 'both', rule: delay(7) },
  ]);
  expect(['n2', 'n3', 'n9'].map((peer) => faults.travelMsTo(peer))).toEqual([12, 0, 7]);
  expect(['n2', 'n3', 'n9'].map((peer) => faults.conditionOf('in', peer))).toEqual(['slow', 'ok', 'slow']);
});

it('a throttled link keeps its queue while other faults begin and end', () => {
  const faults = new LinkFaults(medium.host.random);
  const throttled = linkFault('out', 'n2', { type: 'throttle', bytesPerSecond: 1000 });
  faults.set([throttled]);
  const message = { bytes: 500, mayRepeat: false };
  expect(faults.on('out', 'n2')?.arrivalsOf(message, 0)).toEqual([500]);
  faults.set([structuredClone(throttled), linkFault('out', 'n3', { type: 'cut' })]);
  expect(faults.on('out', 'n2')?.arrivalsOf(message, 0)).toEqual([1000]);
});

it.each(ENDS)(
  'a long message is a sign of life while a throttled link carries it (%s of %s)',
  async (direction, at) => {
    const [a, b] = await pair();
    const [faulty, peer] = at === 'n1' ? [a, 'n2'] : [b, 'n1'];
    faulty.transport.faults.set([
      linkFault(direction, peer, { type: 'throttle', bytesPerSecond: 1_000_000 }),
    ]);
    for (const id of [1, 2]) a.transport.send('n2', forward(id, 150_000));
    a.transport.flush();
    await until('parts of a message', () => b.partialFrames.length >= 2);
    expect(b.frames).toEqual([]);
    await until('the messages', () => b.frames.length === 2);
    expect(requestsOf(b)).toEqual([1, 2]);
  },
);

it('completes a message that a throttled link was carrying before it sends the next one', async () => {
  const [a, b] = await pair();
  a.transport.faults.set([linkFault('out', 'n2', { type: 'throttle', bytesPerSecond: 1_000_000 })]);
  a.transport.send('n2', forward(1, 300_000));
  await until('a part of the message', () => b.partialFrames.length > 0);
  a.transport.faults.set([]);
  a.transport.send('n2', forward(2));
  a.transport.flush();
  await until('both messages', () => b.frames.length === 2);
  expect(requestsOf(b)).toEqual([1, 2]);
  await sleep(350);
  a.transport.send('n2', forward(3));
  a.transport.flush();
  await until('the last message', () => b.frames.length === 3);
});

it('completes a message that a throttled link was carrying before it sends a sighting', async () => {
  const [a, b] = await pair();
  const group = { database: 0, key: 's', group: 'g' };
  a.transport.faults.set([linkFault('out', 'n2', { type: 'throttle', bytesPerSecond: 10_000 })]);
  a.transport.send('n2', forward(1, 3000));
  await until('a part of the message', () => b.partialFrames.length > 0);
  a.transport.sightings.see({ ...group, consumer: 'c' }, 1000);
  await until('the message', () => b.frames.length > 0);
  expect(b.frames).toEqual([{ from: 'n1', frame: forward(1, 3000) }]);
  await until('the sighting', () => [...b.transport.sightings.timesIn(group)].length > 0);
});

const SLOWING: readonly LinkRule[] = [
  { type: 'delay', delayMs: 3_600_000, jitterMs: 0 },
  { type: 'reorder', withinMs: 3_600_000 },
  { type: 'throttle', bytesPerSecond: 1 },
];

it.each(SLOWING)('healing a $type delivers the messages it held back, and no others', async (rule) => {
  const [a, b] = await pair();
  const lasting = linkFault('in', 'n2', { type: 'delay', delayMs: 3_600_000, jitterMs: 0 });
  a.transport.faults.set([linkFault('out', 'n2', rule), lasting]);
  a.transport.send('n2', forward(1));
  b.transport.send('n1', forward(3));
  b.transport.flush();
  await until('the bytes to be received', () => a.transport.traffic.messagesReceived === 1);
  a.transport.faults.set([lasting]);
  a.transport.send('n2', forward(2));
  a.transport.flush();
  await until('the newer message', () => requestsOf(b).includes(2));
  expect([requestsOf(b), requestsOf(a)]).toEqual([[1, 2], []]);
  a.transport.faults.set([]);
  expect(requestsOf(a)).toEqual([3]);
});

it.each(ENDS)(
  'a sign of life passes only once the link (%s at %s) no longer drops everything',
  async (direction) => {
    const [a, b] = await pair();
    const arrives = (groupId: number): Promise<void> =>
      until('a sign', () => {
        a.transport.sendLifeSign([{ groupId, leads: true }]);
        return b.roles.some((role) => role.groupId === groupId && role.leads);
      });
    await arrives(1);
    const { faults } = (direction === 'out' ? a : b).transport;
    faults.set([linkFault(direction, direction === 'out' ? 'n2' : 'n1', { type: 'drop', probability: 1 })]);
    const consulted = vi.spyOn(faults, 'on');
    a.transport.sendLifeSign([{ groupId: 2, leads: true }]);
    await until('the sign to reach the fault', () => consulted.mock.calls.length > 0);
    faults.set([]);
    await arrives(65);
    expect(b.roles.map(({ groupId }) => groupId)).not.toContain(2);
  },
);

it('distance delays messages to other zones, is no fault, and outlasts a heal', async () => {
  // The sender has no zone, like the proxy.
  const zones = [undefined, 'a', 'b'];
  const all = (await members('n1', 'n2', 'n3')).map((member, at) => ({ ...member, zone: zones[at] }));
  const faults = new LinkFaults(
    Math.random,
    0,
    distanceFrom({ zones: 'a,b', zoneDelay: '1ms,a:b=70ms' }, undefined),
  );
  const [a, near, far] = [await start('n1', all, { faults }), await start('n2', all), await start('n3', all)];
  await until('both to be up', () => a.transport.connected('n2') && a.transport.connected('n3'));
  faults.set([ISOLATED]);
  faults.set([]);
  const sentMs = nowMs();
  for (const id of [1, 2, 3]) for (const peer of ['n2', 'n3']) a.transport.send(peer, forward(id));
  a.transport.flush();
  await until('the near frames', () => near.frames.length === 3);
  expect(far.frames).toEqual([]);
  await until('the far frames', () => far.frames.length === 3);
  expect(nowMs() - sentMs).toBeGreaterThanOrEqual(70);
  expect([requestsOf(far), faults.conditionOf('out', 'n3')]).toEqual([[1, 2, 3], 'ok']);
});
