/** Measures how long `conclave up` takes until three nodes and their endpoint are ready. Goal: 1.5 s. */
import { BenchmarkCluster, summary, timed } from './harness.js';

const ROUNDS = 7;

const times: number[] = [];
for (let round = 0; round < ROUNDS; round += 1) {
  await BenchmarkCluster.run(async (cluster) => {
    times.push(await timed(() => cluster.conclave('up', '--standalone')));
  });
}
console.log(`up: ${summary(times, 'ms')}`);
