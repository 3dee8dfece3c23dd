/** A peer gets only the frames that its protocol has. */
import { expect, it } from 'vitest';
import { FLOOR_OFFER } from '../../../src/server/peers/handshake/offer.js';
import { forward, members, start, until } from './harness.js';
import { linkFault } from './link-fault.js';

const NOTICE = { type: 'notice', message: { type: 'listExpired', nowMs: 1, takesAll: false } } as const;

it('sends a notice only to a peer above the floor', async () => {
  const all = await members('n1', 'n2', 'n3');
  const [a, b, old] = [
    await start('n1', all),
    await start('n2', all),
    await start('n3', all, { offer: FLOOR_OFFER }),
  ];
  await until('both to be up', () => a.transport.connected('n2') && a.transport.connected('n3'));
  for (const id of ['n2', 'n3']) for (const frame of [NOTICE, forward(1)]) a.transport.send(id, frame);
  a.transport.flush();
  await until('all frames', () => b.frames.length === 2 && old.frames.length > 0);
  expect(old.frames).toMatchObject([{ frame: { type: 'forward' } }]);
});

it('drops a delayed notice if its peer has come back at the floor', async () => {
  const all = await members('n1', 'n2');
  const [a, b] = [await start('n1', all), await start('n2', all)];
  await until('n2 to be up', () => a.transport.connected('n2'));
  a.transport.faults.set([linkFault('out', 'n2', { type: 'delay', delayMs: 60_000, jitterMs: 0 })]);
  a.transport.send('n2', NOTICE);
  await b.transport.close();
  const old = await start('n2', all, { offer: FLOOR_OFFER });
  await until('n2 to be back', () => a.changes.filter((change) => change === 'up n2').length === 2);
  a.transport.faults.set([]);
  a.transport.send('n2', forward(1));
  a.transport.flush();
  await until('a frame', () => old.frames.length > 0);
  expect(old.frames).toMatchObject([{ frame: { type: 'forward' } }]);
});
