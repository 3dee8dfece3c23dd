/** Pastes a SET with 100 kB of JSON into the REPL and into iredis, and measures the time until OK. Goal: no slower than iredis. */
import { setTimeout as sleep } from 'node:timers/promises';
import { spawn } from '@lydell/node-pty';
import { alternately, BenchmarkCluster, RUN, report, requireProgram, timed } from './harness.js';

const VALUE = JSON.stringify(Array.from({ length: 4000 }, (_, at) => ({ id: 1000 + at, name: 'ink' })));
const SETTLE_MS = 500;

async function pasteMs(
  cluster: BenchmarkCluster,
  file: string,
  args: string[],
  text: string,
): Promise<number> {
  const { folder } = cluster.home;
  const env = { ...process.env, HOME: folder, CONCLAVE_HOME: folder, PROMPT_TOOLKIT_NO_CPR: '1' };
  const terminal = spawn(file, args, { cols: 80, rows: 24, name: 'xterm-256color', env });
  const shown = (wanted: string): Promise<void> =>
    new Promise((resolve, reject) => {
      let recent = '';
      terminal.onData((data) => {
        recent = recent.slice(-wanted.length) + data;
        if (recent.includes(wanted)) resolve();
      });
      terminal.onExit(() => reject(new Error(`${file} ended before it showed ${wanted}`)));
    });
  try {
    await shown('>');
    await sleep(SETTLE_MS);
    const ms = await timed(() => {
      terminal.write(`${text}\r`);
      return shown('OK');
    });
    if ((await cluster.conclave('exec', 'GETDEL', 'pasted')).trim() !== VALUE)
      throw new Error(`${file} changed the value`);
    return ms;
  } finally {
    terminal.kill('SIGKILL');
  }
}

requireProgram('iredis');
await BenchmarkCluster.run(async (cluster) => {
  await cluster.conclave('up', '--nodes', '1');
  const address = ['-h', '127.0.0.1', '-p', String(await cluster.leaderPort())];
  const line = `SET pasted '${VALUE}'`;
  const bracketed = `\u001b[200~${line}\u001b[201~`;
  const inRepl = (text: string): Promise<number> => pasteMs(cluster, process.execPath, [RUN, 'repl'], text);
  const times = await alternately(
    () => inRepl(bracketed),
    () => pasteMs(cluster, 'iredis', address, bracketed),
  );
  report('a bracketed paste of 100 kB, conclave and iredis', times, 'ms', 'at most 1');
  console.log(`without brackets, conclave: ${Math.round(await inRepl(line))} ms`);
});
