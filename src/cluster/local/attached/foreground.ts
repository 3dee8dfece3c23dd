/** Runs the gateway for as long as `attach --foreground` runs, so that a supervisor can start, watch and stop it. */

import { isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import { isOperatingError } from '../../api/client-error.js';
import {
  type AttachRequest,
  type AttachResult,
  checkClusterName,
  clusterExists,
  type ForegroundOptions,
} from '../../api/clusters.js';
import { schemeOf } from '../../api/tls.js';
import type { LaunchedNode } from '../launch/launch.js';
import { startEachNode } from '../launch/start-nodes.js';
import { Ports } from '../ports/ports.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { endProcess, noteKill, stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { removalCommand } from '../registry/cluster-kind.js';
import { type AttachedRecord, type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import { PREFIX } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { LOOPBACK } from '../registry/node-ports.js';
import { removeCluster } from '../registry/registry.js';
import { findEtcdAdvice } from '../state/etcd-advice.js';
import {
  checkEndpoints,
  checkUser,
  detach,
  prefixWarning,
  recordOf,
  saveAttachment,
  usableFirst,
} from './attach.js';
import { GATEWAY, isListening } from './gateway.js';
import { pinnedId, refuseOverlap } from './shared-keys.js';

const RETRY_MS = 500;
/** Waiting does not help against these. */
const REFUSALS: readonly string[] = [
  'NOPERM',
  'WRONG_PASSWORD',
  'PREFIX_OVERLAP',
  'BAD_CERTIFICATE',
  'BAD_PATH',
];

/** See `Clusters.runGateway`. */
export async function runGateway(
  home: Home,
  request: AttachRequest,
  options: ForegroundOptions,
): Promise<void> {
  checkClusterName(request.name);
  try {
    await new ForegroundGateway(home, request, options).run();
  } catch (error) {
    if (!isAbort(error)) throw error;
  }
}

class ForegroundGateway {
  private lastObstacle = '';

  constructor(
    private readonly home: Home,
    private readonly request: AttachRequest,
    private readonly options: ForegroundOptions,
  ) {}

  async run(): Promise<void> {
    const { home, options, request } = this;
    const known = this.readAttachment();
    // A gateway that has been in etcd may know members that the command does not name.
    const isPinned = known !== null && pinnedId(home, known) !== null;
    const problems = isPinned ? [] : await this.awaitEtcd(() => checkEndpoints(request));
    // A gateway of any release is stopped first.
    const wait = { ...options, takesOldProcesses: true };
    const { node, record } = await withNodesInSight(home, request.name, 'attach', wait, () =>
      this.launch(problems),
    );
    try {
      await this.watch(record, node);
    } catch (error) {
      if (known === null && isRefusal(error)) await detach(home, request.name, options);
      throw error;
    } finally {
      const outcome = node.identity && (await endProcess(home, node.identity, stopGraceMs(record)));
      if (outcome === 'killed') noteKill(home, record.name, GATEWAY);
    }
  }

  /** Throws if the name stands for other keys, or if another command runs its gateway. */
  private readAttachment(): AttachedRecord | null {
    const { etcd, name } = this.request;
    const record = readClusterRecord(this.home, name);
    if (record === null) return null;
    if (record.attached === undefined || record.attached.access.prefix !== (etcd.prefix ?? PREFIX))
      throw clusterExists(name, removalCommand(record));
    const other = record.attached.foreground;
    if (other === undefined || this.home.machine.stateOf(other) === 'ended') return record;
    throw new UserError(
      'CLUSTER_EXISTS',
      `Process ${other.pid} already runs the gateway to "${name}".`,
      'Stop that one first, or choose another name with --cluster.',
    );
  }

  /** Replaces a gateway in the background, or one that a killed command has left. The caller holds the operation lock. */
  private async launch(
    problems: AttachResult['problems'],
  ): Promise<{ node: LaunchedNode; record: ClusterRecord }> {
    const { home, options, request } = this;
    const known = this.readAttachment();
    const formerPort = known?.members[0]?.clientPort;
    const { name, port = formerPort } = request;
    // A working gateway must not be stopped for a port that cannot be had.
    if (port !== undefined && port !== formerPort) await new Ports(home, name).require(port);
    if (known !== null) await stopNodes(home, name, [GATEWAY], stopGraceMs(known));
    if (port !== undefined && port === formerPort) await new Ports(home, name).require(port);
    const fresh = await recordOf(home, { ...usableFirst(request, problems), port });
    const foreground = home.machine.ownIdentity();
    const { password: formerPassword, ...kept } = known ?? fresh;
    // Where a password is needed, a new one at each start would lock the applications out.
    const password = fresh.password ?? ((await home.machine.canTellUsers()) ? undefined : formerPassword);
    if (formerPassword !== undefined && password === undefined)
      this.log(
        'warn',
        'Clients no longer need a password, because this command has no --client-password-file. Only this user and root can connect.',
      );
    // A name that has been allowed to share its prefix stays allowed.
    const former = known !== null && pinnedId(home, known) !== null ? known.attached.access : null;
    const { prefixOrigin } =
      former === null || former.prefixOrigin === 'default' ? fresh.attached.access : former;
    const record = {
      ...kept,
      ...request.tls,
      password,
      members: fresh.members,
      heartbeatMs: fresh.heartbeatMs,
      electionTimeoutMs: fresh.electionTimeoutMs,
      attached: { ...fresh.attached, access: { ...fresh.attached.access, prefixOrigin }, foreground },
    };
    saveAttachment(home, record, request);
    try {
      // A gateway that starts writes under its prefix.
      if (known === null) refuseOverlap(home, name);
    } catch (error) {
      removeCluster(home, name);
      throw error;
    }
    const { failed, launched } = await startEachNode(home, record, [GATEWAY], { onLog: options.onLog });
    if (launched[0] === undefined) throw failed[0]?.error;
    return { node: launched[0], record };
  }

  /** Ends only by the signal or an error. The end of the gateway counts at once, even while etcd keeps it waiting. */
  private async watch(record: ClusterRecord, node: LaunchedNode): Promise<void> {
    const over = new AbortController();
    const signal = AbortSignal.any([this.options.signal, over.signal]);
    const failOnEnd = async (): Promise<never> => {
      await this.home.machine.pollUntil({ timeoutMs: Infinity, signal }, () => node.ended() !== null);
      throw new UserError(
        'UNREACHABLE',
        `The gateway to "${record.name}" has ended (${node.ended()}).`,
        'Its log is above. The same command starts it again.',
      );
    };
    await Promise.all([failOnEnd(), this.announce(record, signal)]).finally(() => over.abort());
  }

  private async announce(record: ClusterRecord, signal: AbortSignal): Promise<void> {
    const { home, options, request } = this;
    await home.machine.pollUntil({ timeoutMs: Infinity, signal }, () => isListening(home, record));
    await this.awaitEtcd(() => checkUser(home, request, options), signal);
    refuseOverlap(home, record.name);
    const warning = prefixWarning(request.etcd.prefix ?? PREFIX);
    if (warning !== null) this.log('warn', warning);
    for (const { message } of await findEtcdAdvice(home, record.name)) this.log('warn', message);
    signal.throwIfAborted();
    this.log(
      'info',
      `Applications can connect to ${schemeOf(record.tls)}://${LOOPBACK}:${record.members[0]?.clientPort}`,
    );
  }

  private async awaitEtcd<T>(check: () => Promise<T>, signal = this.options.signal): Promise<T> {
    for (;;) {
      try {
        return await check();
      } catch (error) {
        signal.throwIfAborted();
        if (!isOperatingError(error) || isRefusal(error)) throw error;
        // The time that an attempt has taken does not make it another obstacle.
        const obstacle = error.message.replace(/\d+ ms/g, '');
        if (obstacle !== this.lastObstacle) this.log('warn', `Waiting for etcd. ${error.message}`);
        this.lastObstacle = obstacle;
      }
      await this.home.machine.sleep(RETRY_MS, signal);
    }
  }

  /** The lines have the form of the gateway's own, so that a collector of logs reads both. */
  private log(level: 'info' | 'warn', msg: string): void {
    this.options.onLog(`${JSON.stringify({ level, time: Date.now(), node: GATEWAY, msg })}\n`);
  }
}

function isRefusal(error: unknown): boolean {
  return error instanceof UserError && REFUSALS.includes(error.code);
}
