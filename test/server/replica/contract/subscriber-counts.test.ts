/** The counts of subscribers on their way to other nodes. */
import { expect, test } from 'vitest';
import { forward, members, start, until } from '../../peers/harness.js';
import { ISOLATED } from '../../peers/link-fault.js';

async function connect() {
  const all = await members('n1', 'n2');
  const { transport } = await start('n1', all);
  transport.subscribersOf().add('pattern', 'n*', 2);
  const peer = await start('n2', all);
  await until('a link', () => transport.isLinked('n2'));
  const countAtPeer = async () => {
    peer.frames.length = 0;
    transport.send('n2', forward(1));
    transport.flush();
    await until('the write', () => peer.frames.length > 0);
    return peer.transport.subscribersOf('n1').deliveriesOf('news', false);
  };
  return { countAtPeer, transport };
}

test('a peer has the counts before the next write, also those from before its start or from a partition', async () => {
  const { countAtPeer, transport } = await connect();
  expect(await countAtPeer()).toBe(2);
  transport.faults.set([ISOLATED]);
  transport.subscribersOf().add('pattern', 'n*', -2);
  transport.subscribersOf().add('channel', 'news', 1);
  transport.faults.set([]);
  expect(await countAtPeer()).toBe(1);
});
