/** Opens this node's replica, with settings derived from the configuration of the node. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { totalmem } from 'node:os';
import { basename, join } from 'node:path';
import { type NodeConfiguration, SURVIVOR_FILE } from '../../contracts/configuration/configuration.js';
import { longestDelayMs } from '../../contracts/zones/zone-delay.js';
import { newConfiguration } from '../../protocols/consensus/configuration.js';
import type { Configuration } from '../../protocols/consensus/types.js';
import type { Host } from '../replica/contract/host.js';
import type { CommonSettings, NodeReplica } from '../replica/contract/node-replica.js';
import type { PaxosReplicaSettings } from '../replica/engines/paxos/paxos-parts.js';
import { PaxosReplica } from '../replica/engines/paxos/paxos-replica.js';
import type { RaftReplicaSettings } from '../replica/engines/raft/raft-parts.js';
import { RaftReplica } from '../replica/engines/raft/raft-replica.js';
import { ShardedReplica } from '../replica/engines/shards/sharded-replica.js';
import type { FileSystem } from '../wal/files/file-system.js';
import { nodeFileSystem } from '../wal/files/node-file-system.js';
import { nodeMachineDisk } from '../wal/files/node-machine-disk.js';
import { refuseNewerData } from '../wal/newer-data.js';
import { deletePast, keepingPast } from '../wal/past-files.js';
import { outlastEarlierPromise } from './process/lease-note.js';

/** Fine enough to separate candidates, coarse enough to cost nothing. */
const TICKS_PER_HEARTBEAT = 5;
/**
 * A read lease lasts this share of the election timeout. So it spans the time between two heartbeats, which is at most half of that,
 * and has ended before a follower can time out, which may be one tick early.
 */
const LEASE_SHARE = 0.75;
/** With the adaptive heartbeat. An idle cluster notices a leader that hangs up to this much later. */
const IDLE_HEARTBEAT_MS = 1000;
/** A message is lost only with its connection, or if the peer cannot keep up. */
const RESEND_MS = 100;
const BACKOFF_MS_MAX = 150;
const COLLECT_AFTER_MS = 1000;
const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;
/** What a process takes without data. */
const PROCESS_BYTES = 128 * MEBIBYTE;
const DATA_BYTES_MIN = 16 * MEBIBYTE;
/** A database can address 16 GiB, including space that waits to be used again. */
const DATA_BYTES_MAX = 12 * 1024 * MEBIBYTE;

/** Throws the errors of the `wal` module, and `WrongEngineError`. */
export async function openReplica(configuration: NodeConfiguration, host: Host): Promise<NodeReplica> {
  const { dataFolder } = configuration;
  refuseNewerData(dataFolder);
  const note = join(dataFolder, SURVIVOR_FILE);
  const isSoleSurvivor = existsSync(note);
  const replica = await openEngine(configuration, isSoleSurvivor, host);
  if (isSoleSurvivor) {
    rmSync(note);
    await nodeFileSystem.syncFolder(dataFolder);
  }
  return replica;
}

async function openEngine(
  configuration: NodeConfiguration,
  isSoleSurvivor: boolean,
  host: Host,
): Promise<NodeReplica> {
  const { engine, firstPlacementAlgorithm = 1, revisionOffset, sharding, zoneDelay, zones } = configuration;
  const survivor = { isSoleSurvivor, intactFolders: isSoleSurvivor ? intactFolders(configuration) : [] };
  if (engine === 'paxos') return PaxosReplica.open({ ...paxosSettings(configuration), ...survivor }, host);
  if (engine === 'raft') {
    const settings = { ...raftSettings(configuration), ...survivor };
    const replica =
      sharding === undefined
        ? await RaftReplica.open(settings, {
            ...host,
            fileSystem: await fileSystemWithPast(configuration, host),
          })
        : await ShardedReplica.open(
            { ...settings, firstPlacementAlgorithm, revisionOffset, sharding, zoneDelay, zones },
            host,
          );
    await outlastEarlierPromise(configuration.dataFolder, settings.leaseMs ?? 0);
    return replica;
  }
  // Its client for gRPC is large, and no other engine needs it.
  const { EtcdReplica } = await import('../etcd/etcd-replica.js');
  const { etcdSettings } = await import('./etcd/etcd-settings.js');
  const replica = new EtcdReplica(await etcdSettings(configuration), host);
  // etcd was started to continue alone (see `force-new-cluster`). Once it answers, it has saved that.
  if (isSoleSurvivor) await replica.untilEtcdAnswers();
  return replica;
}

async function fileSystemWithPast(configuration: NodeConfiguration, host: Host): Promise<FileSystem> {
  const { dataFolder, ephemeral, keepsPast = true, members, nodeId } = configuration;
  if (ephemeral || !keepsPast) {
    await deletePast(nodeMachineDisk, dataFolder);
    return host.fileSystem;
  }
  const others = members.filter(({ id }) => id !== nodeId);
  return keepingPast(host.fileSystem, {
    machine: nodeMachineDisk,
    dataFolder,
    neighbours: others.map(({ id }) => join(dataFolder, '..', '..', id, basename(dataFolder))),
    log: host.log,
  });
}

/** The note of a survivor lists the data folders of the other intact nodes, relative to its own. */
function intactFolders({ dataFolder }: NodeConfiguration): readonly string[] {
  const lines = readFileSync(join(dataFolder, SURVIVOR_FILE), 'utf8').split('\n');
  return lines
    .filter((line) => line !== '')
    .map((line) => join(dataFolder, line))
    .filter(existsSync);
}

export function raftSettings(configuration: NodeConfiguration): RaftReplicaSettings {
  const { heartbeatMs, electionTimeoutMs } = configuration;
  const tickMs = Math.max(1, Math.round(heartbeatMs / TICKS_PER_HEARTBEAT));
  const electionTimeoutTicksMin = Math.ceil(electionTimeoutMs / tickMs);
  return {
    ...commonSettings(configuration),
    bootstrap: configurationAtStart(configuration),
    syncsInBackground: configuration.sync === false,
    isProxy: configuration.proxy === configuration.nodeId,
    leaseMs: configuration.leaseReads ? LEASE_SHARE * electionTimeoutMs : undefined,
    leasesToProxy: configuration.sharding === undefined,
    idleHeartbeatMs: configuration.adaptiveHeartbeat ? IDLE_HEARTBEAT_MS : undefined,
    tickMs,
    raft: {
      electionTimeoutTicksMin,
      electionTimeoutTicksMax: 2 * electionTimeoutTicksMin,
      heartbeatTicks: Math.max(1, Math.round(heartbeatMs / tickMs)),
      messageBytesMax: MEBIBYTE,
      inflightMessagesMax: 2,
      inflightBytesMax: 8 * MEBIBYTE,
      uncommittedBytesMax: 64 * MEBIBYTE,
      snapshotChunkBytesMax: 256 * KIBIBYTE,
      // Buffers that are kept longer reach the old generation, and each 8 MiB of those cost a full garbage collection.
      logMemoryBytesMax: MEBIBYTE,
    },
  };
}

/** A node that joined later is not among the voters until its data says so. */
function configurationAtStart({ founders, members }: NodeConfiguration): Configuration {
  return newConfiguration(founders, members);
}

function commonSettings(configuration: NodeConfiguration): Omit<CommonSettings, 'tickMs'> {
  const { dataFolder, limits, members, nodeId } = configuration;
  const rank = members.findIndex((member) => member.id === nodeId);
  return {
    id: nodeId,
    dataFolder,
    requestTimeoutMs: limits.requestTimeoutMs,
    // All nodes write the same log, often to the same disk. If they all took snapshots at once, all of them would
    // slow down, so each node waits a little longer than the one before it.
    snapshotLogBytes: Math.round(limits.snapshotLogBytes * (1 + rank / (2 * members.length))),
    dataBytesMax: configuration.dataBytesMax ?? memoryShare(members.length),
  };
}

/**
 * The default limit on the data of a node. All nodes share one machine or container, and each may fill half of its share, because it has
 * two copies of the data while it installs a snapshot.
 */
export function memoryShare(nodeCount: number): number {
  const totalBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  const bytes = Math.floor((totalBytes / nodeCount - PROCESS_BYTES) / 2 / MEBIBYTE) * MEBIBYTE;
  return Math.min(Math.max(bytes, DATA_BYTES_MIN), DATA_BYTES_MAX);
}

/** Short, so that a proposer that lost does not wait long. An idle node sleeps over its ticks. */
const PAXOS_TICK_MS = 5;

export function paxosSettings(configuration: NodeConfiguration): PaxosReplicaSettings {
  const { limits } = configuration;
  const distanceMs = longestDelayMs(configuration);
  const ticksOf = (ms: number): number => Math.max(1, Math.ceil(ms / PAXOS_TICK_MS));
  return {
    ...commonSettings(configuration),
    configuration: configurationAtStart(configuration),
    tickMs: PAXOS_TICK_MS,
    messageDelayMs: configuration.messageDelayMs + distanceMs,
    paxos: {
      requestTicks: ticksOf(limits.requestTimeoutMs),
      resendTicks: ticksOf(RESEND_MS + 2 * distanceMs),
      roundsMax: 1000,
      // The winner of a duel needs the time for both its rounds.
      backoffTicksMax: ticksOf(BACKOFF_MS_MAX + 4 * distanceMs),
      waitingPerKeyMax: 10_000,
      requestsMax: 100_000,
      preparesAhead: true,
      takesTurns: true,
      countersReserved: 100_000,
      collectAfterTicks: ticksOf(COLLECT_AFTER_MS),
      collectedAtOnceMax: 1000,
    },
  };
}
