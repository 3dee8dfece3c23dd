/**
 * Rewinds a cluster of three nodes with 100,000 keys, beside a client that writes one key after the other. It measures the cold command,
 * and the longest time that this client waits. With `npm run benchmark -- rewind OTHER/bin/run.js`, another build takes turns.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { benchKey } from '../../src/verify/bench/protocols/request-template.js';
import { BenchmarkCluster, median, RUN, timed } from './harness.js';
import { fillKeys } from './load/fill-keys.js';

const KEYS = 100_000;
const VALUE_BYTES = 256;
const ROUNDS = 5;
const ANSWER_MS_MAX = 30_000;

interface Case {
  readonly title: string;
  /** What the rewind takes back. */
  damage(cluster: BenchmarkCluster): Promise<unknown>;
  /** The key of the client's next write. */
  keyAt(count: number): string;
}

const overwrite = (count: number) => (cluster: BenchmarkCluster) =>
  fillKeys(cluster.members[0]!, count, VALUE_BYTES + 1);
const hotKey = (): string => 'hot';

const CASES: readonly Case[] = [
  { title: 'FLUSHALL', damage: (cluster) => cluster.conclave('exec', 'FLUSHALL'), keyAt: hotKey },
  { title: 'all keys changed', damage: overwrite(KEYS), keyAt: hotKey },
  { title: '1,000 keys changed', damage: overwrite(1000), keyAt: hotKey },
  {
    title: 'that, while the client changes other old keys',
    damage: overwrite(1000),
    keyAt: (count) => benchKey(KEYS - 1 - (count % KEYS)),
  },
];

function measure({ damage, keyAt }: Case, launcher: string) {
  return BenchmarkCluster.run(async (cluster) => {
    await cluster.conclave('up', '--nodes', '3');
    await fillKeys(cluster.members[0]!, KEYS, VALUE_BYTES);
    const { commitIndex, id, term } = await cluster.leader();
    await damage(cluster);
    const connection = await cluster.connect(cluster.members.find((member) => member.id === id)!);
    let isDone = false;
    const rewinding = timed(() => cluster.conclave('rewind', String(commitIndex), '--yes')).finally(
      () => (isDone = true),
    );
    let waitMs = 0;
    for (let count = 0; !isDone; count += 1) {
      waitMs = Math.max(
        waitMs,
        await timed(() => connection.call(['SET', keyAt(count), 'x'], ANSWER_MS_MAX)),
      );
      await sleep(5);
    }
    connection.close();
    return { ms: await rewinding, waitMs, elections: (await cluster.leader()).term - term };
  }, launcher);
}

const launchers = [RUN, ...process.argv.slice(3)];
for (const one of CASES) {
  const results = launchers.map(() => [] as Awaited<ReturnType<typeof measure>>[]);
  for (let round = 0; round < ROUNDS; round += 1)
    for (const [at, launcher] of launchers.entries()) results[at]!.push(await measure(one, launcher));
  for (const [at, all] of results.entries()) {
    const [ms, waitMs] = (['ms', 'waitMs'] as const).map((field) =>
      Math.round(median(all.map((result) => result[field]))),
    );
    const elections = all.reduce((sum, result) => sum + result.elections, 0);
    console.log(
      `${one.title}, ${at === 0 ? 'this' : 'other'} build: ${ms} ms, longest wait ${waitMs} ms, ${elections} elections`,
    );
  }
}
