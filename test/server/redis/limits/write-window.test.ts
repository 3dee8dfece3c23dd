/** A node takes a long pipeline of writes only as fast as its engine answers. */
import { expect, it } from 'vitest';
import { ErrorReply, OK } from '../../../../src/base/resp/reply.js';
import { WindowShare, WriteWindow } from '../../../../src/server/redis/limits/write-window.js';
import { startHost, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

const MEBIBYTE = 1024 * 1024;

/** Returns how many writes the share has taken. */
function fill(share: WindowShare, bytes: number, key: string | null = null): number {
  let count = 0;
  for (; !share.isFull; count += 1) share.start(bytes, key);
  return count;
}

it('the rest of a bulk load waits, while another client still writes', async () => {
  const engine = new LocalEngine('manually');
  const host = await startHost({ engine });
  const [loader, other] = [await host.connect(), await host.connect()];
  loader.send(...Array(12).fill(['SET', 'k', 'x'.repeat(MEBIBYTE)]));
  await until(() => engine.open >= 8);
  other.send('SET a 1', 'SET b 1');
  await until(() => engine.asked.includes('write SET b 1'));
  await turns(100);
  expect(engine.open).toBe(10);
  engine.answers = 'soon';
  engine.release();
  expect(await loader.next(12)).toEqual(Array(12).fill('OK'));
});

it('connections share the window for as long as they write', () => {
  const window = new WriteWindow({ hasOwnLog: true });
  const [one, two] = [new WindowShare(window), new WindowShare(window)];
  expect([fill(one, 16 * MEBIBYTE), fill(two, MEBIBYTE)]).toEqual([1, 4]);
  one.end(16 * MEBIBYTE, null);
  expect(fill(two, MEBIBYTE)).toBe(4);
});

it('small writes fill the window by their number', () => {
  expect(fill(new WindowShare(new WriteWindow({ hasOwnLog: false })), 30)).toBe(1024);
});

it('few writes wait for one key if each needs a round of its own', () => {
  const share = new WindowShare(new WriteWindow({ hasOwnLog: false }));
  expect(fill(share, 30, 'hot')).toBe(65);
  share.end(30, 'hot');
  expect(fill(share, 30, 'hot')).toBe(1);
});

it('the window is wider only while the cluster decides nothing', () => {
  const window = new WriteWindow({ hasOwnLog: true });
  const share = new WindowShare(window);
  const down = new ErrorReply('CLUSTERDOWN no majority');
  window.noteReply(down, 1, 3000);
  window.noteReply(new ErrorReply('TRYAGAIN too many writes'), 3000, 3001);
  expect(fill(share, MEBIBYTE)).toBe(128);
  share.end(MEBIBYTE, null);
  window.noteReply(OK, 3000, 4000);
  window.noteReply(down, 3000, 6000);
  expect(share.isFull).toBe(true);
});
