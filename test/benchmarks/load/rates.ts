/** The rates that 64 clients reach on a server: of one command from redis-benchmark, and of BullMQ's jobs. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { program } from '../harness.js';

const CLIENTS = 64;
/** Relative to the bundle that runs, which is two folders below the root. */
const PROGRAMS = fileURLToPath(new URL('../../test/applications/programs', import.meta.url));

/** redis-benchmark fails at the first error reply. */
export async function commandsPerSecond(
  port: number,
  command: string,
  {
    clients = CLIENTS,
    keys,
    pipeline = 1,
    requests,
  }: { clients?: number; keys: number; pipeline?: number; requests: number },
): Promise<number> {
  const options = ['-p', port, '-c', clients, '-n', requests, '-r', keys, '-P', pipeline, '--csv'].map(
    String,
  );
  const output = await program('redis-benchmark', [...options, ...command.split(' ')]);
  return Number(/^"[A-Z][^"]*","([\d.]+)"/m.exec(output)?.[1]);
}

/** Says how to install it, if it is missing. */
export function hasBullMq(): boolean {
  const isInstalled = existsSync(join(PROGRAMS, 'node_modules'));
  if (!isInstalled) console.log('BullMQ is not installed. Run: npm ci --prefix test/applications/programs');
  return isInstalled;
}

export function jobsPerSecond(port: number, jobs: number): Promise<number> {
  return reportOf(port, 'bullmq-speed.js', [jobs, CLIENTS]);
}

/** With only one producer, in a queue that keeps its completed jobs. */
export function keptJobsPerSecond(port: number, queue: string, jobs: number): Promise<number> {
  return reportOf(port, 'bullmq-aged.js', [queue, jobs]);
}

/** Runs one of the programs on the server at this port. */
export async function reportOf<Report>(
  port: number,
  file: string,
  args: readonly (string | number)[],
): Promise<Report> {
  const words = [join(PROGRAMS, file), ...args.map(String)];
  return JSON.parse(
    await program(process.execPath, words, { ...process.env, REDIS_URL: `redis://127.0.0.1:${port}` }),
  );
}
