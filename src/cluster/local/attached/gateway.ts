/** Starts the gateway to an attached cluster when it is needed, since it stops when no one uses it. */

import { hasCode, type UserError } from '../../../base/errors/user-error.js';
import { announcementIn } from '../../../contracts/liveness/script-files.js';
import type { EtcdReport } from '../../../contracts/report/etcd-report.js';
import { readNodeProcess } from '../processes/node-files.js';
import { gatewayDownError, isSupervised } from '../registry/cluster-kind.js';
import { type ClusterRecord, type MemberAddress, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { portsOf } from '../registry/node-ports.js';
import { credentialsOf } from '../registry/password.js';
import { saveClusterRecord } from '../registry/registry.js';

/** The name of its node. */
export const GATEWAY = 'gateway';

const START_MS_MAX = 10_000;
/** How long a command waits for a supervisor to restart the gateway. */
const RESTART_MS_MAX = 5000;
/** How long a new gateway may take to reach etcd. */
const CONNECT_MS_MAX = 3000;
/** A gateway that is too busy to answer does not stop, either. */
const GREETING_MS_MAX = 500;

/** Resolves once the gateway answers clients. A new one gets a moment to reach etcd, too. */
export async function ensureGateway(home: Home, cluster: string): Promise<void> {
  const record = requireClusterRecord(home, cluster);
  const isUp = isSupervised(record)
    ? await isListening(home, record)
    : isRunning(home, cluster) && (await remainsRunning(home, cluster));
  if (isUp || (await isOutOfSight(home, cluster))) return;
  if (!isSupervised(record)) await startGateway(home, cluster);
  else if (!(await home.machine.pollUntil({ timeoutMs: RESTART_MS_MAX }, () => isListening(home, record))))
    throw gatewayDownError(record);
  await awaitMembers(home, cluster);
}

export async function isGatewayDown(home: Home, record: ClusterRecord): Promise<boolean> {
  return !(await isListening(home, record)) && !(await isOutOfSight(home, record.name));
}

export async function isListening(home: Home, { members: [member], name }: ClusterRecord): Promise<boolean> {
  const process = readNodeProcess(home, name, GATEWAY);
  if (member === undefined || process === null || home.machine.stateOf(process) === 'ended') return false;
  return home.machine.acceptsConnections(member.host, member.clientPort, GREETING_MS_MAX);
}

/** One in another container cannot be replaced, but its port may be in reach. */
async function isOutOfSight(home: Home, cluster: string): Promise<boolean> {
  const { findOutOfSight } = await import('../processes/out-of-sight.js');
  return (await findOutOfSight(home, cluster)).size > 0;
}

async function startGateway(home: Home, cluster: string): Promise<void> {
  const { actOnNodes } = await import('../nodes/node-actions.js');
  const start = async (): Promise<void> => {
    await actOnNodes(home, cluster, 'start', GATEWAY, { timeoutMs: START_MS_MAX });
  };
  try {
    await start();
  } catch (error) {
    if (!hasCode(error, 'PORT_TAKEN')) throw error;
    await moveGateway(home, cluster, error);
    await start();
  }
}

async function awaitMembers(home: Home, cluster: string): Promise<void> {
  const { queryNode } = await import('../state/node-probe.js');
  const record = requireClusterRecord(home, cluster);
  await home.machine.pollUntil({ timeoutMs: CONNECT_MS_MAX }, async () => {
    const reports = await Promise.all(record.members.map((member) => queryNode(home, record, member)));
    return reports.some(
      (report) => report !== 'wrong password' && report?.engine === 'etcd' && knowsMembers(report),
    );
  });
}

function isRunning(home: Home, cluster: string): boolean {
  const process = readNodeProcess(home, cluster, GATEWAY);
  return (
    process !== null &&
    process.isStopping !== true &&
    !home.machine.isEnding(process) &&
    home.machine.stateOf(process) === 'running'
  );
}

/** A connection keeps the gateway from stopping for a while, unless it has already begun to stop. */
async function remainsRunning(home: Home, cluster: string): Promise<boolean> {
  const record = requireClusterRecord(home, cluster);
  const { withWatchdog } = await import('../state/node-probe.js');
  const options = { ...credentialsOf(record), timeoutMs: GREETING_MS_MAX };
  const greet = async (member: MemberAddress): Promise<void> => {
    const isFree = (): boolean => announcementIn(home.nodeFolder(cluster, member.id)) === null;
    const connection = await withWatchdog(home, member.id, GREETING_MS_MAX, isFree, (signal) =>
      home.machine.connectToNode(member, { ...options, signal }),
    ).catch(() => null);
    connection?.close();
  };
  await Promise.all(record.members.map(greet));
  return isRunning(home, cluster);
}

function knowsMembers({ connecting, etcdMembers, rejected }: EtcdReport): boolean {
  return rejected || (!connecting && etcdMembers.some(({ reachable }) => reachable));
}

/** Another program may have taken the port while the gateway did not run. Applications rely on the port of one that is kept. */
async function moveGateway(home: Home, cluster: string, error: UserError): Promise<void> {
  const record = requireClusterRecord(home, cluster);
  if (record.attached === undefined || record.attached.isGatewayKept) throw error;
  const { Ports } = await import('../ports/ports.js');
  saveClusterRecord(home, await new Ports(home, cluster, record.members.flatMap(portsOf)).moveNodes(record));
}
