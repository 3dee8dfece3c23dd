/**
 * Compares `conclave get` with an empty Node.js program. Goal: at most 3 times as long. Unset NODE_EXTRA_CA_CERTS first: Node.js
 * 20 reads those certificates at every start, so both take longer and the ratio looks better than it is.
 */
import { BenchmarkCluster, median, program, summary, timed } from './harness.js';

const ROUNDS = 20;

await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  await cluster.conclave('put', 'key', 'value');
  const getTimes: number[] = [];
  const emptyTimes: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    getTimes.push(await timed(() => cluster.conclave('get', 'key')));
    emptyTimes.push(await timed(() => program(process.execPath, ['-e', '0'])));
  }
  console.log(`conclave get: ${summary(getTimes, 'ms')}`);
  console.log(`node -e 0:    ${summary(emptyTimes, 'ms')}`);
  console.log(`ratio: ${(median(getTimes) / median(emptyTimes)).toFixed(2)}`);
});
