/**
 * Compares `conclave import` with `redis-cli --pipe` into the leader of the same cluster, and then imports ten times as many commands.
 * Goals: at most twice as long as redis-cli; linear time and flat memory.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { alternately, BenchmarkCluster, program, RUN, report, requireProgram, timed } from './harness.js';

const COMMANDS = 100_000;
const PRINT_USAGE = 'process.on("exit", () => console.log(JSON.stringify(process.resourceUsage())))';

requireProgram('redis-cli');
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '3');
  const file = join(cluster.home.folder, 'keys.redis');
  const append = (first: number): void => {
    const lines = Array.from(
      { length: COMMANDS },
      (_, at) => `SET user:${first + at} "name of user ${at}"\n`,
    );
    writeFileSync(file, lines.join(''), { flag: 'a' });
  };
  const fromEmpty = async (work: () => Promise<unknown>): Promise<number> => {
    await cluster.conclave('exec', 'FLUSHALL');
    return timed(work);
  };
  const load = async (): Promise<{ ms: number; processorMs: number; mebibytes: number }> => {
    const words = ['--import', `data:text/javascript,${PRINT_USAGE}`, RUN, 'import', file];
    let output = '';
    const ms = await fromEmpty(async () => {
      output = await program(process.execPath, words, { ...process.env, CONCLAVE_HOME: cluster.home.folder });
    });
    const usage: NodeJS.ResourceUsage = JSON.parse(output.slice(output.lastIndexOf('{')));
    return {
      ms,
      processorMs: (usage.userCPUTime + usage.systemCPUTime) / 1000,
      mebibytes: usage.maxRSS / 1024,
    };
  };
  const pipe = async (): Promise<number> => {
    const script = `redis-cli -h 127.0.0.1 -p ${await cluster.leaderPort()} --pipe < "$0"`;
    return fromEmpty(() => program('sh', ['-c', script, file]));
  };

  append(0);
  report(
    '100,000 commands, import and redis-cli --pipe',
    await alternately(async () => (await load()).ms, pipe, 5),
    'ms',
    'at most 2',
  );
  const few = await load();
  for (let part = 1; part < 10; part += 1) append(part * COMMANDS);
  const many = await load();
  report('1,000,000 and 100,000 commands, time', [many.ms, few.ms], 'ms', 'at most 10');
  report('processor time of the command', [many.processorMs, few.processorMs], 'ms', 'at most 10');
  report('peak memory of the command', [many.mebibytes, few.mebibytes], 'MiB', 'about 1');
});
