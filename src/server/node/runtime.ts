/** What a node has before it opens anything: its feeds, and its clock, disk and links with their injected faults. */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { EventLoop } from '../../base/host/event-loop.js';
import { processScheduler } from '../../base/system/process-timeouts.js';
import {
  FAULTS_FOLDER,
  type MemberAddress,
  type NodeConfiguration,
} from '../../contracts/configuration/configuration.js';
import { Generations } from '../../contracts/liveness/generations.js';
import { describeEvent } from '../../contracts/trace/describe-event.js';
import { isSample } from '../../contracts/trace/events.js';
import { shownEvent } from '../../contracts/trace/shown-event.js';
import { distanceFrom } from '../../contracts/zones/zone-delay.js';
import { LinkFaults } from '../peers/link-faults.js';
import type { Host } from '../replica/contract/host.js';
import { StepFeed } from '../replica/contract/step-feed.js';
import { EventFeed } from '../replica/services/feeds/event-feed.js';
import { MessageFeed } from '../replica/services/feeds/message-feed.js';
import { countSyncs } from '../wal/files/counted-syncs.js';
import type { FileSystem } from '../wal/files/file-system.js';
import { directFileSystem, nodeFileSystem, unsyncedFileSystem } from '../wal/files/node-file-system.js';
import { ClockFaults } from './faults/clock-faults.js';
import { DiskFaults } from './faults/disk-faults.js';
import { NodeFaults } from './faults/node-faults.js';
import { replicaTime } from './faults/replica-time.js';
import { systemFacts } from './front-end-host.js';
import { withDiskInputs } from './loop/disk-inputs.js';
import { LifeSigns } from './loop/life-signs.js';
import { LoopPauses } from './loop/loop-pauses.js';
import { FatalError } from './process/fatal-error.js';
import type { NodeLog } from './process/node-log.js';
import { markProgress } from './process/process-file.js';
import { Teardown } from './process/teardown.js';

/** Several replicas often leave together, and their last users need a moment to let go. */
const GARBAGE_DELAY_MS = 1000;

/** The members of a replica's host that depend on how the node reaches its cluster. */
export type ClusterHost = Pick<Host, 'flush' | 'record' | 'send'>;

export class Runtime {
  readonly startedMs = performance.now();
  readonly teardown = new Teardown();
  readonly loop = new EventLoop(setImmediate, processScheduler.nowMs);
  readonly clock = new ClockFaults();
  readonly pauses = new LoopPauses(this.clock.nowMs);
  readonly disk = { syncs: 0 };
  readonly self: MemberAddress;
  readonly clusterFolder: string;
  readonly events: EventFeed;
  readonly steps: StepFeed;
  readonly messages: MessageFeed;
  readonly lifeSigns: LifeSigns;
  readonly generations: Generations;
  readonly faults: NodeFaults;
  readonly linkFaults: LinkFaults;
  private readonly diskFaults = new DiskFaults();
  private garbageTimer: NodeJS.Timeout | undefined;

  constructor(
    readonly configuration: NodeConfiguration,
    readonly folder: string,
    readonly log: NodeLog,
    readonly failed: (error: unknown) => void,
  ) {
    const self = configuration.members.find((member) => member.id === configuration.nodeId);
    if (self === undefined) throw new FatalError('BAD_CONFIGURATION', 'the node is not listed in "members"');
    this.self = self;
    this.clusterFolder = join(folder, '..');
    this.events = new EventFeed(self.id, processScheduler);
    // All nodes of this machine share this clock, while `performance.now()` starts with its process.
    this.steps = new StepFeed(self.id, systemFacts.machineMs);
    this.messages = new MessageFeed(self.id, Date.now);
    const nodes = configuration.members.flatMap(({ id }) => (id === configuration.proxy ? [] : id));
    this.events.subscribe((event) => {
      const shown = isSample(event) ? null : shownEvent(event, nodes);
      if (shown !== null) log.info({ event: event.type, shard: event.shard }, describeEvent(shown));
    });
    this.lifeSigns = new LifeSigns(configuration.heartbeatMs, {
      nowMs: this.clock.nowMs,
      mark: () => markProgress(folder),
      afterTurn: configuration.adaptiveHeartbeat ? setImmediate : undefined,
    });
    this.generations = new Generations(this.clusterFolder);
    this.teardown.add(() => this.generations.close());
    this.linkFaults = new LinkFaults(
      Math.random,
      configuration.messageDelayMs,
      distanceFrom(configuration, self.zone),
    );
    this.faults = new NodeFaults({
      node: self.id,
      folder: join(folder, FAULTS_FOLDER),
      log,
      changed: (faults) => this.events.record({ type: 'faultsChanged', term: null, faults }),
    });
    this.teardown.add(() => this.faults.close());
    this.faults.subscribe((faults) => {
      this.linkFaults.set(faults.filter((fault) => fault.of === 'links'));
      this.clock.set(faults.flatMap((fault) => (fault.of === 'clock' ? fault.rule : [])));
      this.diskFaults.set(faults.flatMap((fault) => (fault.of === 'disk' ? fault.rule : [])));
    });
  }

  replicaHost(): Omit<Host, keyof ClusterHost | 'interpreter'> {
    return {
      fileSystem: this.fileSystem(),
      log: this.log,
      ...replicaTime(this.clock, this.pauses, this.lifeSigns),
      random: Math.random,
      randomBytes,
      defer: setImmediate,
      soon: this.loop.soon,
      steps: this.steps,
      workContinues: this.lifeSigns.workContinues,
      isFenced: this.generations.isFenced,
      freeMemory: () => this.collectGarbageSoon(),
      failed: this.failed,
    };
  }

  private fileSystem(): FileSystem {
    const { configuration, disk, diskFaults, loop } = this;
    if (configuration.skipsSync) return diskFaults.wrap(unsyncedFileSystem(loop.soon));
    const waitsForNoSync = configuration.sync === false || configuration.proxy === configuration.nodeId;
    const real = waitsForNoSync ? directFileSystem(loop.soon) : nodeFileSystem;
    return countSyncs(diskFaults.wrap(withDiskInputs(real, loop)), disk);
  }

  /** Keys are in large buffers that only a full collection frees, and an idle node may not have one for hours. This needs `--expose-gc`. */
  private collectGarbageSoon(): void {
    clearTimeout(this.garbageTimer);
    this.garbageTimer = setTimeout(() => globalThis.gc?.(), GARBAGE_DELAY_MS).unref();
  }
}
