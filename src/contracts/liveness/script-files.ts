/**
 * How a node that is busy with a long script stays in touch. It can read no socket and handle no signal, so it uses two files in its
 * folder: one announces the script, and in the other anyone who may write there asks it to end that script.
 */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from '../../base/errors/user-error.js';
import { SIGN_GAP_MS_MAX } from '../../base/progress/timeouts.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { replaceFile } from '../../base/system/replace-file.js';
import { LONG_SCRIPT_MS, type LongScript } from '../report/long-script.js';
import { progressedAtMs } from './cluster-witness.js';

const SCRIPT_FILE = 'long-script.json';
const END_FILE = 'end-script';
/** How often each side looks at the file of the other. */
export const SCRIPT_CHECK_MS = 50;

/** `kill`: a user has sent SCRIPT KILL. `stop`: the node is to stop. */
export type EndReason = 'kill' | 'stop';

export interface Announcement extends Pick<LongScript, 'sha' | 'title'> {
  /** In milliseconds since the epoch. It also tells this run from later ones, which a late request must not end. */
  readonly beganAtMs: number;
  /** What the node would answer if it were asked for its status, in RESP3. That cannot change while the script runs. */
  readonly status?: BinaryString;
}

/** If the disk is full, the script stays unknown and runs to its limit. */
export function announceScript(nodeFolder: string, announcement: Announcement): void {
  attempt(() => replaceFile(join(nodeFolder, SCRIPT_FILE), JSON.stringify(announcement), { mode: 0o600 }));
}

export function removeScriptFiles(nodeFolder: string): void {
  for (const name of [SCRIPT_FILE, END_FILE]) attempt(() => rmSync(join(nodeFolder, name), { force: true }));
}

/** Null unless a script is long at present. A node that was killed leaves its file behind, but makes no more progress. */
export function announcementIn(nodeFolder: string): Announcement | null {
  if (Math.abs(Date.now() - progressedAtMs(nodeFolder)) > SIGN_GAP_MS_MAX) return null;
  const read: Partial<Announcement> | undefined = attempt(() =>
    JSON.parse(readFileSync(join(nodeFolder, SCRIPT_FILE), 'utf8')),
  );
  return typeof read?.sha === 'string' && typeof read.beganAtMs === 'number' ? (read as Announcement) : null;
}

export function longScriptsIn(clusterFolder: string): readonly LongScript[] {
  return foldersIn(clusterFolder).flatMap((folder) => {
    const announcement = announcementIn(folder);
    if (announcement === null) return [];
    const { beganAtMs, sha, title } = announcement;
    const runningMs = Math.max(LONG_SCRIPT_MS, Date.now() - beganAtMs);
    return { node: basename(folder), sha, ...(title !== undefined && { title }), runningMs };
  });
}

/** Returns whether the node has a long script, and was asked to end it. */
export function endLongScript(nodeFolder: string, reason: EndReason): boolean {
  const announcement = announcementIn(nodeFolder);
  if (announcement === null) return false;
  const ask = (): true => {
    // The node may belong to another user than this process, as under sudo.
    replaceFile(join(nodeFolder, END_FILE), `${announcement.beganAtMs} ${reason}`, { mode: 0o644 });
    return true;
  };
  return attempt(ask) ?? false;
}

export function endReasonIn(nodeFolder: string, { beganAtMs }: Announcement): EndReason | null {
  const text = attempt(() => readFileSync(join(nodeFolder, END_FILE), 'utf8'));
  return (['kill', 'stop'] as const).find((reason) => text === `${beganAtMs} ${reason}`) ?? null;
}

/** Ends the long scripts of all nodes, and resolves with whether there were any. It waits for one that has only just begun. */
export async function killScripts(clusterFolder: string): Promise<boolean> {
  for (let waitedMs = 0; ; waitedMs += SCRIPT_CHECK_MS) {
    if (foldersIn(clusterFolder).filter((folder) => endLongScript(folder, 'kill')).length > 0) return true;
    if (waitedMs > LONG_SCRIPT_MS + SCRIPT_CHECK_MS) return false;
    await sleep(SCRIPT_CHECK_MS);
  }
}

function foldersIn(clusterFolder: string): readonly string[] {
  const entries = attempt(() => readdirSync(clusterFolder, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(clusterFolder, name));
}
