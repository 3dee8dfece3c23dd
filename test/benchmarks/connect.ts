/**
 * Measures how much the check of a connection's user delays its first reply, at a node and at the endpoint. A cluster with a password
 * looks nobody up, so it is the yardstick. Goal: at most 6 ms for one connection, and 200 ms for 500 at once.
 */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { alternately, BenchmarkCluster, timed } from './harness.js';

const PASSWORD = 'yardstick';
const LOADS = [
  { atOnce: 1, rounds: 101, goalMs: 6 },
  { atOnce: 500, rounds: 5, goalMs: 200 },
];

/** Returns the ports of a node and of the endpoint. */
async function start(cluster: BenchmarkCluster, ...flags: string[]): Promise<Record<string, number>> {
  await cluster.conclave('up', '--endpoint', ...flags);
  const { REDIS_PORT } = JSON.parse(await cluster.conclave('env', '--json'));
  return { 'a node': cluster.members[0]?.clientPort ?? 0, 'the endpoint': Number(REDIS_PORT) };
}

async function firstRepliesMs(port: number, count: number): Promise<number> {
  const request = `HELLO 3 AUTH default ${PASSWORD}\r\n`;
  const ask = async (): Promise<void> => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.write(request);
    const [reply] = await once(socket, 'data');
    socket.destroy();
    if (!String(reply).startsWith('%')) throw new Error(`unexpected reply: ${reply}`);
  };
  return timed(() => Promise.all(Array.from({ length: count }, ask)));
}

await BenchmarkCluster.run((checked) =>
  BenchmarkCluster.run(async (unchecked) => {
    const file = join(unchecked.home.folder, 'password');
    writeFileSync(file, PASSWORD, { mode: 0o600 });
    const [ports, otherPorts] = [await start(checked), await start(unchecked, '--password-file', file)];
    for (const { atOnce, goalMs, rounds } of LOADS)
      for (const [place, port] of Object.entries(ports)) {
        const [withMs, withoutMs] = await alternately(
          () => firstRepliesMs(port, atOnce),
          () => firstRepliesMs(otherPorts[place] ?? 0, atOnce),
          rounds,
        );
        console.log(
          `${atOnce} at once, at ${place}: ${withMs.toFixed(1)} ms with the check, ${withoutMs.toFixed(1)} ms without; delay ${(withMs - withoutMs).toFixed(1)} ms (goal: ${goalMs})`,
        );
      }
  }),
);
