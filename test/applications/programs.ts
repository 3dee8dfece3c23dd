/** Runs the programs in `programs/`, which use real libraries, and says what each must report. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { extname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { hasProgram } from '../process/cluster.js';

const FOLDER = fileURLToPath(new URL('programs', import.meta.url));
export const NPM_PACKAGES = join(FOLDER, 'node_modules');
export const NPM_INSTALL = 'npm ci --prefix test/applications/programs';

/** Debian's Python packages are only visible to Debian's Python. */
const INTERPRETERS: Readonly<Record<string, string>> = {
  '.js': process.execPath,
  '.php': 'php',
  '.py': '/usr/bin/python3',
  '.rb': 'ruby',
};

/** Debian's redis-py is several major versions behind. */
export const CURRENT_PYTHON = {
  needs: 'a current redis-py: CONCLAVE_PYTHON',
  interpreter: process.env.CONCLAVE_PYTHON,
};

interface Program {
  readonly file: string;
  readonly needs: string;
  readonly isInstalled: boolean;
  readonly report: object;
}

export interface Node {
  readonly id: string;
  readonly port: number;
}

const fromNpm = { needs: NPM_INSTALL, isInstalled: existsSync(NPM_PACKAGES) };
const fromPython = (module: string): Pick<Program, 'needs' | 'isInstalled'> => ({
  needs: `python3-${module.replace('_', '-')}`,
  isInstalled: existsSync(`/usr/lib/python3/dist-packages/${module}`),
});

/** Of the numbers from 0 to 39. */
const SQUARES = 20_540;
const BROADCAST = [0, 1, 2, 3, 4, '00ff'];

/** The reports are those that the programs give on redis-server. */
export const PROGRAMS = {
  bullmq: {
    ...fromNpm,
    file: 'bullmq.js',
    report: {
      order: [1, 2, 3],
      once: 'first',
      squares: SQUARES,
      flow: 13,
      wasDelayed: true,
      echo: { text: 'żółć "\u0000"', big: Number.MAX_SAFE_INTEGER },
      attempts: 3,
      failure: 'broken',
      counts: { completed: 52, failed: 1, active: 0, waiting: 0 },
      left: 0,
      errors: [],
    },
  },
  bull: {
    ...fromNpm,
    file: 'bull.js',
    report: {
      squares: SQUARES,
      delayed: 25,
      retried: 36,
      failure: 'broken',
      counts: { waiting: 0, active: 0, completed: 42, failed: 1, delayed: 0, paused: 0 },
      errors: [],
    },
  },
  'bee-queue': {
    ...fromNpm,
    file: 'bee-queue.js',
    report: {
      squares: SQUARES + 100 ** 2,
      failures: ['broken'],
      health: { waiting: 0, active: 0, succeeded: 41, failed: 1, delayed: 0, newestJob: 42 },
    },
  },
  redlock: {
    ...fromNpm,
    file: 'redlock.js',
    report: { count: '20', second: 'LockError', isExtended: true, left: 0 },
  },
  'redis-semaphore': {
    ...fromNpm,
    file: 'redis-semaphore.js',
    report: { count: '10', admitted: 3, afterRelease: [false, true] },
  },
  'rate-limiter-flexible': {
    ...fromNpm,
    file: 'rate-limiter-flexible.js',
    report: { allowed: 10, errors: [], consumedPoints: 30, expires: true, remainingAfterDelete: 9 },
  },
  'the adapter of socket.io': {
    ...fromNpm,
    file: 'socket-io.js',
    report: { plain: BROADCAST, sharded: BROADCAST, sockets: 2 },
  },
  RQ: {
    ...fromPython('rq'),
    file: 'rq_jobs.py',
    report: { waiting: 11, squares: 285, dependent: 3, broken: 'failed', finished: 11, failed: 1, left: 0 },
  },
  Celery: {
    ...fromPython('celery'),
    file: 'celery_tasks.py',
    report: {
      chord: 285,
      chain: 81,
      attempts: 3,
      failure: "ValueError('broken')",
      ping: [{ 'worker@test': { ok: 'pong' } }],
    },
  },
  'django-redis': {
    ...fromPython('django_redis'),
    file: 'django_cache.py',
    report: {
      values: { atomic: 40, locked: 40, 'page:1': { a: [1] } },
      added: false,
      expires: true,
      deleted: 2,
      keys: ['atomic', 'locked'],
    },
  },
  Sidekiq: {
    needs: 'ruby-sidekiq',
    isInstalled: hasProgram('sidekiq'),
    file: 'sidekiq_jobs.rb',
    report: { waiting: 41, squares: SQUARES + 100 ** 2, dead: ['broken'], left: 0 },
  },
  'ioredis in Sentinel mode': {
    ...fromNpm,
    file: 'sentinel.js',
    report: { roles: ['master', 'master'], value: 'kept' },
  },
} satisfies Record<string, Program>;

/** Declares the test of one program. Most programs use only the first of the nodes. `countsAllNodes`: PUBSUB covers all of them. */
export function testProgram(
  name: keyof typeof PROGRAMS,
  nodesOf: () => Promise<readonly Node[]>,
  { countsAllNodes = false } = {},
): void {
  const { file, needs, isInstalled, report } = PROGRAMS[name];
  test.skipIf(!isInstalled)(`${name} works as on Redis (needs ${needs})`, async () => {
    const nodes = await nodesOf();
    const [url, otherUrl] = nodes.map(({ port }) => `redis://127.0.0.1:${port}`);
    const { code, stdout, stderr } = await runToEnd(INTERPRETERS[extname(file)]!, [file], {
      REDIS_URL: url,
      OTHER_REDIS_URL: otherUrl,
      COUNTED_REDIS_URL: countsAllNodes ? otherUrl : url,
      NODE_ID: nodes[0]!.id,
      PYTHONDONTWRITEBYTECODE: '1',
    });
    expect(code, stderr).toBe(0);
    expect(JSON.parse(stdout)).toEqual(report);
  });
}

/** Starts a file of `programs/` that works in rounds, as `rounds.js` describes. */
export function startRounds(
  file: string,
  variables: NodeJS.ProcessEnv,
  interpreter = INTERPRETERS[extname(file)]!,
) {
  const child = start(interpreter, [file], variables);
  const errors = text(child.stderr);
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  const rounds = (): number => output.split('round\n').length;
  return {
    /** Until a round that began after this call has succeeded. */
    async completeRound(): Promise<void> {
      const wanted = rounds() + 2;
      const patience = { timeout: 60_000, interval: 50, message: file };
      await expect.poll(() => rounds() >= wanted || child.exitCode !== null, patience).toBe(true);
      if (child.exitCode !== null) throw new Error(`${file}: ${await errors}`);
    },
    async report(): Promise<unknown> {
      const closed = new Promise((resolve) => child.on('close', resolve));
      child.stdin.end();
      expect(await closed, await errors).toBe(0);
      return JSON.parse(output.replaceAll('round\n', ''));
    },
  };
}

/** The program has its own process group, so that its workers end with the test too. */
export function start(
  program: string,
  words: readonly string[],
  variables: NodeJS.ProcessEnv,
): ChildProcessWithoutNullStreams {
  const child = spawn(program, words, { cwd: FOLDER, env: { ...process.env, ...variables }, detached: true });
  onTestFinished(() => {
    try {
      process.kill(-child.pid!, 'SIGKILL');
    } catch {
      // The group has ended by itself.
    }
  });
  return child;
}

export async function runToEnd(
  program: string,
  words: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<{ readonly code: number; readonly stdout: string; readonly stderr: string }> {
  const child = start(program, words, variables);
  const [[code], stdout, stderr] = await Promise.all([
    once(child, 'exit'),
    text(child.stdout),
    text(child.stderr),
  ]);
  return { code, stdout, stderr };
}
