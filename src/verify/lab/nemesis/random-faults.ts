/** Faults that need no reading of the messages. Clients keep sending requests while they last. */
import type { FaultKind } from '../catalog.js';
import { majorityOf } from '../reader/events.js';
import type { Driver } from './driver.js';

const CLIENTS = 3;
const THINK_MS = { least: 30, most: 150 };
const FAULT_MS_MAX = 6000;

/** The leader half of the time, since most bugs need a failover. */
function victimOf({ random, run }: Driver): string {
  const any = random.pick(run.nodes);
  return random.chance(0.5) ? (run.pace.leader?.node ?? any) : any;
}

/** A stream of its own, so that the number of messages does not change which faults the seed draws. */
const streamOf = ({ key, random }: Driver, name: string): Driver['random'] => random.stream(`${name} ${key}`);

const BEGINNINGS: Readonly<Record<FaultKind, (driver: Driver) => void>> = {
  partition: (driver) => {
    const { random, run } = driver;
    const others = random.sample(run.nodes, random.integer(0, run.nodes.length - majorityOf(run.nodes) - 1));
    run.partition([...new Set([victimOf(driver), ...others])]);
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
  pause: (driver) => driver.run.pause(victimOf(driver)),
  kill: (driver) => driver.run.kill(victimOf(driver)),
};

/** Without a kind, the clients work undisturbed. */
export async function randomFault(driver: Driver, kind: FaultKind | null): Promise<void> {
  if (kind !== null) BEGINNINGS[kind](driver);
  let isOver = false;
  const work = async (client: number): Promise<void> => {
    const random = streamOf(driver, `client ${client}`);
    while (!isOver) {
      await random.pick([driver.read, driver.read, driver.write, driver.swap])(random.pick(driver.run.nodes));
      await driver.run.clock.sleep(random.between(THINK_MS.least, THINK_MS.most));
    }
  };
  for (let client = 0; client < CLIENTS; client += 1) void work(client);
  try {
    await driver.sleep(Math.min(FAULT_MS_MAX, 1000 + driver.random.between(1, 2) * driver.electionMs));
  } finally {
    isOver = true;
  }
}
