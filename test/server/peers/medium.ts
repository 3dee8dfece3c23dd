/** What the transports of a test run on: real sockets, unless its file asks for simulated links and virtual time. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, onTestFinished } from 'vitest';
import { Timeouts } from '../../../src/base/progress/timeouts.js';
import type { MemberAddress } from '../../../src/protocols/consensus/types.js';
import { peerPortAt, transportHost } from '../../../src/server/node/cluster/peer-sockets.js';
import type { TransportOptions } from '../../../src/server/peers/transport-options.js';
import { Loopback } from '../../../src/verify/sim/connections/links/loopback.js';
import { SimulatedProcess } from '../../../src/verify/sim/connections/machine.js';
import { hostAndPort } from '../../../src/verify/sim/connections/peers/transport-host.js';
import { NodeClock } from '../../../src/verify/sim/world/clock.js';
import { EventQueue } from '../../../src/verify/sim/world/event-queue.js';
import { RandomStreams } from '../../../src/verify/sim/world/random-streams.js';
import { after, type PlanAction } from '../../../src/verify/sim/world/simulated-host.js';
import { freePort } from '../../cluster/local/free-ports.js';

interface Medium {
  readonly host: TransportOptions['host'];
  portAt(address: MemberAddress): TransportOptions['port'];
  freePort(): Promise<number>;
}

const SOCKETS: Medium = { host: transportHost, portAt: peerPortAt, freePort };
/** These tests split and stall their bytes themselves. */
const LINKS = { bufferBytes: 262_144, splitChance: 0, stallChance: 0 };

export let medium = SOCKETS;

/** For each test of the file. Virtual time passes whenever the test waits, so it must wait for nothing real. */
export function runOnSimulatedLinks(): void {
  beforeEach(() => {
    const queue = new EventQueue();
    let isOver = false;
    const passTime = async (): Promise<void> => {
      for (; !isOver; await nextTurn()) queue.runNext();
    };
    medium = simulatedOn(queue);
    const passing = passTime();
    onTestFinished(() => {
      isOver = true;
      medium = SOCKETS;
      return passing;
    });
  });
}

export function nowMs(): number {
  return medium.host.scheduler.nowMs();
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => medium.host.scheduler.after(ms, resolve));
}

function simulatedOn(queue: EventQueue): Medium {
  const random = new RandomStreams({ seed: 1 }, 'peers');
  const loopback = new Loopback(queue, random, LINKS);
  const clock = new NodeClock(() => queue.nowMs);
  const plan: PlanAction = (delayMs, action) => queue.after(delayMs, action);
  const timeouts = new Timeouts({
    nowMs: clock.nowMs,
    after: (delayMs, action) => after(plan, delayMs, action),
    names: () => [],
    look: () => null,
  });
  const process = new SimulatedProcess({ plan, run: (action) => action() }, clock, timeouts);
  let nextPort = 7500;
  return {
    host: hostAndPort(loopback, process, 0, random).host,
    portAt: ({ peerPort }) => hostAndPort(loopback, process, peerPort, random).port,
    freePort: async () => nextPort++,
  };
}
