/** Lists all processes with their parents and environments: from /proc on Linux, and by `ps` elsewhere. */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { promisify } from 'node:util';
import { environmentOf } from '../system/process-texts.js';
import { factsOf } from './proc-files.js';
import { psOptions } from './ps-table.js';

/** The bits of SIGHUP and SIGINT, and that of SIGTERM. */
const HANGUP_AND_INTERRUPT = 0b11;
const TERMINATE = 1 << 14;

const PS_ROW = /^ *(\d+) +(\d+) +(\d+) +[^Z ]\S* +(\w+ \w+ +\d+ [\d:]+ \d+) *(.*)$/gm;

export interface Running {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** Later processes have no smaller number. It tells a process from another that gets its pid. */
  readonly start: number;
  /** It ignores hangups and Ctrl-C, but not SIGTERM, as after `nohup COMMAND &`. Only Linux shows this. */
  readonly isShielded?: boolean;
  /** From `ps`, it begins with the command line. For the programs of macOS itself, that is all. */
  readonly environment: string;
}

export function listFromProc(): readonly Running[] {
  return readdirSync('/proc').flatMap((name) => {
    const pid = Number(name);
    const facts = Number.isInteger(pid) ? factsOf(pid) : null;
    return facts?.endingSignal === null
      ? {
          pid,
          parent: facts.parent,
          group: facts.group,
          start: facts.startTicks,
          isShielded: (facts.ignoredSignals & (HANGUP_AND_INTERRUPT | TERMINATE)) === HANGUP_AND_INTERRUPT,
          environment: visibleEnvironmentOf(pid),
        }
      : [];
  });
}

function visibleEnvironmentOf(pid: number): string {
  try {
    return environmentOf(pid);
  } catch {
    return '';
  }
}

/** On macOS, -E appends the environment to the command line. */
export async function listFromPs(): Promise<readonly Running[]> {
  const list = (): Promise<{ readonly stdout: string }> =>
    promisify(execFile)('/bin/ps', ['-axEww', '-o', 'pid=,ppid=,pgid=,stat=,lstart=,command='], {
      ...psOptions(),
      encoding: 'latin1',
    });
  // Ctrl-C goes to the whole process group, so it also ends a listing that is under way.
  const { stdout: table } = await list().catch((error: { readonly signal?: string }) =>
    error.signal ? list() : Promise.reject(error),
  );
  return [...table.matchAll(PS_ROW)].map(([, pid, parent, group, started, environment = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    start: Date.parse(`${started} UTC`),
    environment,
  }));
}
