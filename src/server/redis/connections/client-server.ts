/** Serves clients: accepts connections up to a limit, and closes those that send half a request and stop. */

import { KEEPALIVE_SECONDS } from '../../../base/host/keepalive.js';
import type { Link } from '../../../base/host/link.js';
import type { Cancel } from '../../../base/host/scheduler.js';
import { sleep, type TimeLimit } from '../../../base/host/waiting.js';
import { OWN_STALLS, SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import { TOO_MANY_CLIENTS } from '../../../base/resp/error-code.js';
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { isAttached } from '../../../contracts/configuration/configuration.js';
import { DRAIN_TIMES, type DrainTimes } from '../../../contracts/draining/draining.js';
import { awaitReaders, type Reader } from '../../../contracts/draining/unread-replies.js';
import type { FaultInForce } from '../../../contracts/faults/saved-fault.js';
import { TOOL_NAME } from '../../../contracts/faults/tool-commands.js';
import { closeGently } from '../../../door/admission/close-gently.js';
import { FirstBytes } from '../../../door/admission/first-bytes.js';
import type { Clients, Lifeline } from '../../../door/handover/receiver.js';
import { BlockedClients } from '../../replica/services/blocking/blocked-clients.js';
import { DEFAULT_KEYS_MAX } from '../../replica/services/tracking/tracked-keys.js';
import { Tracking } from '../../replica/services/tracking/tracking.js';
import { openWatchers } from '../../replica/services/watch/open-watchers.js';
import type { AskNode, MovingKeysOf, WithSightings } from '../../store/commands/scripts/interpreter.js';
import { commandCatalog } from '../catalog/command-catalog.js';
import { sightingsForScripts } from '../consumers/script-sightings.js';
import { clientId } from '../context/client-ids.js';
import { CommandStatistics } from '../context/command-statistics.js';
import { IdleTimeout } from '../context/idle-timeout.js';
import { Keepalive } from '../context/keepalive.js';
import { KeyLookups } from '../context/key-lookups.js';
import type { ClientServerOptions, ServerContext } from '../context/server-context.js';
import { ServerStatistics } from '../context/server-statistics.js';
import { Usage } from '../context/usage.js';
import { ClientFaults } from '../faults/client-faults.js';
import { CommandFaults } from '../faults/command-faults.js';
import { Migrations } from '../faults/migrations.js';
import { RedisFaults } from '../faults/redis-faults.js';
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
import { SubscriberCensus } from '../pubsub/subscriber-census.js';
import { Subscriptions } from '../pubsub/subscriptions.js';
import { answerScript } from '../requests/script-questions.js';
import { announceFailovers } from '../sentinel/failover-news.js';
import { resetStatistics } from '../settings/config.js';
import { redirectBlocked } from '../shards/migrating-requests.js';
import { SlotChannels } from '../shards/slot-channels.js';
import { Topology } from '../shards/topology.js';
import { ClientDrains } from './client-drains.js';
import type { DrainClock } from './connection-drain.js';
import { Session } from './session.js';

const SWEEP_MS = 250;
const IDLE_SWEEP_MS = 1000;
/** The endpoint's checks alone stay below this. */
const IDLE_COMMANDS_PER_SECOND = 5;
/** How long a node that has drained waits for the last replies, and for idle clients to close their side. */
const CLOSE_MS = 500;
const POLL_MS = 5;
/** conclave's own programs may open this many connections beyond the limit, so that applications cannot lock them out. */
const RESERVED_CONNECTIONS = 128;
/** How long a connection beyond the limit has to show that it is one of those. */
const GREETING_MS = 250;
const REJECTION = `-${TOO_MANY_CLIENTS}\r\n`;

/** Where clients connect. Injected faults may close it for a while; open connections are not affected. */
export interface ListeningPort {
  open(): Promise<void>;
  /** Opens it after it was closed, as soon as that is possible. */
  reopen(): void;
  close(): void;
}

/** The gateways of an attached etcd have different cluster ids, and the same revisions. */
function watchersOf({ configuration, engine, scheduler }: ClientServerOptions): ServerContext['watchers'] {
  const { clusterId, limits, revisionOffset } = configuration;
  const id = isAttached(configuration) ? '' : clusterId;
  return openWatchers(engine, scheduler, id, limits.requestTimeoutMs, revisionOffset);
}

/** Each by its name, for the commands that show or change it, and all together. */
function observersOf(
  options: ClientServerOptions,
): Pick<ServerContext, keyof Observers | 'incidents' | 'observers'> {
  const { configuration, engine, incidentFile, log, scheduler, system, unsupported } = options;
  const incidents = new NodeIncidents(incidentFile, configuration.nodeId);
  // The other engines log the elections and disks behind their failures. What goes wrong in etcd is not in a gateway's log.
  const failures = configuration.engine === 'etcd' ? new FailureLog(log, scheduler) : null;
  const slowLog = new SlowLog(scheduler);
  const named = {
    statistics: new ServerStatistics(scheduler.nowMs()),
    commandStatistics: new CommandStatistics((request, error) => {
      unsupported.requestFailed(request, error);
      incidents.requestFailed(request, error);
      failures?.requestFailed(request, error);
    }),
    usage: new Usage(engine, scheduler, Math.floor(system.timeOriginMs)),
    lookups: new KeyLookups(engine),
    slowLog,
    monitors: new Monitors(() => wallMicroseconds(options)),
    followers: new CommandFollowers(configuration.nodeId, slowLog, scheduler),
  };
  return { ...named, incidents, observers: new AllObservers(named) };
}

export class ClientServer implements Clients {
  /** Null before `listen` and after `stopListening`. */
  private port: ListeningPort | null = null;
  private readonly sessions = new Set<Session>();
  private readonly drains: ClientDrains;
  /** The clients that had not closed their side at the end of `close`. */
  private readonly readers: Reader[] = [];
  private readonly context: ServerContext;
  private cancelSweep: Cancel | undefined;
  private accepted = 0;
  private isClosed = false;
  private readonly recorder: TrafficRecorder;
  readonly withSightings: WithSightings;

  constructor(
    options: ClientServerOptions,
    private readonly drainTimes: DrainTimes = DRAIN_TIMES,
    drainClock: DrainClock = options.scheduler.timeouts,
  ) {
    const subscriptions = new Subscriptions(options.log, options.information.subscribersOf());
    this.withSightings = sightingsForScripts(options);
    this.drains = new ClientDrains(this.sessions, drainTimes, options.scheduler, drainClock);
    const notes = new SharedNotes(options);
    this.recorder = new TrafficRecorder(options, (keepsClients) => {
      if (keepsClients) for (const session of this.sessions) session.interceptor?.failures.regainMaster();
      else this.forgetApplications();
    });
    const isReachable = (node: string): boolean => new Topology(this.context).isReachable(node);
    const migrations = new Migrations({ ...options, isReachable }, (migration) => {
      for (const session of this.sessions) redirectBlocked(session, session.interpreter.blocking, migration);
    });
    this.context = {
      ...options,
      ...observersOf(options),
      clientFaults: new ClientFaults(options.scheduler),
      commandFaults: new CommandFaults(options),
      redisFaults: new RedisFaults(options, (loss) => {
        for (const session of this.sessions) this.intercept(session)?.failures.loseServer(loss);
      }),
      migrations,
      catalog: commandCatalog,
      drains: this.drains,
      pause: new ClientPause(options.scheduler, () => {
        for (const session of this.sessions) session.resume();
        this.context.blockedClients.resume();
      }),
      blockedClients: new BlockedClients(options.engine, options.scheduler, {
        requestTimeoutMs: options.configuration.limits.requestTimeoutMs,
        isPaused: (name) => this.context.pause.holds(name, false),
      }),
      watchers: watchersOf(options),
      memory: new ClientMemory(options.configuration.limits, () => this.sessions),
      writeWindow: new WriteWindow(options.engine),
      subscriptions,
      slotChannels: new SlotChannels({ ...options, migrations, subscriptions, clients: () => this.sessions }),
      census: new SubscriberCensus(options.engine, subscriptions.counts, options.scheduler),
      tracking: new Tracking(options.engine, options.scheduler, options.configuration.electionTimeoutMs),
      notifications: new KeyspaceNotifications(
        options.engine,
        subscriptions,
        notes,
        options.scheduler,
        options.configuration.keyspaceEvents,
      ),
      notes,
      idleTimeout: new IdleTimeout(notes),
      keepalive: new Keepalive(notes, (seconds) => {
        for (const session of this.sessions) session.probeAfter(seconds);
      }),
      ignoredSettings: new Map(),
      sentinelClients: new SentinelClients(notes, subscriptions, options.scheduler),
      connectionCount: () => this.sessions.size,
      clients: () => [...this.sessions].filter(({ isProbe }) => !isProbe),
    };
    options.engine.messages?.listen(notes.before(this.context.census.before(subscriptions)));
    announceFailovers(this.context);
    options.events.subscribe(({ type }) => {
      if (type === 'peerDown') options.incidentFile.wakeReader();
    });
  }

  /** Opens the port, unless an injected fault keeps it closed. The port passes its connections to `accept`. */
  async listen(port: ListeningPort): Promise<void> {
    this.port = port;
    if (!this.context.clientFaults.refuses) await port.open();
    this.sweepAfter(SWEEP_MS);
  }

  readonly answerScript: AskNode = (words, clientNode) => answerScript(this.context, words, clientNode);

  readonly movingKeysOf: MovingKeysOf = (shard) => {
    const migration = this.context.migrations.of(shard);
    return migration?.exportsTo ? migration : undefined;
  };

  status(): Reply {
    return presentStatus({ server: this.context });
  }

  get memory(): Readonly<ClientMemory> {
    return this.context.memory;
  }

  get connections(): number {
    return this.sessions.size;
  }

  get isListening(): boolean {
    return this.port !== null && !this.context.clientFaults.refuses;
  }

  /** Since the start. */
  get connectionsReceived(): number {
    return this.accepted;
  }

  /** Accepts no more connections; open ones are still served. */
  stopListening(): void {
    this.port?.close();
    this.port = null;
  }

  /** Ends the connections of applications. Resolves once all that they had begun is answered, or at the bound. */
  drain(): Promise<void> {
    return this.drains.all(null);
  }

  /** Ends every connection once its replies are written, and resolves when none needs the engine any more. */
  async close(): Promise<void> {
    const { scheduler } = this.context;
    this.stopListening();
    this.isClosed = true;
    const releaseAll = (): void => {
      for (const session of this.sessions) this.readers.push(session.release());
    };
    const timeout = scheduler.timeouts.start(CLOSE_MS, releaseAll, { excuses: OWN_STALLS });
    for (const session of this.sessions) session.closeWhenAnswered();
    this.context.pause.end();
    while (this.sessions.size > 0) await sleep(scheduler, POLL_MS);
    timeout.cancel();
    // Replies that wait for memory depend on the sweep, also during a drain.
    this.cancelSweep?.();
  }

  /** Call this after `close`. Once it resolves, the process may end, which closes the sockets that are left. */
  awaitReaders(limit: TimeLimit): Promise<void> {
    return awaitReaders(this.readers, this.drainTimes.readMs, limit, this.context.scheduler);
  }

  /** Between two runs of a command. The checks of the endpoint keep their connections. */
  private forgetApplications(): void {
    const { engine, idleTimeout, ignoredSettings, keepalive, notifications, pause, tracking } = this.context;
    for (const session of this.sessions) if (!session.isProbe) session.destroy();
    pause.end();
    tracking.table.keysMax = DEFAULT_KEYS_MAX;
    resetStatistics(this.context);
    ignoredSettings.clear();
    if (idleTimeout.seconds > 0) {
      idleTimeout.seconds = 0;
      if (engine.hasOwnLog) idleTimeout.share();
    }
    if (keepalive.seconds !== KEEPALIVE_SECONDS) {
      keepalive.set(KEEPALIVE_SECONDS);
      if (engine.hasOwnLog) keepalive.share();
    }
    if (notifications.setting === '') return;
    notifications.change('');
    notifications.share(() => undefined);
  }

  /** Puts exactly these injected faults in force, as far as they concern clients. */
  setFaults(faults: readonly FaultInForce[]): void {
    this.context.clientFaults.set(faults.filter((fault) => fault.of === 'clients'));
    this.context.commandFaults.set(faults.filter((fault) => fault.of === 'commands'));
    this.context.redisFaults.set(faults);
    this.context.migrations.set(faults);
    this.context.incidents.faultsChanged(this.context.faults.inForce);
    if (this.context.clientFaults.refuses) this.port?.close();
    else this.port?.reopen();
    for (const session of this.sessions) this.intercept(session)?.faultsChanged();
    for (const session of this.sessions) session.resume();
  }

  /** Begins the recording that a tool has ordered, if there is a new one. */
  updateRecording(): void {
    this.recorder.update();
    for (const session of this.sessions) this.intercept(session);
  }

  private intercept(session: Session): Interceptor | null {
    if (Interceptor.isNeeded(session, this.recorder))
      session.interceptor ??= new Interceptor(session, session.interpreter, this.recorder);
    return session.interceptor;
  }

  /** Takes a link that has passed the admission. It has a `lifeline` if the endpoint has handed it over. */
  accept(link: Link, lifeline?: Lifeline): void {
    const { statistics, configuration } = this.context;
    const replaced = lifeline?.handover.replaces;
    if (replaced === undefined) statistics.connectionsReceived += 1;
    else
      this.sessions
        .values()
        .find(({ address }) => address === replaced)
        ?.release();
    if (this.sessions.size < configuration.limits.connectionsMax) this.open(link, lifeline);
    else void this.acceptBeyondLimit(link, lifeline);
  }

  countRefusal(): void {
    this.context.statistics.connectionsRejected += 1;
  }

  private async acceptBeyondLimit(link: Link, lifeline?: Lifeline): Promise<void> {
    const { configuration, incidents, scheduler } = this.context;
    const first = new FirstBytes(
      link.on('error', () => undefined),
      scheduler,
    );
    const isTool = (await first.within(GREETING_MS, SLOW_MACHINE))?.includes(TOOL_NAME) === true;
    first.stop();
    const connectionsMax = configuration.limits.connectionsMax + (isTool ? RESERVED_CONNECTIONS : 0);
    if (link.destroyed || this.sessions.size < connectionsMax) return this.open(link, lifeline);
    this.countRefusal();
    incidents.limitReached(null, `refused a connection, because ${this.sessions.size} are open`);
    closeGently(link, scheduler, REJECTION);
  }

  private open(link: Link, lifeline?: Lifeline): void {
    // The admission can outlast the port.
    if (this.isClosed || link.destroyed) return void link.destroy();
    // A failover that has happened by now does not concern this connection.
    this.context.redisFaults.catchUp();
    this.accepted += 1;
    const id = clientId(this.accepted, this.context.information.address.clientPort);
    const session: Session = new Session(id, this.context, link, lifeline, () => {
      this.sessions.delete(session);
      this.drains.closed(session);
      // A connection without a command has only checked the port.
      if (!session.isTool && !session.isProbe && session.lastCommand !== 'NULL')
        this.context.usage.lastUsedMs = this.context.scheduler.wallMs();
      this.recorder.closed(session);
    });
    this.sessions.add(session);
    this.drains.opened(session);
    this.intercept(session);
    link.resume();
  }

  /** Incomplete requests and unread replies hold memory and connections that others may need. */
  private sweepAfter(delayMs: number): void {
    const { halfRequestMs } = this.context.configuration.limits;
    this.cancelSweep = this.context.scheduler.after(Math.min(delayMs, halfRequestMs), () => this.sweep());
  }

  private sweep(): void {
    const { halfRequestMs } = this.context.configuration.limits;
    const { idleTimeout, memory, scheduler, statistics } = this.context;
    memory.sweep();
    idleTimeout.sweep(this.sessions, scheduler.nowMs());
    statistics.sample(scheduler.nowMs());
    const isIdle = statistics.commandsPerSecond < IDLE_COMMANDS_PER_SECOND && memory.outputBytes === 0;
    this.sweepAfter(isIdle && idleTimeout.seconds === 0 ? IDLE_SWEEP_MS : SWEEP_MS);
    for (const session of this.sessions) {
      if (session.isClosing || !session.input.hasHalfRequestFor(halfRequestMs, scheduler.timeouts)) continue;
      session.reportClosing(`did not finish a request within ${halfRequestMs} ms`);
      session.endWith(
        new ErrorReply(`ERR the rest of the request did not arrive within ${halfRequestMs} ms`),
      );
    }
  }
}
