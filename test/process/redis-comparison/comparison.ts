/** Sends the same script to a `redis-server` and to a node, and lists the replies that differ without a reason. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireListening } from '../../cluster/local/free-ports.js';
import { eventually } from '../../eventually.js';
import { play } from './conversation.js';
import { type Answers, type IntendedDifference, intendedDifference } from './meant-differences.js';
import type { Script } from './script.js';

const HOST = '127.0.0.1';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** Adds the reasons of intended differences to `used`. `further`: those of one engine. */
export async function differencesIn(
  script: Script,
  protocol: 2 | 3,
  redis: ServerAddress,
  node: ServerAddress,
  used: Set<string>,
  further: readonly IntendedDifference[] = [],
): Promise<string[]> {
  const [expected, actual] = await Promise.all([play(script, redis, protocol), play(script, node, protocol)]);
  return differencesBetween(script, expected, actual, used, further);
}

/** Like `differencesIn`, for replies that have been recorded. */
export function differencesBetween(
  script: Script,
  expected: readonly string[],
  actual: readonly string[],
  used: Set<string>,
  further: readonly IntendedDifference[],
): string[] {
  const found: string[] = [];
  for (let at = 0; at < Math.max(expected.length, actual.length); at += 1) {
    const line = script.lines[at]?.source ?? '(after the last line)';
    const answers = { title: script.title, line, redis: expected[at] ?? '', conclave: actual[at] ?? '' };
    if (answers.redis === answers.conclave) continue;
    const intended = intendedDifference(answers, further);
    if (intended === null) found.push(shown(answers));
    else used.add(intended.why);
  }
  return found;
}

function shown({ title, line, redis, conclave }: Answers): string {
  return `${title}: ${line}\n  redis-server: ${JSON.stringify(redis)}\n  node:         ${JSON.stringify(conclave)}`;
}

/** Starts redis-server without persistence. Resolves once it listens, with a function that stops it. */
export async function startRedis(port: number, program = 'redis-server'): Promise<() => Promise<void>> {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-redis-server-'));
  const measuresNothing = ['--latency-tracking', 'no'];
  const options = ['--port', String(port), '--bind', HOST, '--save', '', '--dir', folder, ...measuresNothing];
  // The order of SORT with ALPHA depends on the locale of Redis.
  const child = spawn(program, options, { stdio: 'ignore', env: { ...process.env, LC_ALL: 'C' } });
  const ended = new Promise((resolve) => child.on('exit', resolve));
  await eventually(() => requireListening(port));
  return async () => {
    child.kill();
    await ended;
    rmSync(folder, { recursive: true, force: true });
  };
}
