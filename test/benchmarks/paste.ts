/**
 * Pastes a SET with 100 kB of JSON into the REPL and into iredis, and measures the time until OK. Goal: no slower than iredis.
 *
 * `npm run benchmark -- paste OTHER/bin/run.js` compares with another build instead: the paste into both prompts, and the REPL's start.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { spawn } from '@lydell/node-pty';
import { alternately, BenchmarkCluster, RUN, report, requireProgram, timed } from './harness.js';

const VALUE = JSON.stringify(Array.from({ length: 4000 }, (_, at) => ({ id: 1000 + at, name: 'ink' })));
const SETTLE_MS = 500;

const LINE = `SET pasted '${VALUE}'`;
const BRACKETED = `\u001b[200~${LINE}\u001b[201~`;

/** Without a text, it measures the time until the prompt shows. */
async function pasteMs(
  cluster: BenchmarkCluster,
  file: string,
  args: string[],
  text: string | null,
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
  // A terminal marks pastes only for a program that asks for it.
  let marksPastes = false;
  terminal.onData((data) => {
    marksPastes ||= data.includes('[?2004h');
  });
  try {
    const isDashboard = args.includes('dash');
    const startMs = await timed(() => shown(isDashboard ? 'quorum' : '>'));
    if (text === null) return startMs;
    if (isDashboard) terminal.write(':');
    await sleep(SETTLE_MS);
    const ms = await timed(() => {
      terminal.write(`${marksPastes ? text : LINE}\r`);
      return shown('OK');
    });
    if ((await cluster.conclave('exec', 'GETDEL', 'pasted')).trim() !== VALUE)
      throw new Error(`${file} changed the value`);
    return ms;
  } finally {
    terminal.kill('SIGKILL');
  }
}

async function compareWithIredis(cluster: BenchmarkCluster): Promise<void> {
  await cluster.conclave('up', '--nodes', '1');
  const address = ['-h', '127.0.0.1', '-p', String(await cluster.leaderPort())];
  const inRepl = (text: string): Promise<number> => pasteMs(cluster, process.execPath, [RUN, 'repl'], text);
  const times = await alternately(
    () => inRepl(BRACKETED),
    () => pasteMs(cluster, 'iredis', address, BRACKETED),
  );
  report('a bracketed paste of 100 kB, conclave and iredis', times, 'ms', 'at most 1');
  console.log(`without brackets, conclave: ${Math.round(await inRepl(LINE))} ms`);
}

async function compareBuilds(own: BenchmarkCluster, other: BenchmarkCluster): Promise<void> {
  for (const cluster of [own, other]) await cluster.conclave('up', '--nodes', '1');
  for (const [command, text] of [
    ['repl', null],
    ['repl', BRACKETED],
    ['dash', BRACKETED],
  ] as const) {
    const measure = (cluster: BenchmarkCluster) => () =>
      pasteMs(cluster, process.execPath, [cluster.launcher, command], text);
    const title = `${text === null ? 'the start of' : 'a paste of 100 kB into'} ${command}, this build and the other`;
    report(
      title,
      await alternately(measure(own), measure(other), text === null ? 7 : 3),
      'ms',
      'at most 1.1',
    );
  }
}

const [otherBuild] = process.argv.slice(3);
if (otherBuild === undefined) {
  requireProgram('iredis');
  await BenchmarkCluster.run(compareWithIredis);
} else
  await BenchmarkCluster.run((own) => BenchmarkCluster.run((other) => compareBuilds(own, other), otherBuild));
