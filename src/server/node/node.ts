/** Puts one node together. It opens each component after those that it needs, and `Teardown` closes them in reverse. */

import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { onProgress } from '../../base/progress/work-meter.js';
import { deniedLine } from '../../base/resp/error-code.js';
import { packageVersion } from '../../base/system/package-version.js';
import { addWitness, processScheduler } from '../../base/system/process-timeouts.js';
import {
  FAULTS_FOLDER,
  isAttached,
  type NodeConfiguration,
} from '../../contracts/configuration/configuration.js';
import type { LinkFault } from '../../contracts/faults/node-fault.js';
import { certificateFaultIn } from '../../contracts/faults/saved-fault.js';
import { IncidentFile } from '../../contracts/journal/incident-file.js';
import { ClusterWitness } from '../../contracts/liveness/cluster-witness.js';
import { removeScriptFiles } from '../../contracts/liveness/script-files.js';
import { ENGINES } from '../../contracts/report/engines.js';
import { Admission } from '../../door/admission/admission.js';
import { Refusals } from '../../door/admission/refusals.js';
import { SystemOwners } from '../../door/owner/system-owners.js';
import type { Peer } from '../../door/partners/partner.js';
import { TlsAcceptor } from '../../door/tls/tls-acceptor.js';
import { ClientServer } from '../redis/connections/client-server.js';
import { stopServing } from '../redis/stop-serving.js';
import { lockFolder } from '../wal/files/folder-lock.js';
import { ClientPort } from './client-port.js';
import type { ClusterMember } from './cluster/cluster-member.js';
import { openGatewayMember } from './cluster/gateway-member.js';
import { openPeerMember } from './cluster/peer-member.js';
import { keepClockNotes } from './faults/clock-notebook.js';
import { linkFaultsIn } from './faults/node-faults.js';
import { peerWitness } from './faults/peer-witness.js';
import { frontEndHost } from './front-end-host.js';
import { openReplica } from './open-replica.js';
import { joinEndpoint } from './process/endpoint-partner.js';
import { openPort } from './process/fatal-error.js';
import { watchFolder } from './process/folder-watch.js';
import { watchIdleness } from './process/idleness.js';
import type { NodeLog } from './process/node-log.js';
import { awaitOtherDrains } from './process/stopping-together.js';
import { StartAborted } from './process/teardown.js';
import { Runtime } from './runtime.js';
import { Scripting } from './scripting.js';

const RUN_ID_BYTES = 20;
const REMOVED = 'removed from the cluster';

export class ClusterNode {
  /** Whether this node has learned that it is no member any more. */
  isRemoved = false;
  private readonly runtime: Runtime;
  /** Undefined until the data is loaded. */
  private clients: ClientServer | undefined;
  private isStarted = false;
  private isStopAnnounced = false;

  /**
   * `folder` has the other files of the node, see `FAULTS_FOLDER` and `ETCD_FILE`. `failed` is called when the node cannot
   * continue; the process must then end. `finished` is called when the node has nothing left to do, for example because it
   * was removed from its cluster; the process must then stop it and end normally. `endpoint` is the parent process, if that is the endpoint.
   */
  constructor(
    configuration: NodeConfiguration,
    folder: string,
    log: NodeLog,
    failed: (error: unknown) => void,
    private readonly finished: (cause: string) => void,
    private readonly endpoint?: Peer,
  ) {
    this.runtime = new Runtime(configuration, folder, log, failed);
  }

  /** Reads the injected faults again, and whether to record. */
  updateFaults(): void {
    this.runtime.faults.update();
    // An order that arrives before the front end exists is not lost, because the start reads it.
    this.clients?.updateRecording();
  }

  /** Resolves once both ports are open, or once it has given up because of `stop`. Throws `FatalError` and the errors of the disk. */
  async start(): Promise<void> {
    try {
      await this.open();
    } catch (error) {
      if (!(error instanceof StartAborted)) throw error;
      await this.runtime.teardown.run();
    }
  }

  /**
   * Drains, makes everything durable and closes all ports and files. `isAnnounced`: see `awaitOtherDrains`. It does not wait for the start,
   * because loading data has no bound. The start ends at its next step instead, and closes what it has opened.
   */
  stop(isAnnounced: boolean): Promise<void> {
    this.isStopAnnounced = isAnnounced;
    return this.runtime.teardown.run();
  }

  private async open(): Promise<void> {
    const { runtime } = this;
    const { clusterFolder, configuration, failed, faults, folder, lifeSigns, log, self, teardown } = runtime;
    const { dataFolder, idleMsMax = null } = configuration;
    faults.update();
    await mkdir(dataFolder, { recursive: true });
    const lock = await lockFolder(dataFolder);
    teardown.add(() => lock.release());
    removeScriptFiles(folder);
    const owners = new SystemOwners(clusterFolder, () => configuration);
    const admission = admissionOf(runtime, owners, () => this.clients?.countRefusal());
    // The manager may ask for an endpoint while the data loads.
    teardown.add(joinEndpoint(configuration, folder, this.endpoint, admission, () => this.clients));
    onProgress(lifeSigns.progressed);
    teardown.add(() => onProgress(null));
    const faultsOf = (peer: string): readonly LinkFault[] =>
      linkFaultsIn(join(clusterFolder, peer, FAULTS_FOLDER));
    addWitness(folder, () =>
      peerWitness(self.id, new ClusterWitness(clusterFolder), runtime.linkFaults, faultsOf, lifeSigns),
    );

    const scripting = new Scripting(runtime);
    const openMember = ENGINES[configuration.engine].hasOwnData ? openPeerMember : openGatewayMember;
    const member = await openMember(runtime, (host) =>
      openReplica(configuration, { ...runtime.replicaHost(), ...host, interpreter: scripting.interpreter }),
    );
    keepClockNotes(member.replica.engine, runtime);
    faults.subscribe(() => member.replica.clockChanged?.());
    const clients = createClients(runtime, member, scripting);
    this.clients = clients;
    teardown.add(() => this.leave(member, clients));
    scripting.connect(clients);
    faults.subscribe((inForce) => clients.setFaults(inForce));
    clients.updateRecording();

    await member.listen(() => this.noteRemoval());
    teardown.throwIfBegun();
    const port = new ClientPort(
      { host: self.host, port: self.clientPort },
      (socket) => void admission.admit(socket).then((link) => link && clients.accept(link)),
      log,
      () => {
        owners.listeningSinceMs = Date.now();
      },
    );
    await openPort(self.clientPort, () => clients.listen(port));
    teardown.add(await watchFolder(dataFolder, failed));
    if (idleMsMax !== null)
      teardown.add(watchIdleness(clients, idleMsMax, () => this.finished('no client is connected')));
    faults.subscribe(() => member.replica.checkDisk());
    member.start();
    this.isStarted = true;
    if (this.isRemoved) this.finished(REMOVED);
  }

  private leave(member: ClusterMember, clients: ClientServer): Promise<void> {
    const { configuration, events, folder } = this.runtime;
    events.record({ type: 'nodeStopping', term: member.replica.term });
    return stopServing({
      clients,
      replica: member.replica,
      scheduler: processScheduler,
      electionTimeoutMs: configuration.electionTimeoutMs,
      isConnected: (peer) => member.isConnected(peer),
      awaitOtherDrains: (limit) => awaitOtherDrains(folder, this.isStopAnnounced, limit),
      close: (stopping) => member.close(stopping),
    });
  }

  /**
   * This node was removed from the cluster, and its name will never be used again: it stops for good. A node that is
   * still starting stops once that is done.
   */
  private noteRemoval(): void {
    if (this.isRemoved) return;
    this.isRemoved = true;
    this.runtime.log.warn({}, `${this.runtime.self.id} was removed from the cluster, so it stops`);
    // Not at once: the replica may be in the middle of a turn.
    if (this.isStarted) setImmediate(() => this.finished(REMOVED));
  }
}

function admissionOf(runtime: Runtime, owners: SystemOwners, refused: () => void): Admission {
  const { clusterFolder, configuration, faults } = runtime;
  const log = (message: string): void => runtime.log.warn({}, message);
  const refusals = new Refusals(processScheduler, log, refused);
  const incidents = new IncidentFile(clusterFolder, Date.now);
  const tls = configuration.tls
    ? new TlsAcceptor({
        settings: configuration,
        clusterFolder,
        secret: configuration.clusterSecret,
        refusals,
        fault: () => certificateFaultIn(faults.inForce),
        report: (mistake) => incidents.report('tls', mistake),
        log,
      })
    : null;
  return new Admission({
    scheduler: processScheduler,
    refusals,
    owners: () => (configuration.password === null ? owners : null),
    tls: () => tls,
    deniedLine: (reason) => deniedLine(reason, isAttached(configuration)),
  });
}

function createClients(runtime: Runtime, member: ClusterMember, scripting: Scripting): ClientServer {
  const { configuration, events, faults, generations, log, loop, messages, self, steps } = runtime;
  const { replica, sightings } = member;
  return new ClientServer({
    configuration,
    engine: replica.engine,
    loop,
    interpreter: scripting.interpreter,
    events,
    steps,
    messages,
    ...frontEndHost(runtime.clusterFolder, configuration.dataFolder, log),
    isFenced: (generation) => generations.isFenced(self.id, generation),
    expectLongWork: () => replica.noteActivity?.(self.id),
    faults,
    unsupported: scripting.unsupported,
    sightings,
    information: {
      ...member.information,
      runId: randomBytes(RUN_ID_BYTES).toString('hex'),
      startedMs: runtime.startedMs,
      version: packageVersion(),
      address: self,
      members: () => replica.engine.configuration.addresses,
      disk: runtime.disk,
      clockAheadMs: runtime.clock.aheadMs,
      longestPauseMs: () => runtime.pauses.longestMs(),
    },
  });
}
