/**
 * Compares `revisions` and `diff` with a restart of the same cluster, just before its next snapshot, and then with ten times as many keys.
 * Goals: at most 1.5 times as long as the restart, no election, and linear time and memory. It reads the memory from Linux's /proc.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { BenchmarkCluster, median, RUN, report, timed } from './harness.js';
import { fillKeys } from './load/fill-keys.js';

const VALUE_BYTES = 256;
const ROUNDS = 3;
const POLL_MS = 20;

interface Cost {
  readonly ms: number;
  readonly mebibytes: number;
}

/** The peak memory of the process that a command has started; 0 if there is none at the moment. */
function childMebibytes(pid: number | undefined): number {
  try {
    const child = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child}/status`, 'utf8'))?.[1] ?? 0) / 1024;
  } catch {
    return 0;
  }
}

async function costOf(cluster: BenchmarkCluster, words: readonly string[]): Promise<Cost> {
  let mebibytes = 0;
  const ms = await timed(async () => {
    const env = { ...process.env, CONCLAVE_HOME: cluster.home.folder };
    const child = spawn(process.execPath, [RUN, ...words], { env, stdio: ['ignore', 'ignore', 'inherit'] });
    const poll = setInterval(() => {
      mebibytes = Math.max(mebibytes, childMebibytes(child.pid));
    }, POLL_MS);
    const [code] = await once(child, 'exit');
    clearInterval(poll);
    if (code !== 0) throw new Error(`conclave ${words.join(' ')} has failed`);
  });
  return { ms, mebibytes };
}

/** Overwrites `keys` keys `writes` times in all, and measures each question in turns with a restart. */
function measure(keys: number, writes: number): Promise<ReadonlyMap<string, Cost>> {
  return BenchmarkCluster.run(async (cluster) => {
    await cluster.conclave('up', '--nodes', '3');
    await cluster.conclave('put', 'rare', 'value');
    // Each pass has values of another length, so that it changes every key.
    for (let left = writes; left > 0; left -= keys)
      await fillKeys(cluster.members[0]!, Math.min(keys, left), VALUE_BYTES + (Math.floor(left / keys) % 7));
    const { commitIndex, snapshotIndex } = await cluster.status(cluster.members[0]!);
    console.log(`${keys} keys: revision ${commitIndex}, snapshot of n1 at ${snapshotIndex}`);
    const questionsFor = (oldest: number) => ({
      'revisions, the latest': ['revisions'],
      'revisions of a key, the whole past': ['revisions', 'rare'],
      'diff, the last 1,000 writes': ['diff', '--since', String(commitIndex - 1000)],
      'diff, the whole past': ['diff', '--since', String(oldest)],
    });
    const restartsMs: number[] = [];
    const costs = new Map(Object.keys(questionsFor(0)).map((title) => [title, [] as Cost[]]));
    let elections = 0;
    for (let round = 0; round < ROUNDS; round += 1) {
      // A long replay at a restart may cause a snapshot.
      const oldest = JSON.parse(await cluster.conclave('revisions', 'rare', '--json')).since.revision;
      console.log(`the history begins at ${oldest}`);
      const { term } = await cluster.leader();
      for (const [title, words] of Object.entries(questionsFor(oldest)))
        costs.get(title)?.push(await costOf(cluster, words));
      elections += (await cluster.leader()).term - term;
      restartsMs.push(
        await timed(async () => {
          await cluster.conclave('down');
          await cluster.conclave('up', '--timeout', '5m');
        }),
      );
    }
    const medians = [...costs].map(([title, all]) => {
      const cost = {
        ms: median(all.map(({ ms }) => ms)),
        mebibytes: median(all.map(({ mebibytes }) => mebibytes)),
      };
      report(`${title}, and a restart`, [cost.ms, median(restartsMs)], 'ms', 'at most 1.5');
      return [title, cost] as const;
    });
    console.log(`elections: ${elections}`);
    return new Map(medians);
  });
}

// These writes end shortly before the third snapshot of n1.
const few = await measure(100_000, 680_000);
if (process.argv[3] !== 'few') {
  for (const [title, many] of await measure(1_000_000, 3_000_000)) {
    const { mebibytes = 0, ms = 0 } = few.get(title) ?? {};
    report(`${title}, 1,000,000 and 100,000 keys`, [many.ms, ms], 'ms', 'at most 10');
    report('  peak memory', [many.mebibytes, mebibytes], 'MiB', 'at most 10');
  }
}
