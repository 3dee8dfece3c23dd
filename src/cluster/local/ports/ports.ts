/**
 * The one place that gives a cluster its ports and takes them back. It may have a port that no program uses, that no cluster of its home
 * has, and that none of another home keeps. Another program may still take the port before a node binds it.
 */

import { basename, dirname } from 'node:path';
import { attempt, UserError, usageError } from '../../../base/errors/user-error.js';
import { type ClusterSettings, PORT_MAX, PORT_MIN } from '../../../contracts/settings/cluster-settings.js';
import type { PortClaims } from '../machine.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, idsOf, type MemberAddress } from '../registry/cluster-record.js';
import { Home } from '../registry/home.js';
import {
  firstPortOf,
  LOOPBACK,
  NO_PORT,
  PORT_DISTANCE,
  PORTS_OF_NODE_MAX,
  portsOf,
} from '../registry/node-ports.js';
import { findSetting } from '../settings/settings-sources.js';
import { type Claimant, describeReservation, keptFile, needsPort, portsOfOthers } from './port-owners.js';

/** How often a start chooses other ports after that has happened. */
export const PORT_ATTEMPTS_MAX = 5;
/** The ports of temporary clusters are above those of the others, and below those that systems assign to outgoing connections. */
const FIRST_BLOCK_PORT = 10_000;
/** Enough for the client ports of the largest cluster and of nodes that join it. Its other ports are higher up. */
const BLOCK_PORTS = 20;
const BLOCKS_SIDE_BY_SIDE = PORT_DISTANCE / BLOCK_PORTS;
const ROW_PORTS = PORTS_OF_NODE_MAX * PORT_DISTANCE;

export interface PortBlock {
  readonly firstPort: number;
  release(): void;
}

/** All ports that a cluster may need because its user has chosen them, with room for nodes that join. */
export function chosenPorts({ 'base-port': base, port }: ClusterSettings): readonly (number | undefined)[] {
  if (base === undefined) return [port];
  const row = Array.from({ length: ROW_PORTS }, (_, distance) => distance);
  return [
    port,
    ...row.filter((distance) => distance % PORT_DISTANCE < BLOCK_PORTS).map((distance) => base + distance),
  ];
}

/** It serves one decision. The caller holds the operation lock of the cluster, or that of reservations, until it has saved the ports. */
export class Ports {
  private skipped: Set<number | undefined> | undefined;
  private readonly claims: PortClaims;

  constructor(
    private readonly home: Home,
    private readonly name: string,
    private readonly avoid: Iterable<number | undefined> = [],
  ) {
    this.claims = home.machine.portClaims(home.clusterFolder(name));
  }

  /** The first free port from `first` on. No port is given twice. */
  async next(first: number): Promise<number> {
    for (let port = first; port <= PORT_MAX; port += 1) if (await this.take(port)) return port;
    throw new UserError('NO_FREE_PORT', `No free port at or above ${first}.`);
  }

  /** The next free ports for each purpose. */
  async forNodes(ids: readonly string[], first: number, runsEtcd: boolean): Promise<MemberAddress[]> {
    return addressesOf(ids, runsEtcd, (offset) => this.next(first + offset));
  }

  /** Exactly the ports that start at `base`. Throws `PORT_TAKEN`. */
  async requireForNodes(ids: readonly string[], base: number, runsEtcd: boolean): Promise<MemberAddress[]> {
    const most = PORT_MAX - (runsEtcd ? 0 : PORT_DISTANCE) - ids.length + 1;
    const range = `between ${PORT_MIN} and ${most} for ${ids.length} nodes`;
    if (base < PORT_MIN || base > most)
      throw usageError('BAD_PORT', `--base-port must be ${range}, not ${base}.`);
    const members = await addressesOf(ids, runsEtcd, async (offset, place) => base + offset + place);
    for (const port of members.flatMap(portsOf))
      await this.require(port, 'Choose another --base-port, or leave it out to use the next free ports.');
    return members;
  }

  /** For a port that the user has chosen, whatever other homes claim. Throws `PORT_TAKEN`. */
  async require(port: number, hint = 'Choose another --port.'): Promise<void> {
    const isReserved = portsOfOthers(this.home, this.name).has(port);
    if (!isReserved && (await this.home.machine.isPortFree(port))) return;
    const reason = isReserved ? describeReservation(this.home, port) : 'another program is listening there';
    throw new UserError('PORT_TAKEN', `Port ${port} is taken: ${reason}.`, hint);
  }

  /** The same cluster on the next free ports. Its `immovablePorts` stay. */
  async moveNodes(record: ClusterRecord): Promise<ClusterRecord> {
    const { immovablePorts: kept, runsEtcd } = kindOf(record);
    for (const port of kept) this.unavailable.add(port);
    const moved = await this.forNodes(idsOf(record), firstPortOf(record.members), runsEtcd);
    const members = record.members.map((member, place) => ({
      ...member,
      ...moved[place],
      ...(kept.includes(member.peerPort) && { peerPort: member.peerPort }),
    }));
    return { ...record, members };
  }

  /**
   * Where a temporary cluster looks for its ports, so that no other one of this machine takes those of a killed node. The block
   * belongs to the process that listens on the port before it, so the system frees it when that process ends for any reason.
   */
  async takeBlock(): Promise<PortBlock> {
    const { source, value } = findSetting(this.home, process.env, 'base-port');
    const start = source === 'built-in' ? FIRST_BLOCK_PORT : Number(value);
    for (let number = 0; ; number += 1) {
      const rows = Math.floor(number / BLOCKS_SIDE_BY_SIDE);
      const port = start + rows * ROW_PORTS + (number % BLOCKS_SIDE_BY_SIDE) * BLOCK_PORTS;
      if (port > PORT_MAX - ROW_PORTS)
        throw new UserError('NO_FREE_PORT', `No free ports for a temporary cluster at or above ${start}.`);
      const release = this.isReserved(port) ? null : await this.home.machine.holdPort(port);
      if (release !== null) return { firstPort: port + 1, release };
    }
  }

  /** Towards other homes, a cluster keeps its ports from the start of a node until `down`, or until it rests. */
  keep({ members }: ClusterRecord): void {
    attempt(() => this.home.machine.save(keptFile(this.home, this.name), '', { sync: 'nothing' }));
    // Ports that the user has chosen have no claims yet, and a restart of the machine may have deleted the others.
    this.claim(members.flatMap(portsOf));
  }

  release(record: ClusterRecord): void {
    attempt(() => this.home.machine.remove(keptFile(this.home, this.name)));
    this.claims.removeAll(kindOf(record).immovablePorts);
  }

  /** Look for rivals only afterwards. Then, if two clusters claim a port at once, at least one of them gives way. */
  claim(ports: readonly number[]): void {
    for (const port of ports) this.claims.add(port);
  }

  disclaim(ports: readonly number[]): void {
    for (const port of ports) this.claims.remove(port);
  }

  /** A cluster of another home that claims the port, and still needs it. */
  rivalFor(port: number): Claimant | undefined {
    return this.rivals(port).find(({ home }) => home.folder !== this.home.folder);
  }

  isReserved(port: number): boolean {
    return this.unavailable.has(port) || this.rivals(port).length > 0;
  }

  async take(port: number): Promise<boolean> {
    if (this.isReserved(port)) return false;
    this.claim([port]);
    // The probe comes last, because it occupies the port for a moment.
    const isTaken = !this.isReserved(port) && (await this.home.machine.isPortFree(port));
    if (!isTaken) this.disclaim([port]);
    this.unavailable.add(port);
    return isTaken;
  }

  private get unavailable(): Set<number | undefined> {
    this.skipped ??= new Set([...portsOfOthers(this.home, this.name), ...this.avoid]);
    return this.skipped;
  }

  private rivals(port: number): readonly Claimant[] {
    return this.claims
      .rivals(port)
      .map((path) => ({ home: new Home(dirname(dirname(path)), this.home.machine), name: basename(path) }))
      .filter((rival) => needsPort(rival, port));
  }
}

/** `offset` is the distance of a purpose from the ports for clients, and `place` that of a node from the first one. */
async function addressesOf(
  ids: readonly string[],
  runsEtcd: boolean,
  choose: (offset: number, place: number) => Promise<number>,
): Promise<MemberAddress[]> {
  const members = ids.map((id) => ({ id, host: LOOPBACK, clientPort: 0, peerPort: NO_PORT }));
  for (const [purpose, field] of ['clientPort', ...(runsEtcd ? [] : ['peerPort'])].entries())
    for (const [place, member] of members.entries())
      Object.assign(member, { [field]: await choose(purpose * PORT_DISTANCE, place) });
  return members;
}
