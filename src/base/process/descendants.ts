/** Shows how the processes below this one were started. On Linux, it is cheap enough to ask many times a second. */
import { readdirSync, readFileSync } from 'node:fs';
import { factsOf } from './proc-files.js';
import { listFromPs } from './process-list.js';

export interface StartedProcess {
  readonly words: readonly string[];
  /** Each has the form `NAME=value`. */
  readonly variables: readonly string[];
}

export class Descendants {
  private parents = new Map<number, number | undefined>();

  async list(): Promise<readonly StartedProcess[]> {
    if (process.platform === 'linux') {
      const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
      this.parents = new Map(pids.map((pid) => [pid, this.parents.get(pid) ?? factsOf(pid)?.parent]));
      return [...this.members()].flatMap((pid) => readFromProc(pid) ?? []);
    }
    const rows = await listFromPs();
    this.parents = new Map(rows.map(({ parent, pid }) => [pid, parent]));
    const members = this.members();
    return rows.filter(({ pid }) => members.has(pid)).map(({ environment }) => parsePsText(environment));
  }

  private members(): ReadonlySet<number> {
    const members = new Set([process.pid]);
    // The iteration also visits what is added during it.
    for (const member of members) {
      for (const [pid, parent] of this.parents) if (parent === member) members.add(pid);
    }
    members.delete(process.pid);
    return members;
  }
}

/** `ps` joins the arguments and the variables with spaces, and quotes nothing. */
export function parsePsText(latin1: string): StartedProcess {
  const [line = '', ...variables] = Buffer.from(latin1, 'latin1')
    .toString()
    .split(/ (?=\w+=)/);
  return { words: line.split(' '), variables };
}

function readFromProc(pid: number): StartedProcess | null {
  const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');
  try {
    const [line, environment] = [read('cmdline'), read('environ')];
    // The process may have become another program in between.
    return read('cmdline') === line ? { words: line.split('\0'), variables: environment.split('\0') } : null;
  } catch {
    // It has just ended, or belongs to another user.
    return null;
  }
}
