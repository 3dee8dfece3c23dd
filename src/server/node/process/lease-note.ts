/**
 * A node that starts with read leases waits out the promise that its previous process may have given (see
 * `protocols/raft/reads/lease.ts`). One that starts without them, or with shorter ones, would not. So a note in the data folder
 * says how long the promises of the last process lasted. It needs no sync, because a power failure ends the leader's lease, too.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const FILE = 'lease-ms';

/** Call it before the replica starts. `leaseMs` is 0 for a node without leases. */
export async function outlastEarlierPromise(dataFolder: string, leaseMs: number): Promise<void> {
  const note = join(dataFolder, FILE);
  const earlierMs = existsSync(note) ? Number(readFileSync(note, 'utf8')) || 0 : 0;
  if (earlierMs === leaseMs) return;
  const endsMs = performance.now() + (earlierMs > leaseMs ? earlierMs : 0);
  // A timer may fire a little early.
  while (performance.now() < endsMs) await sleep(endsMs - performance.now());
  if (leaseMs === 0) rmSync(note);
  else writeFileSync(note, `${leaseMs}\n`, { mode: 0o600 });
}
