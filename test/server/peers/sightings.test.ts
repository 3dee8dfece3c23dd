/** The sightings of consumers on their way to other nodes. */
import { expect, test } from 'vitest';
import { encodeSighting } from '../../../src/server/peers/frames/frame-codec.js';
import { members, start, until } from './harness.js';

const GROUP = { database: 3, key: 's\xff', group: 'g' };

async function connect() {
  const all = await members('n1', 'n2');
  const { transport } = await start('n1', all);
  transport.sightings.see({ ...GROUP, consumer: 'early' }, 1000);
  const peer = await start('n2', all);
  await until('a link', () => transport.isLinked('n2'));
  return { atPeer: () => Object.fromEntries(peer.transport.sightings.timesIn(GROUP)), transport };
}

test('a peer gets the sightings from before its start, later ones, and deletions', async () => {
  const { atPeer, transport } = await connect();
  await until('the first', () => 'early' in atPeer());
  transport.sightings.forget(GROUP, 'early', 2000);
  transport.sightings.see({ ...GROUP, consumer: 'late' }, 3000);
  await until('the second', () => 'late' in atPeer());
  expect(atPeer()).toEqual({ late: 3000 });
});

test('the frame keeps its layout', () => {
  const frame = encodeSighting({ ...GROUP, consumer: 'c', timeMs: 1.5, isGone: true });
  expect(frame.toString('latin1')).toBe('\x10\0\0\0\x15\x013\x02s\xff\x01g\x01c\x031.5\x011');
});
