/** Runs command lines with `--json`, and describes their exit codes, their error codes, and the fields that they print. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { Conclave, type Outcome, type RunOptions } from '../../commands/conclave.js';
import { RUN } from '../../commands/run-file.js';
import { PLANNED_LEADERS } from './scripts.js';

/** Writes once, and succeeds whatever becomes of the write. */
const APPLICATION = `const { hostname, port } = new URL(process.env.REDIS_URL);
const socket = require('node:net').connect(port, hostname);
socket.on('data', () => socket.destroy()).on('error', () => {}).write('SET k v\\r\\n');`;

/** `program`: bin/run.js of another copy of conclave. */
export async function outputFacts(lines: readonly string[], program?: string): Promise<readonly string[]> {
  const conclave = new Conclave({ program, timing: 'default', endpoint: 'default' });
  const folder = mkdtempSync(join(tmpdir(), 'conclave-surface-'));
  try {
    writeFileSync(join(folder, 'ok.ndjson'), historyOfRead(null));
    writeFileSync(join(folder, 'illegal.ndjson'), historyOfRead('never written'));
    writeFileSync(join(folder, 'schedule.txt'), '0s delay 1ms\n100ms heal\n');
    writeFileSync(join(folder, 'application.cjs'), APPLICATION);
    writeFileSync(join(folder, 'data.redis'), 'SET k v\n');
    const facts: string[] = [];
    let options: RunOptions = {};
    for (const line of lines) {
      if (line === 'cd') {
        options = { cwd: folder };
        continue;
      }
      if (line === PLANNED_LEADERS) {
        await awaitPlannedLeaders(conclave);
        continue;
      }
      const words = line
        .replace(/^\? /, '')
        .replace(/ -- |$/, ' --json$&')
        .split(' ');
      const args = words.map((word) => word.replace('@', folder));
      // An exploration lists the files below its working folder several times, which takes long in this repository.
      const { code, stdout } = await (args[0] === 'edit'
        ? runInTerminal([program ?? RUN, ...args], conclave, options)
        : conclave.run(args, line.includes('explore ') ? { cwd: folder } : options));
      if (line.startsWith('?')) continue;
      // Streams print one value a line.
      const values = stdout
        .split(/(?<![[,])\n(?=[{[])/)
        .filter(Boolean)
        .map((text) => JSON.parse(text));
      const printed = values.flatMap((value) =>
        line.endsWith(' COMMAND') ? redisFacts(value.reply) : fieldFacts('', value),
      );
      facts.push(...[`exits with ${code}`, ...new Set(printed)].map((fact) => `${line}: ${fact}`));
    }
    return facts;
  } finally {
    conclave.remove();
    rmSync(folder, { recursive: true });
  }
}

async function awaitPlannedLeaders(conclave: Conclave): Promise<void> {
  for (;;) {
    const { shards }: ClusterStatus = JSON.parse((await conclave.run(['status', '--json'])).stdout);
    if (shards.every(({ leader, planned }) => leader === planned[0])) return;
    await sleep(100);
  }
}

/** `edit` needs a terminal. Its editor changes nothing. */
async function runInTerminal(
  args: string[],
  { home }: Conclave,
  { cwd = '.' }: RunOptions,
): Promise<Pick<Outcome, 'code' | 'stdout'>> {
  const { spawn } = await import('@lydell/node-pty');
  const env = { CONCLAVE_HOME: home.folder, NO_COLOR: '1', VISUAL: 'true' };
  const terminal = spawn(process.execPath, args, { cwd, env });
  let stdout = '';
  terminal.onData((text) => {
    stdout += text;
  });
  return new Promise((done) => terminal.onExit(({ exitCode }) => done({ code: exitCode, stdout })));
}

function historyOfRead(response: string | null): string {
  const invocation = { type: 'invoke', client: 'c1', id: 1, time: 0, command: ['GET', 'k'] };
  return `${JSON.stringify(invocation)}\n${JSON.stringify({ type: 'ok', id: 1, time: 1, response })}\n`;
}

export function fieldFacts(path: string, value: unknown): readonly string[] {
  if (value === null) return [path];
  if (Array.isArray(value))
    return [path, `${path} is array`, ...value.flatMap((one) => fieldFacts(`${path}[]`, one))];
  if (typeof value === 'object')
    return [path, ...Object.entries(value).flatMap(([name, one]) => fieldFacts(`${path}.${name}`, one))];
  return [path, `${path} is ${['.error.code', '.verdict'].includes(path) ? value : typeof value}`];
}

/** From the reply to COMMAND. An arity counts the words; a negative one is a minimum. */
function redisFacts(commands: readonly (readonly [string, number, ...unknown[]])[]): readonly string[] {
  return commands.flatMap(([name, arity, ...rest]) => [
    name,
    `${name} takes ${Math.abs(arity)} words`,
    // A command whose minimum has fallen by one still takes what it took.
    ...(arity < 0 ? [`${name} takes more words`, `${name} takes ${1 - arity} words`] : []),
    ...redisFacts(rest.at(-1) as typeof commands),
  ]);
}
