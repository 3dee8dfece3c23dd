/** Finds the clusters whose writes wait for a slow disk, and that could sync in the background instead. */

import { randomUUID } from 'node:crypto';
import { open, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { attempt, systemErrorCode } from '../../../base/errors/user-error.js';
import { lackingSettings } from '../../../contracts/settings/cluster-settings.js';
import type { SlowSyncs } from '../../api/clusters.js';
import { type ClusterRecord, nodeDataFolder, readableRecords } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';

/** From about here, the sync takes most of the time of a write. */
const SLOW_SYNC_MS = 5;
const SYNCS = 9;
const NOTED_FILE = 'noted-slow-syncs';
const PAGE = new Uint8Array(4096);

/** See `Clusters.findSlowSyncs`. */
export async function findSlowSyncs(
  home: Home,
  name?: string,
  slowMs = SLOW_SYNC_MS,
): Promise<readonly SlowSyncs[]> {
  // A folder that cannot be read has a finding of its own.
  const records = (attempt(() => readableRecords(home)) ?? []).filter(
    (record) => name === undefined || record.name === name,
  );
  const found: SlowSyncs[] = [];
  for (const record of records.filter(couldSyncInBackground)) {
    const folder = dirname(nodeDataFolder(home, record, record.members[0]?.id ?? ''));
    const syncMs = await timeSyncs(folder, slowMs).catch((error: unknown) => {
      // A disk that is full or cannot be written has a finding of its own.
      if (systemErrorCode(error)) return null;
      throw error;
    });
    if (syncMs !== null) found.push({ cluster: record.name, syncMs });
  }
  return found;
}

/** See `Clusters.findNewSlowSyncs`. */
export async function findNewSlowSyncs(
  home: Home,
  name: string,
  slowMs = SLOW_SYNC_MS,
): Promise<readonly SlowSyncs[]> {
  const noted = join(home.clusterFolder(name), NOTED_FILE);
  if (home.machine.isThere(noted)) return [];
  const found = await findSlowSyncs(home, name, slowMs);
  if (found.length > 0) attempt(() => home.machine.save(noted, '', { sync: 'nothing' }));
  return found;
}

function couldSyncInBackground({ engine, sharding, skipsSync, sync = true }: ClusterRecord): boolean {
  return sync && !skipsSync && lackingSettings({ sync: false }, engine, sharding !== undefined).length === 0;
}

/** The median time of a sync, or null as soon as one is fast. So a fast disk costs one sync, and a busy moment does not count as slow. */
async function timeSyncs(folder: string, slowMs: number): Promise<number | null> {
  const path = join(folder, `sync-${randomUUID()}`);
  const file = await open(path, 'wx', 0o600);
  try {
    // Without its name, the file does not outlast a process that is killed.
    await unlink(path);
    const timesMs: number[] = [];
    while (timesMs.length < SYNCS) {
      await file.write(PAGE, 0, PAGE.length, 0);
      const startedMs = performance.now();
      await file.datasync();
      const tookMs = performance.now() - startedMs;
      if (tookMs < slowMs) return null;
      timesMs.push(tookMs);
    }
    return Math.round(timesMs.sort((one, other) => one - other)[Math.floor(SYNCS / 2)] ?? 0);
  } finally {
    await file.close();
  }
}
