/** Applies one fault after the other while clients write, and checks their history. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../../src/base/random/random.js';
import { TEST_SEED } from '../../../seed.js';
import { CheckedClients, type GatewayAddress } from './checked-clients.js';

const FAULTS_MIN = 24;
/** Some faults end before etcd elects a leader, and others outlast the timeouts of commands and of connections. */
const DURATIONS_MS = [500, 1500, 1500, 3000, 3000, 6000, 15_000];

/** It begins, awaits `last`, and ends. */
export type Fault = (random: Random, last: () => Promise<void>) => Promise<void>;

/** Each kind of fault occurs equally often. The seed decides their order, their victims and how long they last. */
export async function expectSoundUnder(
  faults: Readonly<Record<string, Fault>>,
  gateways: readonly GatewayAddress[],
): Promise<void> {
  console.log(`seed ${TEST_SEED}; replay: TEST_SEED=${TEST_SEED}`);
  const random = new Random(TEST_SEED, 'faults');
  const clients = await CheckedClients.start(gateways, new Random(TEST_SEED, 'clients'));
  const kinds = Object.entries(faults);
  const all = Array.from({ length: Math.ceil(FAULTS_MIN / kinds.length) }, () => kinds).flat();
  const lines: string[] = [];
  try {
    for (const [name, fault] of random.sample(all, all.length)) {
      const durationMs = random.pick(DURATIONS_MS);
      const round = lines.push(`${lines.length + 1}. ${name}, for ${durationMs} ms`);
      clients.changeKeys();
      await fault(random.stream(`round ${round}`), () => sleep(durationMs));
      const endedMs = performance.now();
      await clients.expectService();
      lines[round - 1] += `; all served after ${Math.round(performance.now() - endedMs)} ms`;
    }
  } finally {
    console.log(lines.join('\n'));
  }
  await clients.verify();
}
