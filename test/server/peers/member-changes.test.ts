/** Which nodes a transport connects to while the members of the cluster change. */
import { describe, expect, it } from 'vitest';
import { encodedFrame } from '../../../src/server/peers/frames/frame-codec.js';
import { handshakeMessage, REFUSALS } from '../../../src/server/peers/handshake/handshake.js';
import {
  forward,
  freshNonce,
  knockAs,
  listenAs,
  members,
  proveAs,
  start,
  type TestTransport,
  until,
  welcome,
} from './harness.js';
import { ISOLATED } from './link-fault.js';
import { runOnSimulatedLinks, sleep } from './medium.js';

runOnSimulatedLinks();

/** Sends a frame to `to` and waits until it arrives there. */
async function exchange(from: TestTransport, to: TestTransport, requestId: number): Promise<void> {
  expect(from.transport.send(to.address.id, forward(requestId))).toBe(true);
  from.transport.flush();
  const arrived = (): boolean =>
    to.frames.some(({ frame }) => frame.type === 'forward' && frame.requestId === requestId);
  await until(`frame ${requestId}`, arrived);
}

describe('a node that is not a member (a guest)', () => {
  /** n1 has never heard of n2, which knows both. */
  async function hostAndGuest(): Promise<readonly [TestTransport, TestTransport]> {
    const all = await members('n1', 'n2');
    const [host, guest] = [await start('n1', all.slice(0, 1)), await start('n2', all)];
    await until('both to be up', () => host.transport.connected('n2') && guest.transport.connected('n1'));
    return [host, guest];
  }

  it('may connect, and is dialled back at its own address', async () => {
    const [host, guest] = await hostAndGuest();
    await exchange(guest, host, 1);
    await exchange(host, guest, 2);
    expect(host.frames[0]?.from).toBe('n2');
    expect(host.transport.peers).toMatchObject([{ id: 'n2', connected: true }]);
    expect(host.log).toEqual([]);
  });

  it('keeps its connections when it becomes a member', async () => {
    const [host, guest] = await hostAndGuest();
    host.transport.setMembers([host.address, guest.address], []);
    await exchange(guest, host, 1);
    await exchange(host, guest, 2);
    expect([host.changes, guest.changes]).toEqual([['up n2'], ['up n1']]);
  });

  it('is disconnected when it leaves', async () => {
    const [host, guest] = await hostAndGuest();
    await guest.transport.close();
    await until('the guest to be forgotten', () => host.transport.peers.length === 0);
    expect(host.changes).toEqual(['up n2', 'down n2']);
    expect(host.transport.send('n2', forward(1))).toBe(false);
  });

  it('is affected by injected faults', async () => {
    const [host, guest] = await hostAndGuest();
    host.transport.faults.set([ISOLATED]);
    for (const [from, to] of [
      [host, 'n2'],
      [guest, 'n1'],
    ] as const) {
      from.transport.send(to, forward(1));
      from.transport.flush();
    }
    await until('the bytes to be received', () => host.transport.traffic.messagesReceived === 1);
    host.transport.faults.set([]);
    await exchange(guest, host, 2);
    await exchange(host, guest, 3);
    expect([host.frames.length, guest.frames.length]).toEqual([1, 1]);
  });

  it('is refused if there are too many, unlike a member', async () => {
    const all = await members('n1', 'n2', 'n3');
    const a = await start('n1', all.slice(0, 2), { limits: { guestsMax: 1 } });
    const guest = await proveAs('n8', a.address);
    expect((await knockAs('n9', a.address)).verdict).toBe(REFUSALS.tooManyGuests);
    const member = await proveAs('n2', a.address);
    await proveAs('n8', a.address);
    await until('the old connection of the guest to be closed', guest.closed);
    expect(member.closed()).toBe(false);
  });

  it('does not fill the log if it connects again and again', async () => {
    const all = await members('n1');
    const a = await start('n1', all);
    for (let attempt = 0; attempt < 20; attempt += 1) {
      const { socket } = await proveAs('n9', a.address);
      await until('an attempt to dial it back', () => a.hasLogged(/problem with the connection to n9/));
      socket.destroy();
      await until('the guest to be forgotten', () => a.transport.peers.length === 0);
    }
    expect(a.log).toHaveLength(1);
  });
});

describe('a member', () => {
  it('is connected in both directions once setMembers lists it', async () => {
    const all = await members('n1', 'n2');
    const a = await start('n1', all.slice(0, 1));
    const b = await start('n2', all.slice(1));
    expect([a.transport.peers, b.transport.peers]).toEqual([[], []]);
    a.transport.setMembers(all, []);
    await until('both to be up', () => a.transport.connected('n2') && b.transport.connected('n1'));
  });

  it('is dialled at its new address when setMembers has it', async () => {
    const all = await members('n1', 'n2');
    const [moved] = await members('n2');
    const a = await start('n1', all);
    await start('n2', [moved]);
    await until('n2 to be missed', () => a.hasLogged(/problem with the connection to n2/));
    a.transport.setMembers([all[0], moved], []);
    await until('n2 to be up', () => a.transport.connected('n2'));
  });

  it('is dialled at the address that it proves, even if the configuration has another one', async () => {
    const all = await members('n1', 'n2');
    const [moved] = await members('n2');
    const a = await start('n1', all);
    await start('n2', [all[0], moved]);
    await until('n2 to be up', () => a.transport.connected('n2'));
    a.transport.setMembers(all, []);
    expect(a.transport.connected('n2')).toBe(true);
  });
});

describe('a former member', () => {
  it('gets the last frames, is disconnected, dials again and learns of its removal', async () => {
    const all = await members('n1', 'n2', 'n3');
    const [a, b, c] = [await start('n1', all), await start('n2', all), await start('n3', all)];
    const isUp = (): boolean => ['n2', 'n3'].every((id) => a.transport.connected(id));
    await until('all to be up', () => isUp() && b.transport.connected('n1') && c.transport.connected('n1'));
    a.transport.send('n2', forward(1));
    a.transport.setMembers(
      all.filter(({ id }) => id !== 'n2'),
      ['n2'],
    );
    expect(a.changes).toContain('down n2');
    expect(a.transport.send('n2', forward(2))).toBe(false);
    await until('the frame sent before', () => b.frames.length === 1);
    await until('the news', () => b.changes.includes('removed by n1'));
    expect(b.transport.connected('n1')).toBe(false);
    expect(b.hasLogged(/this node was removed from the cluster/)).toBe(true);
    expect(a.transport.connected('n3')).toBe(true);
    expect(a.changes).not.toContain('down n3');
  });

  it('is refused only after its proof, and never dialled back', async () => {
    const all = await members('n1');
    const a = await start('n1', all);
    a.transport.setMembers(all, ['n2']);
    // The challenge before the verdict is the same as for any other node.
    const { closed, verdict } = await knockAs('n2', a.address);
    expect(verdict).toBe(REFUSALS.removed);
    await until('the close', closed);
    expect(a.hasLogged(/n2 was removed from the cluster/)).toBe(true);
    expect(a.transport.peers).toEqual([]);
  });

  it('sends no frame with its proof that is still handled', async () => {
    const all = await members('n1');
    const a = await start('n1', all);
    a.transport.setMembers(all, ['n2']);
    const { socket, closed } = await knockAs('n2', a.address);
    socket.write(encodedFrame(forward(1)));
    await until('the close', closed);
    expect(a.frames).toEqual([]);
  });

  it('believes in its removal if the acceptor has proved that it knows the secret', async () => {
    const all = await members('n1', 'n2');
    await listenAs(all[1], (socket) => welcome(socket, () => socket.end(), REFUSALS.removed));
    const a = await start('n1', all);
    await until('the news', () => a.changes.includes('removed by n2'));
  });

  const removal = handshakeMessage(Uint8Array.of(REFUSALS.removed));
  const falseProof = handshakeMessage(freshNonce(), Buffer.alloc(32));
  it.each([
    ['instead of a proof', [removal], /claims, without proof, that this node was removed/],
    ['after a false proof', [falseProof, removal], /has the wrong cluster secret/],
    ['together with a false proof', [Buffer.concat([falseProof, removal])], /out of turn/],
  ])('does not believe an acceptor without the secret that says so %s', async (_, answers, reason) => {
    const all = await members('n1', 'n2');
    await listenAs(all[1], (socket) =>
      socket.once('data', async () => {
        for (const answer of answers) {
          socket.write(answer);
          await sleep(20);
        }
      }),
    );
    const a = await start('n1', all);
    await until('the refusal', () => a.hasLogged(reason));
    expect(a.changes).toEqual([]);
  });
});
