/** Faults that need no reading of the messages. Clients keep sending requests while they last. */
import type { FaultKind } from '../catalog.js';
import { majorityOf } from '../reader/events.js';
import type { Driver } from './driver.js';

const FURTHER_CLIENTS = 3;
const THINK_MS = { least: 15, most: 75 };
const FAULT_MS_MAX = 6000;

/** Most bugs need a failover. So the first fault of a try strikes the leader, and later ones do half of the time. */
function victimOf({ random, run }: Driver, isFirst: boolean): string {
  const any = random.pick(run.nodes);
  return isFirst || random.chance(0.5) ? (run.pace.leader?.node ?? any) : any;
}

/** A stream of its own, so that the number of messages does not change which faults the seed draws. */
const streamOf = ({ key, random }: Driver, name: string): Driver['random'] => random.stream(`${name} ${key}`);

const BEGINNINGS: Readonly<Record<FaultKind, (driver: Driver, victim: string) => void>> = {
  partition: (driver, victim) => {
    const { random, run } = driver;
    const others = random.sample(run.nodes, random.integer(0, run.nodes.length - majorityOf(run.nodes) - 1));
    run.partition([...new Set([victim, ...others])]);
  },
  drop: (driver) => {
    const random = streamOf(driver, 'drop');
    driver.run.network.route = () => (random.chance(0.3) ? 'drop' : 'pass');
  },
  delay: (driver) => {
    const random = streamOf(driver, 'delay');
    driver.run.network.route = () =>
      random.chance(0.5) ? random.between(0, 1.5 * driver.electionMs) : 'pass';
  },
  duplicate: (driver) => {
    const random = streamOf(driver, 'duplicate');
    driver.run.network.route = () => (random.chance(0.2) ? 'repeat' : 'pass');
  },
  pause: (driver, victim) => driver.run.pause(victim),
  kill: (driver, victim) => driver.run.kill(victim),
};

/**
 * Without a kind, the clients work undisturbed. Each node has a client that goes through the same requests, so that a try shows a bug
 * either always or never. Further clients make requests overlap, but only under the faults that reliably turn that into harm.
 */
export async function randomFault(driver: Driver, kind: FaultKind | null, isFirst: boolean): Promise<void> {
  const { read, run, swap, write } = driver;
  if (kind !== null) BEGINNINGS[kind](driver, victimOf(driver, isFirst));
  let isOver = false;
  const think = (random: Driver['random']): Promise<void> =>
    run.clock.sleep(random.between(THINK_MS.least, THINK_MS.most));
  const stayAt = async (node: string): Promise<void> => {
    const random = streamOf(driver, node);
    const requests = node === run.pace.leader?.node ? [write, read, swap] : [read, write, swap];
    for (let done = 0; !isOver; await think(random))
      if (await requests[done % requests.length]?.(node)) done += 1;
  };
  const roam = async (client: number): Promise<void> => {
    const random = streamOf(driver, `client ${client}`);
    for (let request = swap; !isOver; request = random.pick([read, write, swap])) {
      await request(run.pace.leader?.node ?? random.pick(run.nodes));
      await think(random);
    }
  };
  for (const node of run.nodes) void stayAt(node);
  if (!isFirst || kind === null || kind === 'drop' || kind === 'delay')
    for (let client = 0; client < FURTHER_CLIENTS; client += 1) void roam(client);
  try {
    await driver.sleep(Math.min(FAULT_MS_MAX, 300 + 2 * driver.electionMs));
  } finally {
    isOver = true;
  }
}
