/**
 * Measures the dashboard: the time until it shows the leader (goal: 2 s), the delay from an event in a node
 * to the frame that shows it (goal: 100 ms), its share of a core when idle (goal: 5 %) and under load, and
 * how much it slows down writes.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { parseEvent } from '../../src/cluster/client/parse-event.js';
import type { ClusterEvent } from '../../src/contracts/trace/events.js';
import { connectToNode } from '../connect-to-node.js';
import { BenchmarkCluster, summary } from './harness.js';
import { OpenDashboard } from './load/open-dashboard.js';

const OPENINGS = 5;
const WRITES = 40;
const TRANSFERS = 8;
const SETTLE_MS = 3_000;
const IDLE_MS = 15_000;
const LOAD_MS = 4_000;
const LOAD_ROUNDS = 3;
const LOAD_CONNECTIONS = 32;
const CALL_MS_MAX = 10_000;

/** The earliest time at which any node reported each event. */
class EventTimes {
  private readonly times = new Map<string, number>();

  async follow(cluster: BenchmarkCluster): Promise<void> {
    for (const member of cluster.members) {
      const push = (items: readonly unknown[]): void => {
        const event = parseEvent(items[1] as string);
        if (event !== null) this.note(event);
      };
      const connection = await connectToNode(member, { password: null, timeoutMs: CALL_MS_MAX }, { push });
      await connection.call(['EVENTS', 'FOLLOW'], CALL_MS_MAX);
    }
  }

  of(name: string): number {
    return this.times.get(name) ?? Number.NaN;
  }

  private note(event: ClusterEvent): void {
    const name =
      event.type === 'commitAdvanced'
        ? `commit ${event.commitIndex}`
        : `${event.type} ${event.node} ${'term' in event ? event.term : 0}`;
    this.times.set(name, Math.min(event.time, this.times.get(name) ?? event.time));
  }
}

async function measureWrites(
  dashboard: OpenDashboard,
  times: EventTimes,
  connection: NodeConnection,
): Promise<number[]> {
  const delays: number[] = [];
  for (let round = 0; round < WRITES; round += 1) {
    await sleep(250 + Math.random() * 300);
    const commit = commitIndexOf(await connection.call(['RAFT', 'STATUS', 'NODIGEST'], CALL_MS_MAX)) + 1;
    const drawn = dashboard.drawn(`commit ${commit.toLocaleString('en-US')} `);
    await connection.call(['SET', 'k', String(round)], CALL_MS_MAX);
    delays.push((await drawn) - times.of(`commit ${commit}`));
  }
  return delays;
}

function commitIndexOf(reply: unknown): number {
  const { entries } = reply as { entries: readonly (readonly [string, number])[] };
  return entries.find(([name]) => name === 'commitindex')?.[1] ?? 0;
}

async function measureElections(
  cluster: BenchmarkCluster,
  dashboard: OpenDashboard,
  times: EventTimes,
): Promise<number[]> {
  const delays: number[] = [];
  for (let round = 0; round < TRANSFERS; round += 1) {
    const leader = await cluster.leader();
    const next = cluster.members.find(({ id }) => id !== leader.id)?.id ?? '';
    const term = leader.term + 1;
    const drawn = dashboard.drawn(new RegExp(`${next} leads in term ${term}`));
    await cluster.conclave('leader', 'transfer', next);
    delays.push((await drawn) - times.of(`roleChanged ${next} ${term}`));
    await cluster.conclave('wait', '--for', 'converged');
  }
  return delays;
}

/** The share of a core that the dashboard uses during `work`. */
async function share(dashboard: OpenDashboard, work: () => Promise<unknown>): Promise<number> {
  const [startedMs, before] = [performance.now(), dashboard.processorSeconds];
  await work();
  return (dashboard.processorSeconds - before) / ((performance.now() - startedMs) / 1000);
}

/** Acknowledged writes per second. */
async function writeRate(connections: readonly NodeConnection[]): Promise<number> {
  let count = 0;
  const endMs = performance.now() + LOAD_MS;
  await Promise.all(
    connections.map(async (connection) => {
      while (performance.now() < endMs) {
        await connection.call(['SET', `key${count % 1000}`, 'x'.repeat(100)], CALL_MS_MAX);
        count += 1;
      }
    }),
  );
  return count / (LOAD_MS / 1000);
}

await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const times = new EventTimes();
  await times.follow(cluster);
  const openings: number[] = [];
  for (let round = 0; round < OPENINGS; round += 1) {
    const startedMs = Date.now();
    const opened = new OpenDashboard(cluster);
    openings.push((await opened.drawn(/n\d leads {3}term/)) - startedMs);
    await opened.close();
  }
  console.log(`from the command until the leader is shown: ${summary(openings, 'ms')}`);
  const dashboard = new OpenDashboard(cluster);
  await dashboard.drawn('quorum 3/3');
  const leader = cluster.members.find(({ id }) => id === 'n1');
  if (leader === undefined) throw new Error('no n1');
  const connection = await cluster.connect(leader);
  console.log(`event to frame, write: ${summary(await measureWrites(dashboard, times, connection), 'ms')}`);
  console.log(
    `event to frame, new leader: ${summary(await measureElections(cluster, dashboard, times), 'ms')}`,
  );
  // The dashboard polls nodes more often for a while after an event.
  await sleep(SETTLE_MS);
  const idle = await share(dashboard, () => sleep(IDLE_MS));
  console.log(`share of a core when idle: ${(100 * idle).toFixed(1)} %`);
  await dashboard.close();
  const connections = await Promise.all(
    Array.from({ length: LOAD_CONNECTIONS }, () => cluster.connect(leader)),
  );
  const [without, withIt, busy]: number[][] = [[], [], []];
  for (let round = 0; round < LOAD_ROUNDS; round += 1) {
    without?.push(await writeRate(connections));
    const other = new OpenDashboard(cluster);
    await other.drawn('quorum 3/3');
    await share(other, async () => void withIt?.push(await writeRate(connections))).then((part) =>
      busy?.push(100 * part),
    );
    await other.close();
  }
  console.log(`writes per second without the dashboard: ${summary(without ?? [], '/s')}`);
  console.log(`writes per second with the dashboard: ${summary(withIt ?? [], '/s')}`);
  console.log(`share of a core under this load: ${summary(busy ?? [], '%')}`);
});
process.exit(0);
