/** Serves clients: accepts connections up to a limit, and closes those that send half a request and stop. */

import type { Socket } from 'node:net';
import { OWN_STALLS } from '../../../../base/progress/timeouts.js';
import { TOO_MANY_CLIENTS } from '../../../../base/resp/error-code.js';
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { Deadline } from '../../../../base/system/poll.js';
import { processScheduler, timeouts } from '../../../../base/system/process-timeouts.js';
import { isAttached } from '../../../../contracts/configuration/configuration.js';
import { DRAIN_TIMES, type DrainTimes } from '../../../../contracts/draining/draining.js';
import { awaitReaders, type Reader } from '../../../../contracts/draining/unread-replies.js';
import type { Host } from '../../../replica/contract/host.js';
import { BlockedClients } from '../../../replica/services/blocking/blocked-clients.js';
import { DEFAULT_KEYS_MAX } from '../../../replica/services/tracking/tracked-keys.js';
import type { TrackingHost } from '../../../replica/services/tracking/tracking.js';
import { Tracking } from '../../../replica/services/tracking/tracking.js';
import { openWatchers } from '../../../replica/services/watch/open-watchers.js';
import type { AskNode, WithSightings } from '../../../store/commands/scripts/interpreter.js';
import type { ServerLoss } from '../../faults/redis-faults.js';
import { commandCatalog } from '../catalog/command-catalog.js';
import { sightingsForScripts } from '../consumers/script-sightings.js';
import { clientId } from '../context/client-ids.js';
import { CommandStatistics } from '../context/command-statistics.js';
import { IdleTimeout } from '../context/idle-timeout.js';
import { KeyLookups } from '../context/key-lookups.js';
import type { ClientServerOptions, ServerContext } from '../context/server-context.js';
import { ServerStatistics } from '../context/server-statistics.js';
import { Usage } from '../context/usage.js';
import { Interceptor } from '../interception/interceptor.js';
import { TrafficRecorder } from '../interception/traffic-recorder.js';
import { ClientMemory } from '../limits/client-memory.js';
import { ClientPause } from '../limits/client-pause.js';
import { WriteWindow } from '../limits/write-window.js';
import { AllObservers, type Observers } from '../monitoring/all-observers.js';
import { CommandFollowers } from '../monitoring/command-followers.js';
import { FailureLog } from '../monitoring/failure-log.js';
import { Monitors } from '../monitoring/monitors.js';
import { NodeIncidents } from '../monitoring/node-incidents.js';
import { SlowLog } from '../monitoring/slow-log.js';
import { presentStatus } from '../node-commands/process-report.js';
import { wallMicroseconds } from '../node-commands/time.js';
import { KeyspaceNotifications } from '../pubsub/keyspace-notifications.js';
import { SentinelClients } from '../pubsub/sentinel-clients.js';
import { SharedNotes } from '../pubsub/shared-notes.js';
import { Subscriptions } from '../pubsub/subscriptions.js';
import { answerScript } from '../requests/script-questions.js';
import { announceFailovers } from '../sentinel/failover-news.js';
import { resetStatistics } from '../settings/config.js';
import { ClientDrains } from './client-drains.js';
import { ClientPort } from './client-port.js';
import type { DrainClock } from './connection-drain.js';
import { Session } from './session.js';

const SWEEP_MS = 250;
const IDLE_SWEEP_MS = 1000;
/** The endpoint's checks alone stay below this. */
const IDLE_COMMANDS_PER_SECOND = 5;
/** How long a node that has drained waits for the last replies, and for idle clients to close their side. */
const CLOSE_MS = 500;
const POLL_MS = 5;
/** How long a rejected client may take to read the error. */
const REFUSAL_MS = 1000;
const REJECTION = `-${TOO_MANY_CLIENTS}\r\n`;

/** A host may leave out `timeouts`, so the type demands it here. */
const TIMERS: Required<Pick<Host, 'after' | 'defer' | 'nowMs' | 'timeouts'>> & Pick<TrackingHost, 'soon'> = {
  nowMs: (): number => performance.now(),
  timeouts,
  defer: setImmediate,
  soon: (action: () => void): void => process.nextTick(action),
  after: (delayMs: number, action: () => void): (() => void) => {
    const timer = setTimeout(action, delayMs);
    return () => clearTimeout(timer);
  },
};

/** The gateways of an attached etcd have different cluster ids, and the same revisions. */
function watchersOf({ configuration, engine }: ClientServerOptions): ServerContext['watchers'] {
  const { clusterId, limits } = configuration;
  return openWatchers(engine, TIMERS, isAttached(configuration) ? '' : clusterId, limits.requestTimeoutMs);
}

/** Each by its name, for the commands that show or change it, and all together. */
function observersOf({
  configuration,
  engine,
  incidentFile,
  information,
  log,
  unsupported,
}: ClientServerOptions): Pick<ServerContext, keyof Observers | 'incidents' | 'observers'> {
  const incidents = new NodeIncidents(incidentFile, configuration.nodeId);
  // The other engines log the elections and disks behind their failures. What goes wrong in etcd is not in a gateway's log.
  const failures = configuration.engine === 'etcd' ? new FailureLog(log) : null;
  const slowLog = new SlowLog();
  const named = {
    statistics: new ServerStatistics(),
    commandStatistics: new CommandStatistics((request, error) => {
      unsupported.requestFailed(request, error);
      incidents.requestFailed(request, error);
      failures?.requestFailed(request, error);
    }),
    usage: new Usage(engine),
    lookups: new KeyLookups(engine),
    slowLog,
    monitors: new Monitors(() => wallMicroseconds(information)),
    followers: new CommandFollowers(configuration.nodeId, slowLog),
  };
  return { ...named, incidents, observers: new AllObservers(named) };
}

export class ClientServer {
  /** Null before `listen` and after `stopListening`. */
  private port: ClientPort | null = null;
  private readonly sessions = new Set<Session>();
  private readonly drains: ClientDrains;
  /** The clients that had not closed their side at the end of `close`. */
  private readonly readers: Reader[] = [];
  private readonly context: ServerContext;
  private sweepTimer: NodeJS.Timeout | null = null;
  private accepted = 0;
  private readonly recorder: TrafficRecorder;
  readonly withSightings: WithSightings;

  constructor(
    options: ClientServerOptions,
    private readonly drainTimes: DrainTimes = DRAIN_TIMES,
    drainClock: DrainClock = timeouts,
  ) {
    const subscriptions = new Subscriptions(options.log, options.information.subscribersOf());
    this.withSightings = sightingsForScripts(options);
    this.drains = new ClientDrains(this.sessions, drainTimes, drainClock);
    const notes = new SharedNotes(options);
    this.recorder = new TrafficRecorder(options.log, (keepsClients) => {
      if (keepsClients) for (const session of this.sessions) session.interceptor?.failures.regainMaster();
      else this.forgetApplications();
    });
    this.context = {
      ...options,
      ...observersOf(options),
      catalog: commandCatalog,
      drains: this.drains,
      pause: new ClientPause(() => {
        for (const session of this.sessions) session.resume();
        this.context.blockedClients.resume();
      }),
      blockedClients: new BlockedClients(options.engine, TIMERS, {
        requestTimeoutMs: options.configuration.limits.requestTimeoutMs,
        isPaused: (name) => this.context.pause.holds(name, false),
      }),
      watchers: watchersOf(options),
      memory: new ClientMemory(options.configuration.limits, () => this.sessions),
      writeWindow: new WriteWindow(options.engine),
      subscriptions,
      tracking: new Tracking(options.engine, TIMERS, options.configuration.electionTimeoutMs),
      notifications: new KeyspaceNotifications(
        options.engine,
        subscriptions,
        notes,
        options.configuration.keyspaceEvents,
      ),
      notes,
      idleTimeout: new IdleTimeout(notes),
      ignoredSettings: new Map(),
      sentinelClients: new SentinelClients(notes, subscriptions),
      connectionCount: () => this.sessions.size,
      clients: () => [...this.sessions].filter(({ isProbe }) => !isProbe),
    };
    options.engine.messages?.listen(notes.before(subscriptions));
    announceFailovers(this.context);
    options.events.subscribe(({ type }) => {
      if (type === 'peerDown') options.incidentFile.wakeReader();
    });
  }

  /**
   * Opens the port, unless an injected fault keeps it closed. Rejects with the error of `listen`, such as EADDRINUSE.
   */
  async listen(host: string, port: number): Promise<void> {
    const { clientFaults, faults, incidents, log } = this.context;
    incidents.faultsChanged(faults.inForce);
    this.port = new ClientPort({ host, port }, (socket) => this.accept(socket), log);
    if (!clientFaults.refuses) await this.port.open();
    this.sweepAfter(SWEEP_MS);
  }

  readonly answerScript: AskNode = (words, clientNode) => answerScript(this.context, words, clientNode);

  status(): Reply {
    return presentStatus({ server: this.context });
  }

  get connections(): number {
    return this.sessions.size;
  }

  /** Since the start. */
  get connectionsReceived(): number {
    return this.accepted;
  }

  /** Accepts no more connections; open ones are still served. */
  stopListening(): void {
    this.port?.close();
    this.port = null;
    if (this.sweepTimer !== null) clearTimeout(this.sweepTimer);
  }

  /** Ends the connections of applications. Resolves once all that they had begun is answered, or at the bound. */
  drain(): Promise<void> {
    return this.drains.all(null);
  }

  /** Ends every connection once its replies are written, and resolves when none needs the engine any more. */
  async close(): Promise<void> {
    this.stopListening();
    const releaseAll = (): void => {
      for (const session of this.sessions) this.readers.push(session.release());
    };
    const timeout = timeouts.start(CLOSE_MS, releaseAll, { excuses: OWN_STALLS });
    for (const session of this.sessions) session.closeWhenAnswered();
    this.context.pause.end();
    while (this.sessions.size > 0) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    timeout.cancel();
  }

  /** Call this after `close`. Once it resolves, the process may end, which closes the sockets that are left. */
  awaitReaders(deadline: Deadline): Promise<void> {
    return awaitReaders(this.readers, this.drainTimes.readMs, deadline, processScheduler);
  }

  /** Between two runs of a command. The checks of the endpoint keep their connections. */
  private forgetApplications(): void {
    const { engine, idleTimeout, ignoredSettings, notifications, pause, tracking } = this.context;
    for (const session of this.sessions) if (!session.isProbe) session.destroy();
    pause.end();
    tracking.table.keysMax = DEFAULT_KEYS_MAX;
    resetStatistics(this.context);
    ignoredSettings.clear();
    if (idleTimeout.seconds > 0) {
      idleTimeout.seconds = 0;
      if (engine.hasOwnLog) idleTimeout.share();
    }
    if (notifications.setting === '') return;
    notifications.change('');
    notifications.share(() => undefined);
  }

  /** Call this when an imitated failure of Redis strikes. */
  loseServer(loss: ServerLoss): void {
    for (const session of this.sessions) this.intercept(session)?.failures.loseServer(loss);
  }

  /** Call this when the injected faults of clients have changed. */
  faultsChanged(): void {
    this.context.incidents.faultsChanged(this.context.faults.inForce);
    if (this.context.clientFaults.refuses) this.port?.close();
    else this.port?.reopen();
    for (const session of this.sessions) this.intercept(session)?.faultsChanged();
    for (const session of this.sessions) session.resume();
  }

  /** Begins the recording that a tool has ordered in `folder`, if there is a new one. */
  updateRecording(folder: string): void {
    this.recorder.update(folder);
    for (const session of this.sessions) this.intercept(session);
  }

  private intercept(session: Session): Interceptor | null {
    if (Interceptor.isNeeded(session, this.recorder))
      session.interceptor ??= new Interceptor(session, session.interpreter, this.recorder);
    return session.interceptor;
  }

  private accept(socket: Socket): void {
    const { statistics, configuration } = this.context;
    statistics.connectionsReceived += 1;
    if (this.sessions.size >= configuration.limits.connectionsMax) {
      statistics.connectionsRejected += 1;
      this.context.incidents.limitReached(
        null,
        `refused a connection, because ${this.sessions.size} are open`,
      );
      socket.on('error', () => socket.destroy());
      socket.resume();
      socket.end(REJECTION);
      socket.setTimeout(REFUSAL_MS, () => socket.destroy());
      return;
    }
    // A failover that has happened by now does not concern this connection.
    this.context.redisFaults.catchUp();
    this.accepted += 1;
    const id = clientId(this.accepted, this.context.information.address.clientPort);
    const session: Session = new Session(id, this.context, socket, () => {
      this.sessions.delete(session);
      this.drains.closed(session);
      // A connection without a command has only checked the port.
      if (!session.isTool && !session.isProbe && session.lastCommand !== 'NULL')
        this.context.usage.lastUsedMs = Date.now();
      this.recorder.closed(session);
    });
    this.sessions.add(session);
    this.drains.opened(session);
    this.intercept(session);
  }

  /** Incomplete requests and unread replies hold memory and connections that others may need. */
  private sweepAfter(delayMs: number): void {
    const { halfRequestMs } = this.context.configuration.limits;
    this.sweepTimer = setTimeout(() => this.sweep(), Math.min(delayMs, halfRequestMs));
  }

  private sweep(): void {
    const { halfRequestMs } = this.context.configuration.limits;
    const { idleTimeout, memory, statistics } = this.context;
    memory.sweep();
    idleTimeout.sweep(this.sessions, performance.now());
    statistics.sample();
    const isIdle = statistics.commandsPerSecond < IDLE_COMMANDS_PER_SECOND && memory.outputBytes === 0;
    this.sweepAfter(isIdle && idleTimeout.seconds === 0 ? IDLE_SWEEP_MS : SWEEP_MS);
    for (const session of this.sessions) {
      if (!session.hasHalfRequestFor(halfRequestMs)) continue;
      session.reportClosing(`did not finish a request within ${halfRequestMs} ms`);
      session.endWith(
        new ErrorReply(`ERR the rest of the request did not arrive within ${halfRequestMs} ms`),
      );
    }
  }
}
