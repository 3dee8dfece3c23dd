/** Runs one unit of Redis's own tests against a node. */
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { findProgram } from '../cluster.js';
import { editUnits } from './edit-units.js';
import { DENIED, DENIED_ON_ETCD, DENIED_SLOW, SLOW } from './skip-lists.js';
import type { Unit } from './units.js';

export const SOURCE = process.env.CONCLAVE_REDIS_SOURCE ?? '';
/** Adds the tests that take many thousands of round trips, or wait for seconds. */
export const INCLUDES_SLOW = Boolean(process.env.CONCLAVE_REDIS_SLOW);
export const SUITE_MS_MAX = INCLUDES_SLOW ? 3_600_000 : 1_500_000;

/** Tests that inspect a Redis process or its files. */
const DENIED_TAGS = '-needs:debug -needs:save -needs:repl -needs:config-maxmemory';
/** The suite listens on the first free one of so many ports below its base port. */
const PORTS_BELOW_BASE = 32;

interface Target {
  readonly clientPort: number;
  /** A free port for the suite itself. */
  readonly ownPort: number;
  readonly isEtcd: boolean;
}

/** Returns the output of the suite. Runs a copy of it, since it writes next to its own files. */
export async function runUnit(unit: Unit, target: Target): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-redis-suite-'));
  try {
    cpSync(join(SOURCE, 'tests'), join(folder, 'tests'), { recursive: true });
    editUnits(join(folder, 'tests'));
    writeFileSync(join(folder, 'skipped'), skippedTests(target).join('\n'));
    mkdirSync(join(folder, 'src'));
    for (const name of ['redis-cli', 'redis-server', 'redis-benchmark']) {
      const program = findProgram(name);
      if (program !== null) symlinkSync(program, join(folder, 'src', name));
    }
    const child = spawn('tclsh', suiteArguments(unit, target), {
      cwd: folder,
      timeout: SUITE_MS_MAX,
      killSignal: 'SIGKILL',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const chunks: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => chunks.push(chunk));
    await new Promise((resolve, reject) => child.on('close', resolve).on('error', reject));
    return stripVTControlCharacters(Buffer.concat(chunks).toString('utf8'));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function suiteArguments({ isBasic, name }: Unit, { clientPort, ownPort }: Target): string[] {
  return [
    'tests/test_helper.tcl',
    ...[
      '--host',
      '127.0.0.1',
      '--port',
      String(clientPort),
      '--baseport',
      String(ownPort + PORTS_BELOW_BASE),
    ],
    ...['--tags', INCLUDES_SLOW ? DENIED_TAGS : `${DENIED_TAGS} -slow`, '--skipfile', 'skipped'],
    ...(isBasic ? [] : ['--singledb', '--ignore-encoding']),
    ...['--durable', '--single', `unit/${name}`],
  ];
}

function skippedTests({ isEtcd }: Target): string[] {
  return [...DENIED, ...(isEtcd ? DENIED_ON_ETCD : []), ...(INCLUDES_SLOW ? DENIED_SLOW : SLOW)];
}
