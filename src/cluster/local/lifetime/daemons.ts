/** Finds what the command of `dev` has left running, and waits for as long as that needs the cluster. */

import { setTimeout as sleep } from 'node:timers/promises';
import { ProcessFamily } from '../../../base/process/process-family.js';
import { systemTable } from '../../../base/process/table/system-table.js';
import { DAEMON_CONNECT_MS, type Daemons } from '../../api/clusters.js';
import { type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import { knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';

/** A connection may be short, so the search for one is more frequent than the check that one is still there. */
const SEARCH_MS = 100;
const CHECK_MS = 2000;

/** `mark`: see `ProcessFamily`. `pids`: members that may have lost it. */
export function familyOf(mark: string, pids: readonly number[]): ProcessFamily {
  const family = new ProcessFamily(mark);
  for (const pid of pids) family.add(pid);
  return family;
}

export async function findDaemons(
  home: Home,
  { members, name }: ClusterRecord,
  family: ProcessFamily,
): Promise<Omit<Daemons, 'marked'>> {
  const running = await family.find();
  const ports = [...members.map(({ clientPort }) => clientPort), knownEndpoint(home, name)?.port ?? 0];
  const connections = await systemTable()
    .connectionsOf(running)
    .catch(() => null);
  // Without an answer, any of them may need the cluster.
  const isClient = (pid: number): boolean =>
    connections?.some((one) => one.pid === pid && ports.includes(one.port)) ?? true;
  return { running, clients: running.filter(isClient) };
}

/** Resolves once the daemons have ended or have had no connection for a while, or the user has taken over with `up` or `down`. */
export async function awaitDaemons(home: Home, name: string, family: ProcessFamily): Promise<void> {
  for (let neededMs = performance.now(); performance.now() - neededMs < DAEMON_CONNECT_MS;) {
    const record = readClusterRecord(home, name);
    if (!record?.dev?.stopsAfterLast) return;
    const daemons = await findDaemons(home, record, family).catch(() => null);
    if (daemons?.running.length === 0) return;
    const isNeeded = daemons === null || daemons.clients.length > 0;
    await sleep(isNeeded ? CHECK_MS : SEARCH_MS);
    if (isNeeded) neededMs = performance.now();
  }
}
