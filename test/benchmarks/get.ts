/**
 * Measures how long short commands take, from their start to their end.
 *
 * `npm run benchmark -- get [--before OTHER/bin/run.js]` compares them with an empty Node.js program, or with the same commands of another build.
 */
import { parseArgs } from 'node:util';
import { BenchmarkCluster, median, program, report, timed } from './harness.js';

const ROUNDS = 30;
const LINES = ['get key', 'put key value', 'status', '--help'];

const { before } = parseArgs({ args: process.argv.slice(3), options: { before: { type: 'string' } } }).values;

await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  await cluster.conclave('put', 'key', 'value');
  const environment = { ...process.env, CONCLAVE_HOME: cluster.home.folder };
  for (const line of LINES) {
    const words = line.split(' ');
    const rivals = [[cluster.launcher, ...words], before === undefined ? ['-e', '0'] : [before, ...words]];
    const times = rivals.map((): number[] => []);
    for (let round = 0; round < ROUNDS; round += 1)
      for (const [at, rival] of rivals.entries())
        times[at]?.push(await timed(() => program(process.execPath, rival, environment)));
    const [own = 0, other = 0] = times.map(median);
    report(
      `${line}, and ${before ?? 'node -e 0'}`,
      [own, other],
      'ms',
      before === undefined ? 'at most 3' : 'at most 1',
    );
  }
});
