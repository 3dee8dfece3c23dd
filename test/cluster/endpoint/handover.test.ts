/** The endpoint's side of a hand-over, on real sockets. The test plays the node. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import type { Channel, Ending, ToNode } from '../../../src/door/handover/handover.js';
import { Sender } from '../../../src/door/handover/sender.js';
import { channelTo } from '../../../src/door/partners/partner.js';
import { eventually } from '../../eventually.js';
import { GREETING, oneClient } from './one-client.js';

const GREETED = '+OK\r\n+OK\r\n';

function newSender() {
  const handed: Parameters<Channel<ToNode>['send']>[] = [];
  const channel: { isOpen: boolean } & Pick<Channel<ToNode>, 'send'> = {
    isOpen: true,
    send(message, socket, left) {
      if (socket !== undefined) handed.push([message, socket]);
      if (left !== undefined) queueMicrotask(left);
    },
  };
  const sender = new Sender(channel, processScheduler);
  const end = (ending: Ending) => sender.receive({ type: 'ended', endings: [[1, ending]] });
  return { channel, end, handed, sender };
}

async function handedOver() {
  const parts = newSender();
  return { ...parts, ...(await oneClient({ sender: parts.sender, first: 'GE\xff' })) };
}

/** The node has received the greeting, and has not answered it. */
async function silent(canFence = true) {
  const parts = newSender();
  const one = await oneClient({ sender: parts.sender, canFence });
  const link = await one.link;
  await once(link, 'data');
  return { ...parts, ...one, link };
}

test('a client is handed over with its first bytes, and the endpoint reads nothing behind them', async () => {
  const { client, handed, kept } = await handedOver();
  await new Promise((resolve) => client.write('T k\r\n', resolve));
  await nextTurn().then(() => nextTurn());
  const handover = { ...GREETING, generation: 7, first: 'GE\xff', replaces: undefined };
  expect(handed).toEqual([[{ type: 'socket', number: 1, handover }, kept]]);
  expect(kept.bytesRead).toBe(3);
});

test('a silent client has a connection to the node, which its socket replaces once it speaks', async () => {
  const { client, handed, link, route } = await silent();
  link.write(GREETED);
  client.write('PING\r\n');
  const handover = { first: 'PING\r\n', replaces: `127.0.0.1:${link.remotePort}` };
  await eventually(() => expect(handed[0]?.[0]).toMatchObject({ handover }));
  await once(link.end(), 'close');
  expect(route.isOccupied).toBe(true);
});

test('the system probes a client that the endpoint serves, as its node would', async () => {
  const { connection, kept } = await silent();
  const setKeepAlive = vi.spyOn(kept, 'setKeepAlive');
  for (const seconds of [3, 100_000, 0]) connection.probeAfter(seconds);
  expect(setKeepAlive.mock.calls).toEqual([
    [true, 3000],
    [true, 32_767_000],
    [false, 0],
  ]);
});

test('a silent client that the node refuses gets the refusal, and is not handed over', async () => {
  const { client, handed, kept, link } = await silent();
  client.write('PING\r\n');
  await eventually(() => expect(kept.bytesRead).toBeGreaterThan(0));
  link.end('-ERR max number of clients reached\r\n');
  expect((await client.toArray()).join('')).toBe('-ERR max number of clients reached\r\n');
  expect(handed).toEqual([]);
});

test.each([
  ['its connection cannot be fenced', false, true],
  ['the channel has closed since it connected', true, false],
])('a client is relayed if %s', async (_, canFence, isOpen) => {
  const { channel, client, handed, link } = await silent(canFence);
  channel.isOpen = isOpen;
  link.write(canFence ? GREETED : '+OK\r\n');
  client.write('PING\r\n');
  expect(String(await once(link, 'data'))).toBe('PING\r\n');
  expect(handed).toEqual([]);
});

test('a hand-over leads to checks, and its end tells the age of the last reply', async () => {
  const { client, connection, end, incidents, routing } = await handedOver();
  expect(routing.requested).toHaveBeenCalledOnce();
  end({ replyAgeMs: 3000, mayBeLeaving: false });
  expect(await client.toArray()).toEqual([]);
  expect(processScheduler.nowMs() - connection.sentMs).toBeGreaterThanOrEqual(3000);
  expect(incidents.wakeReader).toHaveBeenCalledOnce();
});

test.each([true, false])(
  'the next client needs a new check only if the node may be leaving: %s',
  async (mayBeLeaving) => {
    const { end, route } = await handedOver();
    const expire = vi.spyOn(route.check, 'expire');
    end({ replyAgeMs: 0, mayBeLeaving });
    expect(expire).toHaveBeenCalledTimes(Number(mayBeLeaving));
  },
);

test('a client that has left by itself is no reason to look for an incident', async () => {
  const { client, end, incidents, route } = await handedOver();
  end('left');
  await client.toArray();
  expect([incidents.wakeReader.mock.calls, route.isOccupied]).toEqual([[], false]);
});

test('a client that its node has reset gets the reset', async () => {
  const { client, end } = await handedOver();
  end('reset');
  expect(await once(client.resume(), 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
});

test('a client that its node declines needs another one, and learns if there is none', async () => {
  const { client, end } = await handedOver();
  end('declined');
  expect((await client.toArray()).join('')).toMatch(/^-CLUSTERDOWN No node/);
});

test('a client that only writes can finish once its node is given up, and then learns of the end', async () => {
  const { client, route } = await handedOver();
  route.remove();
  expect(await new Promise((resolve) => client.write(Buffer.alloc(16 * 1024 * 1024), resolve))).toBeFalsy();
  expect(await client.toArray()).toEqual([]);
});

test('a node that is given up is told to close its copies', async () => {
  const { channel, route } = await handedOver();
  const send = vi.spyOn(channel, 'send');
  route.remove();
  expect(send).toHaveBeenCalledWith({ type: 'giveUp' });
});

test('a client that has reset its connection while it waited for a node is not handed over', async () => {
  const { handed, sender } = newSender();
  const { client, kept, offerRoute } = await oneClient({ sender, first: 'SET k late\r\n', waits: true });
  await once(client.resetAndDestroy(), 'close');
  offerRoute();
  await eventually(() => expect([kept.destroyed, handed]).toEqual([true, []]));
});

test('if the fence has failed, the endpoint closes the socket without taking bytes from it', async () => {
  const { beginGeneration, client, kept, route } = await handedOver();
  await new Promise((resolve) => client.write('T k\r\n', resolve));
  const resume = vi.spyOn(kept, 'resume');
  beginGeneration.mockReturnValue(null);
  route.remove();
  await once(kept, 'close');
  expect(resume).not.toHaveBeenCalled();
});

describe('with a process that is paused', () => {
  /** The system keeps a copy of the socket for it, so closing the endpoint's own tells the client nothing. */
  async function paused() {
    const child = spawn('sleep', ['600'], { stdio: ['ignore', 'ignore', 'ignore', 'ipc'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    const sender = new Sender(channelTo(child), processScheduler);
    return { child, sender, ...(await oneClient({ sender, first: 'PING\r\n' })) };
  }

  test.each([7, null])(
    'its client learns of the end once it is given up, with the fence %s',
    async (generation) => {
      const { beginGeneration, client, route } = await paused();
      beginGeneration.mockReturnValue(generation);
      route.remove();
      await eventually(() => expect(client.resume().readableEnded).toBe(true));
    },
  );

  test('its client learns of the end if it is killed before it has taken the socket', async () => {
    const { child, client } = await paused();
    child.kill('SIGKILL');
    await eventually(() => expect(client.resume().readableEnded).toBe(true));
  });

  test('later clients do not wait for the channel, but are relayed', async () => {
    const { sender } = await paused();
    // Node.js takes one more message, which cannot be withdrawn.
    await oneClient({ sender, first: 'ECHO second\r\n' });
    const { link } = await oneClient({ sender, first: 'ECHO third\r\n' });
    let received = '';
    (await link).on('data', (bytes) => (received += bytes));
    await eventually(() => expect(received).toMatch(/GENERATION.*STANDALONE.*ECHO third\r\n$/s));
  });
});
