/**
 * A gateway beside etcd's own client for Go: the same work at the leader of three members, in short alternating rounds. Needs
 * Debian's packages etcd-server, redis-tools, golang-go and golang-etcd-server-dev.
 * `npm run benchmark -- etcd-client 5` sets the number of rounds.
 */
import { BenchmarkCluster, buildGoProgram, median, program, requireProgram } from './harness.js';

const ROUNDS = Number(process.argv[3] ?? 21);
/** Writes come first, so that reads find values. */
const WORKLOADS = [
  { command: 'set', clients: 1, requests: 800 },
  { command: 'set', clients: 4, requests: 1500 },
  { command: 'set', clients: 64, requests: 8000 },
  { command: 'get', clients: 1, requests: 1500 },
  { command: 'get', clients: 4, requests: 3000 },
  { command: 'get', clients: 64, requests: 12_000 },
];

for (const name of ['etcd', 'go', 'redis-benchmark']) requireProgram(name);
await BenchmarkCluster.run(async (cluster) => {
  const loader = await buildGoProgram('etcd-client', cluster.home.folder);
  const { leader } = JSON.parse(await cluster.conclave('up', '--engine', 'etcd', '--json'));
  const member = cluster.members.find(({ id }) => id === leader);
  if (member === undefined) throw new Error('etcd has no leader');
  for (const { clients, command, requests } of WORKLOADS) {
    const work = `-t ${command} -c ${clients} -n ${requests} -d 100 -r 10000`;
    const rounds: { gateway: number; etcd: number }[] = [];
    while (rounds.length < ROUNDS) {
      rounds.push({
        gateway: await rateOf('redis-benchmark', `-q -p ${member.clientPort} ${work}`),
        etcd: await rateOf(loader, `-s ${cluster.etcdSocketOf(member.id)} ${work}`),
      });
    }
    const ratios = rounds.map(({ etcd, gateway }) => gateway / etcd);
    console.log(
      `${command}, ${clients} at once:`,
      `gateway ${Math.round(median(rounds.map(({ gateway }) => gateway)))}/s,`,
      `etcd's client ${Math.round(median(rounds.map(({ etcd }) => etcd)))}/s,`,
      `ratio ${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
    );
  }
});

async function rateOf(file: string, flags: string): Promise<number> {
  return Number(/([\d.]+) requests per second/.exec(await program(file, flags.split(' ')))?.[1]);
}
