/** The two tables of processes, and real processes to look for. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { identityOf, signalProcess } from '../../../src/base/process/process-identity.js';
import { procTable } from '../../../src/base/process/table/proc-table.js';
import { PsTable } from '../../../src/base/process/table/ps-table.js';
import { SystemPrograms } from '../../../src/base/process/table/system-programs.js';
import { findProgram } from '../../../src/base/system/programs.js';
import { temporaryFolder } from '../../temporary-folder.js';

const IS_LINUX = process.platform === 'linux';
const [PS, LSOF] = ['ps', 'lsof'].map((name) => findProgram(name, { PATH: '/bin:/usr/bin:/usr/sbin' }));
export const HAS_PROGRAMS = PS !== null && LSOF !== null;

const REAL = {
  ps: `${IS_LINUX ? '[ "$1" = -axEww ] && shift && set -- axeww "$@"; ' : ''}exec ${PS} "$@"`,
  lsof: `exec ${LSOF} "$@"`,
};

/** It hangs until the end of the test, which deletes it. */
export const HANGS = `trap '' TERM; while [ -e "$0" ]; do /bin/sleep 0.1 >&- 2>&-; done; exit 2`;

/** Each script runs before the real program. Null stands for a program that is missing. */
export function psTableWith(
  scripts: { ps?: string | null; lsof?: string | null } = {},
  deadlineMs = 120_000,
) {
  const folder = temporaryFolder();
  for (const name of ['ps', 'lsof'] as const)
    if (scripts[name] !== null)
      writeFileSync(join(folder, name), `#!/bin/sh\n${scripts[name] ?? ''}\n${REAL[name]}\n`, {
        mode: 0o755,
      });
  return new PsTable(new SystemPrograms(folder, deadlineMs));
}

export const TABLES = [
  { name: '/proc (needs Linux)', open: () => procTable, isAvailable: IS_LINUX },
  { name: 'ps and lsof (needs both)', open: () => psTableWith(), isAvailable: HAS_PROGRAMS },
];

/** Resolves once the shell has printed a line. The processes whose pids are on that line also end with the test. */
export async function startShell(script: string, env = {}) {
  const child = spawn('/bin/bash', ['--norc', '-c', script], { env: { PATH: process.env.PATH, ...env } });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit');
  const line = String((await once(child.stdout, 'data'))[0]);
  const others = (line.match(/\d+/g) ?? []).map((pid) => identityOf(Number(pid))!);
  onTestFinished(() => {
    for (const other of others) signalProcess(other, 'SIGKILL');
  });
  return { child, pid: child.pid!, ended, others };
}
