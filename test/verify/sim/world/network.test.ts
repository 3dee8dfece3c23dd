import { expect, it } from 'vitest';
import type { ReplicaMessage } from '../../../../src/server/replica/contract/replica-message.js';
import { EventQueue } from '../../../../src/verify/sim/world/event-queue.js';
import { type LinkFault, Network, type Transmission } from '../../../../src/verify/sim/world/network.js';
import { RandomStreams } from '../../../../src/verify/sim/world/random-streams.js';

class Rig {
  readonly queue = new EventQueue();
  readonly arrived: Transmission[] = [];
  readonly dropped: Transmission[] = [];
  readonly network = new Network(
    this.queue,
    new RandomStreams({ seed: 1 }, 'network'),
    { minMs: 1, maxMs: 2 },
    {
      sent: () => {},
      dropped: (transmission) => this.dropped.push(transmission),
      arrived: (transmission) => this.arrived.push(transmission),
    },
  );

  send(count: number, message: ReplicaMessage = protocol): void {
    for (let sent = 0; sent < count; sent += 1) this.network.send('n1', 'n2', message);
  }

  run(): number[] {
    while (!this.queue.isEmpty) this.queue.runNext();
    return this.arrived.map((transmission) => transmission.number);
  }
}

const protocol: ReplicaMessage = {
  type: 'raft',
  message: { type: 'timeoutNow', groupId: 1, from: 'n1', to: 'n2', term: 1 },
};
const clientWrite: ReplicaMessage = {
  type: 'forward',
  requestId: 1,
  term: 1,
  order: { incarnation: 0, firstOpen: 1 },
  payload: new Uint8Array([1]),
};
const everywhere = { concerns: () => true };
const oneWay = (from: string, to: string): Pick<LinkFault, 'concerns'> => ({
  concerns: (sender, receiver) => sender === from && receiver === to,
});

it('delivers every message, each with its own latency', () => {
  const rig = new Rig();
  rig.send(50);
  expect(rig.run().sort((a, b) => a - b)).toEqual(Array.from({ length: 50 }, (_, place) => place + 1));
  expect(rig.queue.nowMs).toBeLessThan(2);
  expect(rig.arrived.map((each) => each.number)).not.toEqual([...rig.arrived.keys()].map((key) => key + 1));
});

it('cuts a link in one direction, until the fault ends', () => {
  const rig = new Rig();
  const end = rig.network.add({ ...oneWay('n1', 'n2'), rules: [{ type: 'cut' }] });
  rig.send(3);
  rig.network.send('n2', 'n1', protocol);
  end();
  rig.send(1);
  rig.run();
  expect(rig.dropped).toHaveLength(3);
  expect(rig.arrived).toHaveLength(2);
});

it('drops messages that are in transit when a link is cut', () => {
  const rig = new Rig();
  rig.send(3);
  rig.network.add({ ...everywhere, rules: [{ type: 'cut' }] });
  expect(rig.run()).toEqual([]);
});

it('loses messages with the given probability, and none at 0', () => {
  const lossy = new Rig();
  lossy.network.add({ ...everywhere, rules: [{ type: 'drop', probability: 0.3 }] });
  lossy.send(2_000);
  expect(Math.abs(lossy.run().length - 1_400)).toBeLessThan(100);
  const lossless = new Rig();
  lossless.network.add({ ...everywhere, rules: [{ type: 'drop', probability: 0 }] });
  lossless.send(2_000);
  expect(lossless.run()).toHaveLength(2_000);
});

it('duplicates protocol messages, but never forwarded writes', () => {
  const rig = new Rig();
  rig.network.add({ ...everywhere, rules: [{ type: 'duplicate', probability: 1 }] });
  rig.send(10);
  rig.send(10, clientWrite);
  rig.run();
  expect(rig.arrived.filter(({ message }) => message.type === 'raft')).toHaveLength(20);
  expect(rig.arrived.filter(({ message }) => message.type === 'forward')).toHaveLength(10);
});

it('holds back messages on a clogged link and delivers them later', () => {
  const rig = new Rig();
  const end = rig.network.add({ ...everywhere, clogged: true });
  rig.send(5);
  expect(rig.run()).toEqual([]);
  end();
  expect(rig.run()).toHaveLength(5);
});

it('delivers copies, so the receiver cannot change data of the sender', () => {
  const rig = new Rig();
  const payload = new Uint8Array([1, 2, 3]);
  rig.send(1, { type: 'forward', requestId: 1, term: 1, order: { incarnation: 0, firstOpen: 1 }, payload });
  rig.run();
  const message = rig.arrived[0]!.message;
  if (message.type === 'forward') message.payload.fill(9);
  expect([...payload]).toEqual([1, 2, 3]);
});

it("reports a link's worst current condition in each direction", () => {
  const { network } = new Rig();
  const conditions = (): string => `${network.conditionOf('n1', 'n2')} ${network.conditionOf('n2', 'n1')}`;
  expect(conditions()).toBe('ok ok');
  const endDelay = network.add({ ...everywhere, rules: [{ type: 'reorder', withinMs: 5 }] });
  const endLoss = network.add({ ...oneWay('n1', 'n2'), rules: [{ type: 'drop', probability: 0.5 }] });
  expect(conditions()).toBe('lossy slow');
  const endCut = network.add({ ...oneWay('n2', 'n1'), rules: [{ type: 'cut' }] });
  expect(conditions()).toBe('lossy cut');
  endLoss();
  endDelay();
  expect(conditions()).toBe('ok cut');
  endCut();
  network.add({ ...oneWay('n1', 'n2'), clogged: true });
  network.add({ ...everywhere, rules: [{ type: 'duplicate', probability: 1 }] });
  expect(conditions()).toBe('slow ok');
});
