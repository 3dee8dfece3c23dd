/** Each peer gets entries in the format of its own protocol. */
import { expect, it } from 'vitest';
import { encodedFrame } from '../../../src/server/peers/frames/frame-codec.js';
import { OWN_OFFER } from '../../../src/server/peers/handshake/offer.js';
import type { ReplicaMessage } from '../../../src/server/replica/contract/replica-message.js';
import { append, logOf } from '../../protocols/raft/single.js';
import { members, start, until } from './harness.js';
import { linkFault } from './link-fault.js';

const OLD = { offer: { ...OWN_OFFER, protocol: 3 } };

function entriesOf(term: number): ReplicaMessage {
  return { type: 'raft', message: append('n1', term, { entries: logOf(1, 1, 1) }) };
}

it('sends runs to a new peer and records to an old one, with and without a fault', async () => {
  const all = await members('n1', 'n2', 'n3');
  const [a, b, old] = [await start('n1', all), await start('n2', all), await start('n3', all, OLD)];
  await until('both to be up', () => a.transport.connected('n2') && a.transport.connected('n3'));
  const frame = entriesOf(1);
  const delays = ['n2', 'n3'].map((id) => linkFault('out', id, { type: 'delay', delayMs: 1, jitterMs: 0 }));
  for (const faults of [[], delays]) {
    a.transport.faults.set(faults);
    for (const id of ['n2', 'n3']) a.transport.send(id, frame);
    a.transport.flush();
  }
  await until('all frames', () => b.frames.length === 2 && old.frames.length === 2);
  const [runs, records] = [4, 3].map((protocol) => encodedFrame(frame, protocol).length) as [number, number];
  expect(runs).toBeLessThan(records);
  expect([b, old].map(({ transport }) => transport.traffic.bytesReceived)).toEqual([2 * runs, 2 * records]);
});

it('drops a delayed frame if its peer has come back with another protocol', async () => {
  const all = await members('n1', 'n2');
  const [a, b] = [await start('n1', all), await start('n2', all)];
  await until('n2 to be up', () => a.transport.connected('n2'));
  a.transport.faults.set([linkFault('out', 'n2', { type: 'delay', delayMs: 60_000, jitterMs: 0 })]);
  a.transport.send('n2', entriesOf(1));
  await b.transport.close();
  const old = await start('n2', all, OLD);
  await until('n2 to be back', () => a.changes.filter((change) => change === 'up n2').length === 2);
  a.transport.faults.set([]);
  a.transport.send('n2', entriesOf(2));
  a.transport.flush();
  await until('a frame', () => old.frames.length > 0);
  expect(old.frames).toMatchObject([{ frame: { message: { term: 2 } } }]);
});
