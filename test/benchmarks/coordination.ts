/**
 * Locks and watch: conclave's client on three Raft nodes beside etcd's own client for Go on three members, in alternating
 * rounds. Each contender and watcher has a connection of its own, to the leader. Needs Debian's packages etcd-server, golang-go
 * and golang-etcd-server-dev. `npm run benchmark -- coordination 1` sets the number of rounds.
 */

import { setMaxListeners } from 'node:events';
import { processHost } from '../../src/base/system/process-host.js';
import { ClusterClient } from '../../src/cluster/client/cluster-client.js';
import type { ClusterClientOptions } from '../../src/cluster/client/failover.js';
import { ClusterLocks } from '../../src/cluster/client/locks/cluster-locks.js';
import type { ClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { BenchmarkCluster, buildGoProgram, median, program, requireProgram } from './harness.js';

const ROUNDS = Number(process.argv[3] ?? 3);
/** The compilers of Node.js need about this long for a path that runs a few hundred times a second. */
const WARM_UP_MS = 3000;
const MEASURED_MS = 1500;
const WORKLOADS = [
  { work: 'lock', clients: 16, title: 'hand-overs a second among 16 contenders', run: handOversPerSecond },
  { work: 'watch', clients: 1, title: 'ms from a write to its event, 1 watcher', run: medianEventMs },
  {
    work: 'watch',
    clients: 1000,
    title: 'ms from a write to the last of 1,000 watchers',
    run: medianEventMs,
  },
];

for (const name of ['etcd', 'go']) requireProgram(name);
await BenchmarkCluster.run((raft) =>
  BenchmarkCluster.run(async (etcd) => {
    const loader = await buildGoProgram('coordination', etcd.home.folder);
    const node = await start(raft, 'raft');
    const member = await start(etcd, 'etcd');
    const options = {
      host: processHost,
      members: () => [node],
      password: null,
      consistency: 'linearizable',
      timeoutMs: 10_000,
    } as const;
    for (const { clients, run, title, work } of WORKLOADS) {
      const flags = `-socket ${etcd.etcdSocketOf(member.id)} -work ${work} -clients ${clients} -warm-up ${WARM_UP_MS}ms -measure ${MEASURED_MS}ms`;
      const rounds: { own: number; rival: number }[] = [];
      while (rounds.length < ROUNDS) {
        const own = await run(options, clients);
        rounds.push({ own, rival: Number(await program(loader, flags.split(' '))) });
      }
      const ratios = rounds.map(({ own, rival }) => own / rival);
      console.log(
        `${title}:`,
        `conclave ${median(rounds.map(({ own }) => own)).toFixed(2)},`,
        `etcd ${median(rounds.map(({ rival }) => rival)).toFixed(2)},`,
        `ratio ${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
      );
    }
  }),
);

/** Returns the leader. */
async function start(cluster: BenchmarkCluster, engine: string): Promise<ClusterRecord['members'][number]> {
  const { leader } = JSON.parse(await cluster.conclave('up', '--engine', engine, '--json'));
  const member = cluster.members.find(({ id }) => id === leader);
  if (member === undefined) throw new Error(`${engine} has no leader`);
  return member;
}

/** Each contender releases the lock as soon as it has it, and queues again. */
async function handOversPerSecond(options: ClusterClientOptions, contenders: number): Promise<number> {
  const startMs = performance.now() + WARM_UP_MS;
  const endMs = startMs + MEASURED_MS;
  let grants = 0;
  const contend = async (): Promise<void> => {
    const locks = new ClusterLocks(options);
    while (performance.now() < endMs) {
      const held = await locks.acquire('lock', { ttlMs: 10_000 });
      if (held === null) throw new Error('the lock was not granted');
      if (performance.now() > startMs && performance.now() < endMs) grants += 1;
      await held.release();
    }
    locks.close();
  };
  await Promise.all(Array.from({ length: contenders }, contend));
  return (1000 * grants) / MEASURED_MS;
}

/** One write at a time. The next is sent when it is acknowledged and every watcher has its event. */
async function medianEventMs(options: ClusterClientOptions, watchers: number): Promise<number> {
  const clients = Array.from({ length: watchers }, () => new ClusterClient(options));
  const writer = new ClusterClient(options);
  const ending = new AbortController();
  setMaxListeners(0, ending.signal);
  let left = 0;
  let arrived = (_atMs: number): void => undefined;
  const watch = async (client: ClusterClient, live: () => void): Promise<void> => {
    for await (const _ of client.watchChanges({ key: 'watched', signal: ending.signal, onState: live })) {
      left -= 1;
      if (left === 0) arrived(performance.now());
    }
  };
  const watching: Promise<void>[] = [];
  for (const client of clients) await new Promise<void>((live) => watching.push(watch(client, () => live())));
  const times: number[] = [];
  const startMs = performance.now() + WARM_UP_MS;
  while (times.length === 0 || performance.now() < startMs + MEASURED_MS) {
    left = watchers;
    const last = new Promise<number>((resolve) => {
      arrived = resolve;
    });
    const sentMs = performance.now();
    await writer.call(['SET', 'watched', 'value']);
    const lastMs = await last;
    if (sentMs > startMs) times.push(lastMs - sentMs);
  }
  ending.abort();
  await Promise.all(watching);
  for (const client of [writer, ...clients]) client.close();
  return median(times);
}
