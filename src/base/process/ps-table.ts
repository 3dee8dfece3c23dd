/**
 * What `ps` says of processes, on systems without /proc. Starting `ps` takes milliseconds, and waits ask about every node many times a
 * second. So one call answers for all processes of interest, and is repeated in the background while questions keep coming. Only a
 * question that no recent call answers blocks the event loop.
 */
import { execFile, spawnSync } from 'node:child_process';

/** An older answer is renewed in the background. */
const FRESH_MS = 100;
/** An older answer is not used. */
const USABLE_MS = 500;

const COLUMNS = 'pid=,state=,lstart=';
const ROW = /^ *(\d+) +(\S+) +(\w+ \w+ +\d+ [\d:]+ \d+) *(.*)$/gm;

interface PsRow {
  readonly pid: number;
  /** The first letter is the state, and the others are flags. */
  readonly letters: string;
  /** In UTC. */
  readonly startTime: string;
  /** Empty unless all processes were listed. */
  readonly line: string;
}

interface Listing {
  readonly rows: ReadonlyMap<number, PsRow>;
  readonly atMs: number;
}

const NO_LISTING: Listing = { rows: new Map(), atMs: Number.NEGATIVE_INFINITY };

class PsTable {
  /** With this process among them, `ps` always finds one, so an empty answer is a failure. */
  private readonly watched = new Set([process.pid]);
  private latest = NO_LISTING;
  private complete = NO_LISTING;
  private renewal: Promise<void> | null = null;

  /** Null if `ps` does not show the process. */
  rowOf(pid: number): PsRow | null {
    this.watched.add(pid);
    if (ageMsOf(this.latest) < USABLE_MS && this.latest.rows.has(pid)) void this.renew([]);
    else this.latest = listNow(this.selection());
    return this.latest.rows.get(pid) ?? null;
  }

  /** All processes, with their command lines. */
  all(): readonly PsRow[] {
    if (ageMsOf(this.complete) >= FRESH_MS) {
      this.complete = listNow(['-axww', '-o', `${COLUMNS},command=`]);
      this.latest = this.complete;
    }
    if (this.complete.rows.size === 0) throw new Error('ps did not list the processes');
    return [...this.complete.rows.values()];
  }

  /** Resolves once `rowOf` has fresh answers, for `pids` too. */
  async renew(pids: readonly number[]): Promise<void> {
    for (const pid of pids) this.watched.add(pid);
    const before = this.latest;
    if (ageMsOf(before) < FRESH_MS && pids.every((pid) => before.rows.has(pid))) return;
    this.renewal ??= listLater(this.selection()).then((listing) => {
      this.renewal = null;
      // A blocking call that was made meanwhile has the newer answer.
      if (this.latest === before) this.latest = listing;
    });
    await this.renewal;
  }

  /** Stops asking about a process that no longer exists. */
  forget(pid: number): void {
    this.watched.delete(pid);
  }

  private selection(): readonly string[] {
    return ['-o', COLUMNS, '-p', [...this.watched].join()];
  }
}

export const psTable = new PsTable();

function ageMsOf({ atMs }: Listing): number {
  return performance.now() - atMs;
}

function listNow(selection: readonly string[]): Listing {
  return parseListing(spawnSync('ps', selection, psOptions()).stdout ?? '');
}

async function listLater(selection: readonly string[]): Promise<Listing> {
  const text = new Promise<string>((resolve) => {
    execFile('ps', selection, psOptions(), (_error, output) => resolve(output));
  });
  return parseListing(await text.catch(() => ''));
}

/** Times must not depend on the user's language or zone. The character set stays, or `ps` would escape the letters of a path. */
export function psOptions(): { encoding: 'utf8'; maxBuffer: number; env: NodeJS.ProcessEnv } {
  const { LC_ALL, ...others } = process.env;
  const env = { ...others, LC_CTYPE: LC_ALL || others.LC_CTYPE, LC_TIME: 'C', TZ: 'UTC0' };
  return { encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY, env };
}

function parseListing(text: string): Listing {
  const rows = new Map<number, PsRow>();
  for (const [, pid, letters = '', startTime = '', line = ''] of text.matchAll(ROW))
    rows.set(Number(pid), { pid: Number(pid), letters, startTime, line });
  return { rows, atMs: performance.now() };
}
