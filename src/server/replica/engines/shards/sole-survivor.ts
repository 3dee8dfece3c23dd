/**
 * Turns a node with shards into a cluster of its own, as `raft/sole-voter.ts` does with one group. It has only some of the shards, so
 * it first takes the most up-to-date copy of each group from the data folders of the other intact nodes. If a majority of a shard
 * is among them, that copy has all its committed entries (Raft, section 5.4.1).
 *
 * The other folders stay as they are, and a copy here gives way only to a newer one. So after a crash, all this simply runs again.
 */
import { groupOf, shardIds } from '../../../../contracts/shards/slots.js';
import {
  EntryKind,
  GROUP_ID,
  type GroupId,
  type HardState,
  LogEntry,
} from '../../../../protocols/consensus/types.js';
import { encodeCommand } from '../../../store/codec/command-codec.js';
import { singleCommand } from '../../../store/command.js';
import { EMPTY_LOG } from '../../../wal/log/log-checks.js';
import { forgetLoss } from '../../../wal/loss.js';
import {
  compareEnds,
  contentOfSnapshotIn,
  type GroupCopy,
  readGroupCopies,
} from '../../../wal/shared/group-copies.js';
import { groupFolder } from '../../../wal/shared/group-folders.js';
import { SharedLog } from '../../../wal/shared/shared-log.js';
import { SnapshotFiles } from '../../../wal/snapshots/snapshot-files.js';
import type { Host } from '../../contract/host.js';
import { appendDurably, logOptions } from '../../shared/data-folder.js';
import { soleVoterChange } from '../raft/sole-voter.js';
import { versionOf } from './moving/placements.js';
import { clusterGroupSettings, type ShardedSettings, shardSettings } from './sharded-settings.js';

const APPEND_BYTES_MAX = 1024 * 1024;

/** Call it before the node is opened. Throws the errors of the `wal` module. */
export async function becomeSoleSurvivor(
  settings: ShardedSettings,
  host: Host,
  compare: typeof compareEnds = compareEnds,
): Promise<void> {
  for (const folder of settings.intactFolders ?? []) await takeNewerCopies(settings, host, folder, compare);
  const copies = await readGroupCopies(host.fileSystem, settings.dataFolder);
  const first = clusterGroupSettings(settings).bootstrap;
  // A shard ignores placements older than its own, and a node can leave only when every shard has the newest one.
  const version =
    1 +
    Math.max(
      versionOf(first),
      ...[...copies.values()].map(({ configuration }) => versionOf(configuration ?? first)),
    );
  const own = Object.entries(copies.get(GROUP_ID)?.configuration?.placement?.weights ?? {});
  const weights = Object.fromEntries(own.filter(([node]) => node === settings.id));
  const log = await openLog(settings, host);
  await continueAlone(log, host, GROUP_ID, copies.get(GROUP_ID), (copy) => {
    const last = copy.configuration ?? first;
    // The newest copy of the group may be older than this node's membership.
    const zone = first.addresses.find(({ id }) => id === settings.id)?.zone;
    const placement = {
      ...last.placement,
      version,
      weights,
      ...(zone && { zones: { [settings.id]: zone } }),
    };
    const { entries, hardState } = soleVoterChange(settings, { ...last, placement }, copy);
    // The marks of relayed messages may name entries that the shards have lost.
    const flush = encodeCommand(singleCommand(['FLUSHALL']), 0);
    const entry = new LogEntry(copy.end.index + 2, hardState.currentTerm, EntryKind.Command, flush);
    return { hardState, entries: [...entries, entry] };
  });
  for (const shard of shardIds(settings.sharding.shards)) {
    const ofShard = shardSettings(settings, shard, []);
    const configuration = { ...ofShard.bootstrap, placement: { version } };
    await continueAlone(log, host, groupOf(shard), copies.get(groupOf(shard)), (copy) =>
      soleVoterChange(ofShard, configuration, copy),
    );
  }
  await log.close();
  host.log.warn({ version }, 'continues as the only voter of a new cluster');
}

async function takeNewerCopies(
  settings: ShardedSettings,
  host: Host,
  folder: string,
  compare: typeof compareEnds,
): Promise<void> {
  const { fileSystem } = host;
  const own = await readGroupCopies(fileSystem, settings.dataFolder);
  const newer = [...(await readGroupCopies(fileSystem, folder))].filter(
    ([group, { end }]) => compare(end, own.get(group)?.end ?? EMPTY_LOG) > 0,
  );
  if (newer.length === 0) return;
  const log = await openLog(settings, host);
  for (const [group, { end, entries, hardState, snapshot }] of newer) {
    if (log.groups.includes(group)) await log.drop(group);
    await log.create([group], null);
    const storage = log.storageOf(group);
    if (snapshot !== null) {
      const files = await SnapshotFiles.open(storage.snapshotsFolder, { fileSystem });
      await files.write(snapshot, contentOfSnapshotIn(fileSystem, groupFolder(folder, group)));
      await files.close();
    }
    const { wal } = await storage.openLog(snapshot);
    const state = { currentTerm: Math.max(hardState.currentTerm, end.term), votedFor: null };
    for (const batch of inBatches(entries)) await appendDurably(wal, { hardState: state, entries: batch });
    host.log.info({ group, folder, end }, 'took a newer copy of a group from another node');
  }
  await log.close();
}

type KnownCopy = Pick<GroupCopy, 'configuration' | 'end' | 'hardState' | 'snapshot'>;

const NO_COPY: KnownCopy = {
  configuration: null,
  end: EMPTY_LOG,
  hardState: { currentTerm: 0, votedFor: null },
  snapshot: null,
};

/** Whatever the group may have lost, no one is left to restore it. */
async function continueAlone(
  log: SharedLog,
  host: Host,
  group: GroupId,
  copy: KnownCopy = NO_COPY,
  changeOf: (copy: KnownCopy) => { readonly hardState: HardState; readonly entries: readonly LogEntry[] },
): Promise<void> {
  if (!log.groups.includes(group)) await log.create([group], null);
  const storage = log.storageOf(group);
  const { recovered, wal } = await storage.openLog(copy.snapshot);
  await appendDurably(wal, changeOf(copy));
  if (recovered.loss !== null) await forgetLoss(host.fileSystem, storage.folder);
}

function openLog(settings: ShardedSettings, host: Host): Promise<SharedLog> {
  return SharedLog.open({
    dataFolder: settings.dataFolder,
    fileSystem: host.fileSystem,
    firstGroups: [GROUP_ID],
    logOptions: (checkpoint) => logOptions(settings, host, checkpoint),
    afterTurn: (action) => void Promise.resolve().then(action),
  });
}

/** At least one batch, which may be empty. */
function* inBatches(entries: Iterable<LogEntry>): Generator<readonly LogEntry[]> {
  let batch: LogEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (bytes >= APPEND_BYTES_MAX) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(entry);
    bytes += entry.data.length;
  }
  yield batch;
}
