/** A client of a random run whose pipeline mixes writes that have to wait for different things. Each creates a key of its own. */
import type { Random } from '../../../../src/base/random/random.js';
import type { SimulatedGateway } from './simulated-gateway.js';
import type { World } from './world.js';

const LONG = Array.from({ length: 8 }, () => 'e'.repeat(20)).join(' ');
/** They need nothing, a lease, a read, a draft, a contested key, and a large collection. */
const WRITES = [
  'SET KEY 1',
  'SET KEY 1',
  'SET KEY 1 EX 600',
  'INCR KEY',
  `RPUSH KEY ${LONG}`,
  'COPY contested KEY',
  'COPY contested KEY',
  'COPY large KEY',
];

/** Resolves to a sentence if an acknowledged write has become visible before one that was sent earlier. */
export async function overtakingIn(
  { etcd }: World,
  gateways: readonly SimulatedGateway[],
  random: Random,
  name: string,
): Promise<string | null> {
  await random.pick(gateways).ask('INCR contested', 'DEL large', `RPUSH large ${LONG}`);
  const lines = Array.from({ length: random.integer(2, 12) }, (_, at) =>
    random.pick(WRITES).replace('KEY', `${name}:${at}`),
  );
  const visible: number[] = [];
  const observe: Parameters<typeof etcd.observers.add>[0] = (events) => {
    for (const { keyValue } of events)
      if (keyValue.key.startsWith(`p/0/${name}:`)) visible.push(Number(keyValue.key.split(':')[1]));
  };
  etcd.observers.add(observe);
  const send = random.pick(gateways).connect();
  const rivals = gateways.map((gateway) => gateway.ask('INCR contested'));
  const replies = await Promise.all(lines.map(send));
  await Promise.all(rivals);
  etcd.observers.delete(observe);
  const early = visible.find(
    (at, position) =>
      /^(OK|\d+)$/.test(String(replies[at])) && visible.slice(position).some((other) => other < at),
  );
  return early === undefined ? null : `"${lines[early]}" has overtaken an earlier write of its connection.`;
}
