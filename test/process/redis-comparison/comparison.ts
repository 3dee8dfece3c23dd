/** Starts a real server, and lists the replies of a node that differ from recorded ones without a reason. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requireListening } from '../../cluster/local/free-ports.js';
import { eventually } from '../../eventually.js';
import { type IntendedDifference, intendedDifference } from './meant-differences.js';
import type { Script } from './script.js';

const HOST = '127.0.0.1';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** `expected` has the replies of each rival, of which one must match. Adds the reasons of intended differences to `used`. */
export function differencesBetween(
  { lines, title }: Script,
  expected: readonly (readonly string[])[],
  actual: readonly string[],
  further: readonly IntendedDifference[] = [],
  used: Set<string> = new Set(),
): string[] {
  const found: string[] = [];
  for (let at = 0; at < Math.max(actual.length, ...expected.map(({ length }) => length)); at += 1) {
    const line = lines[at]?.source ?? '(after the last line)';
    const conclave = actual[at] ?? '';
    const rivals = expected.map((replies) => replies[at] ?? '');
    if (rivals.includes(conclave)) continue;
    const [intended] = rivals.flatMap(
      (redis) => intendedDifference({ title, line, redis, conclave }, further) ?? [],
    );
    if (intended === undefined) found.push(`${title}: ${line}${shown([...rivals, conclave])}`);
    else used.add(intended.why);
  }
  return found;
}

function shown(replies: readonly string[]): string {
  return ['Redis: ', 'Valkey:', 'node:  ']
    .map((name, at) => `\n  ${name} ${JSON.stringify(replies[at])}`)
    .join('');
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
