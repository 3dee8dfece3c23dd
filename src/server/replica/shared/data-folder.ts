/** Data folder code shared by the replicas of all engines. */

import { magicOf } from '../../../contracts/versions/formats.js';
import type { Persist } from '../../../protocols/consensus/effects.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import { type Configuration, GROUP_ID, type NodeId } from '../../../protocols/consensus/types.js';
import type { GroupLog, GroupStorage } from '../../wal/group-log.js';
import type { LogPosition } from '../../wal/log/log-checks.js';
import { WriteAheadLog, type WriteAheadLogOptions } from '../../wal/log/write-ahead-log.js';
import type { SnapshotFiles } from '../../wal/snapshots/snapshot-files.js';
import type { Host } from '../contract/host.js';
import type { CommonSettings } from '../contract/node-replica.js';

/** The data belongs to another engine, and this one cannot interpret it. */
export class WrongEngineError extends Error {
  constructor(folder: string, engine: 'raft' | 'paxos') {
    const other = engine === 'raft' ? 'paxos' : 'raft';
    super(
      `The data in ${folder} was written by the ${other} engine, but this node runs ${engine}. ` +
        `Start the cluster with --engine ${other}, or use another cluster name.`,
    );
    this.name = 'WrongEngineError';
  }
}

/** Options for opening the log. `snapshot` is the newest durable one. */
export function logOptions(
  { segmentBytes }: { readonly segmentBytes?: number },
  host: Host,
  snapshot: LogPosition | null,
): WriteAheadLogOptions {
  const { fileSystem, log } = host;
  return {
    groupId: GROUP_ID,
    snapshot,
    fileSystem,
    clock: host,
    onFailure: (error) => host.failed(error),
    log,
    ...(segmentBytes === undefined ? {} : { segmentBytes }),
  };
}

/** Runs work on the files of a replica that is not open. A failure of the disk rejects, instead of leaving `work` waiting. */
export function runOffline(host: Host, work: (host: Host) => Promise<void>): Promise<void> {
  return new Promise((resolve, failed) => void work({ ...host, failed }).then(resolve, failed));
}

export function appendDurably(wal: GroupLog, change: Omit<Persist, 'sequence'>): Promise<void> {
  return new Promise((resolve) => wal.append({ sequence: 0, ...change }, resolve));
}

/** After a turn of other work, one slice is due per this many milliseconds of it. */
const SLICE_INTERVAL_MS = 2;
/** This many slices in one turn do not noticeably delay other work. */
const SLICES_PER_TURN_MAX = 16;

/**
 * Yields the slices of a snapshot and leaves time for other work between them, so a large machine does not
 * stall the cluster. Turns are long under load: with one slice per turn, a million keys would take a minute,
 * and the frozen state stays in memory until the end. `count` receives the bytes of each slice.
 */
export async function* inSlices(
  slices: Iterable<Uint8Array>,
  host: Pick<Host, 'defer' | 'nowMs'>,
  count: (bytes: number) => void,
): AsyncIterable<Uint8Array> {
  let due = 1;
  for (const slice of slices) {
    count(slice.length);
    yield slice;
    due -= 1;
    if (due > 0) continue;
    const sinceMs = host.nowMs();
    await new Promise<void>((resolve) => host.defer(resolve));
    const turnMs = host.nowMs() - sinceMs;
    due = Math.min(1 + Math.floor(turnMs / SLICE_INTERVAL_MS), SLICES_PER_TURN_MAX);
  }
}

/** The members once `id` has removed all others for good. */
export function soleMembers(
  id: NodeId,
  before: Configuration,
  addresses: Configuration['addresses'],
): Configuration {
  return {
    voters: [id],
    votersOutgoing: [],
    learners: [],
    removed: [...before.removed, ...membersOf(before).filter((member) => member !== id)],
    addresses: addresses.filter((address) => address.id === id),
  };
}

/** Passes the newest snapshot to `loader`, and returns what that makes of it. Throws WrongEngineError. */
export async function loadSnapshot<Loaded>(
  snapshots: SnapshotFiles,
  folder: string,
  engine: 'raft' | 'paxos',
  loader: { add(piece: Uint8Array): void; finish(): Loaded },
): Promise<Loaded> {
  const magic = magicOf('registers');
  let writtenBy: typeof engine | undefined;
  await snapshots.read((piece) => {
    writtenBy ??= String.fromCharCode(...piece.subarray(0, magic.length)) === magic ? 'paxos' : 'raft';
    if (writtenBy !== engine) throw new WrongEngineError(folder, engine);
    loader.add(piece);
  });
  return loader.finish();
}

/** The only group of a node has the data folder to itself. */
export function ownStorage(
  settings: CommonSettings,
  host: Host,
  mustSync?: WriteAheadLogOptions['mustSync'],
): GroupStorage {
  const folder = settings.dataFolder;
  return {
    folder,
    snapshotsFolder: `${folder}/snapshots`,
    openLog: (snapshot) =>
      WriteAheadLog.open(`${folder}/log`, { ...logOptions(settings, host, snapshot), mustSync }),
  };
}
