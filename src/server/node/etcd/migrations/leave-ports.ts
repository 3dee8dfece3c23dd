/**
 * Moves a local etcd from TCP ports to sockets. The addresses of the members are in etcd's own data, and only a majority can change
 * them, so the members have to meet at their former ports once more. etcd cannot close a port while it runs, so it listens only on its
 * sockets from the start, and its node passes on what arrives at the port.
 *
 * The leader then commits the socket of every member, also of one that is down, and writes `PORTS_LEFT_FILE`. With that, all nodes close
 * their ports for good. Each step can be repeated. A member that has missed them needs no port, because the leader connects to it.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect, createServer, type ListenOptions, type NetConnectOpts, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../../base/errors/user-error.js';
import {
  callEtcd,
  type EtcdPlace,
  isEtcdLeader,
  type MemberList,
} from '../../../../base/process/call-etcd.js';
import { processScheduler } from '../../../../base/system/process-timeouts.js';
import { replaceFile } from '../../../../base/system/replace-file.js';
import type {
  FormerPorts,
  MemberAddress,
  NodeConfiguration,
} from '../../../../contracts/configuration/configuration.js';
import {
  etcdUrlsOf,
  formerPeerUrl,
  LEAVING_SNAPSHOT_ENTRIES,
  PORTS_LEFT_FILE,
  socketOf,
} from '../../../../contracts/configuration/etcd-sockets.js';
import { Admission } from '../../../../door/admission/admission.js';
import { Refusals } from '../../../../door/admission/refusals.js';
import { canTellUsers, SystemOwners } from '../../../../door/owner/system-owners.js';
import { openPort } from '../../process/fatal-error.js';
import type { NodeLog } from '../../process/node-log.js';
import type { Teardown } from '../../process/teardown.js';
import { withGatewaysHeld } from '../hold-gateways.js';

const LOOK_MS = 25;
const ASK_MS = 100;
/** Enough for all nodes to see the file, and for the members to connect again. */
const RECONNECT_MS = 6 * LOOK_MS;

interface MovingNode {
  readonly clusterFolder: string;
  readonly configuration: NodeConfiguration;
  readonly log: NodeLog;
  readonly self: MemberAddress;
  readonly teardown: Teardown;
}

/** Resolves once the former port for peers is open, if it is needed, and does the rest in the background. Throws `PORT_TAKEN`. */
export async function leavePorts(node: MovingNode, former: FormerPorts): Promise<void> {
  if (existsSync(PORTS_LEFT_FILE)) return;
  const { log, self, teardown } = node;
  const done = new AbortController();
  teardown.add(() => done.abort());
  const own = former.members.find(({ id }) => id === self.id);
  if (own === undefined) return;

  const left = untilPortsAreLeft(done.signal);
  if (former.members.length > 1) {
    const admission = await admissionOf(node);
    const socket = { path: socketOf(etcdUrlsOf(own.id).peer) };
    await openPort(own.peerPort, () =>
      forward({ host: own.host, port: own.peerPort }, socket, left, admission),
    );
  }
  void commitAsLeader(node, former, done.signal);
  void left.then(() => {
    if (!done.signal.aborted) log.info({}, 'etcd has left its ports, and now uses only its sockets');
    done.abort();
  });
}

/** Also resolves with `signal`. */
async function untilPortsAreLeft(signal: AbortSignal): Promise<void> {
  while (!signal.aborted && !existsSync(PORTS_LEFT_FILE)) await sleep(LOOK_MS);
}

/** etcd drops a change of its members while another one is under way, so only one node makes them. */
async function commitAsLeader(node: MovingNode, former: FormerPorts, signal: AbortSignal): Promise<void> {
  const { configuration, log, self } = node;
  const own = { folder: '.', socket: socketOf(etcdUrlsOf(self.id).client) };
  for (; !signal.aborted; await sleep(ASK_MS)) {
    // A member answers only once it has found a majority.
    if (!(await isEtcdLeader(own).catch(() => false))) continue;
    try {
      const { members = [] } = await callEtcd<MemberList>(own, 'cluster/member/list');
      const changes = members.flatMap(({ ID, name, peerURLs }) => {
        const member = former.members.find((one) => one.id === name || peerURLs.includes(formerPeerUrl(one)));
        return member === undefined ? [] : { ID, peerURLs: [etcdUrlsOf(member.id).peer] };
      });
      for (const change of changes) await callEtcd(own, 'cluster/member/update', change);
      await causeSnapshots(own);
      // The ports take the connections between the members with them, and so any write that is on its way to the leader.
      await withGatewaysHeld(configuration.members, configuration, async () => {
        replaceFile(PORTS_LEFT_FILE, '', { flush: true, mode: 0o600, suffix: self.id });
        await sleep(RECONNECT_MS);
      });
      return;
    } catch (error) {
      if (!signal.aborted) log.warn({ reason: errorMessage(error) }, 'etcd could not leave its ports yet');
      await sleep(configuration.electionTimeoutMs);
    }
  }
}

/**
 * A member that starts takes the addresses from its snapshot and its log, and calls them at once. So it needs a snapshot after the
 * change, or it would trust whoever has the former ports by then. These entries change no key, and etcd accepts them when it is full.
 */
async function causeSnapshots(place: EtcdPlace): Promise<void> {
  const nothing = { key: btoa(`absent-${randomUUID()}`) };
  await Promise.all(
    Array.from({ length: LEAVING_SNAPSHOT_ENTRIES + 1 }, () => callEtcd(place, 'kv/deleterange', nothing)),
  );
}

/** Passes on the connections to `from`. At `end`, it stops listening and closes them. */
async function forward(
  from: ListenOptions,
  to: NetConnectOpts,
  end: Promise<unknown>,
  admission: Admission | null,
): Promise<void> {
  const open = new Set<Socket>();
  const server = createServer({ noDelay: true }, async (socket) => {
    open.add(socket.on('error', () => undefined).once('close', () => open.delete(socket)));
    if (admission !== null && (await admission.admit(socket)) === null) return;
    pipeline(socket, connect({ ...to, noDelay: true }), socket, () => undefined);
  });
  await once(server.listen({ ...from, exclusive: true }), 'listening');
  void end.then(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
}

/** Without a majority, the port stays open. Where the system cannot tell users apart, the members could otherwise never meet. */
async function admissionOf({ clusterFolder, configuration, log }: MovingNode): Promise<Admission | null> {
  if (!(await canTellUsers())) return null;
  const owners = new SystemOwners(clusterFolder, () => ({ clusterSecret: configuration.clusterSecret }));
  return new Admission({
    scheduler: processScheduler,
    refusals: new Refusals(processScheduler, (message) => log.warn({}, `the former port of etcd ${message}`)),
    owners: () => owners,
    tls: () => null,
    deniedLine: () => '',
  });
}
