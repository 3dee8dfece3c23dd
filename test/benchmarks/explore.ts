/**
 * Measures what a further run of `conclave run --explore` costs beyond the time of the command, on each kind of cluster. The command
 * notes when it starts and ends, so the gaps between its runs have all that conclave does. Goal: 300 ms.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BenchmarkCluster, requireProgram, summary } from './harness.js';

const CLUSTERS = ['--engine raft', '--engine paxos', '--engine etcd', '--shards 16'];
const COMMAND = `date +%s%3N >> "$0"
printf 'INCR %s\\n' a b c d e f g | redis-cli -u "$REDIS_URL"
date +%s%3N >> "$0"`;

requireProgram('redis-cli');
requireProgram('etcd');
for (const flags of CLUSTERS) {
  await BenchmarkCluster.run(async (cluster) => {
    const file = join(cluster.home.folder, 'times');
    await cluster.conclave('run', '--explore', ...flags.split(' '), '--', 'sh', '-c', COMMAND, file);
    const times = readFileSync(file, 'utf8').trim().split('\n').map(Number);
    const gaps = times.flatMap((time, at) => (at > 0 && at % 2 === 0 ? time - (times[at - 1] ?? 0) : []));
    console.log(`${flags}: ${summary(gaps, 'ms')}`);
  });
}
