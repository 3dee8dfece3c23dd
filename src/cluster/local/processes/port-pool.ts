/** Decides which ports a cluster may take: those that no program uses, that no cluster of its home has, and that none of another home keeps. */

import { basename, dirname } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import type { PortClaims } from '../machine.js';
import { kindOf } from '../registry/cluster-kind.js';
import { readClusterRecord } from '../registry/cluster-record.js';
import { knownEndpoint } from '../registry/endpoint-file.js';
import { Home } from '../registry/home.js';
import { readLock } from '../registry/operation-lock.js';
import { type PortSource, portsOf } from '../registry/ports.js';
import { RESERVATIONS_LOCK, readReservation } from '../registry/reservations.js';
import { keepsPorts } from './kept-ports.js';
import { type Claimant, portsOfOthers } from './port-users.js';

export class PortPool implements PortSource {
  private readonly skipped: Set<number>;
  private readonly claims: PortClaims;

  constructor(
    private readonly home: Home,
    name: string,
    avoid: Iterable<number> = [],
  ) {
    this.skipped = new Set([...portsOfOthers(home, name), ...avoid]);
    this.claims = home.machine.portClaims(home.clusterFolder(name));
  }

  isReserved(port: number): boolean {
    return (
      this.skipped.has(port) ||
      this.claims
        .rivals(port)
        .map((folder) => ({
          home: new Home(dirname(dirname(folder)), this.home.machine),
          name: basename(folder),
        }))
        .some((rival) => needs(rival, port))
    );
  }

  /** A cluster of another home that claims the port, and still needs it. */
  rivalFor(port: number): Claimant | undefined {
    return this.claims
      .rivals(port)
      .map((folder) => ({
        home: new Home(dirname(dirname(folder)), this.home.machine),
        name: basename(folder),
      }))
      .find((rival) => rival.home.folder !== this.home.folder && needs(rival, port));
  }

  /** The caller holds the operation lock of the cluster, or that of reservations, until it has saved the port. */
  async take(port: number): Promise<boolean> {
    if (this.isReserved(port)) return false;
    // Each cluster looks again after its own claim. So if two claim a port at once, at least one of them gives way.
    this.claims.add(port);
    // The probe comes last, because it occupies the port for a moment.
    const isTaken = !this.isReserved(port) && (await this.home.machine.isPortFree(port));
    if (!isTaken) this.claims.remove(port);
    this.skipped.add(port);
    return isTaken;
  }
}

/** A cluster whose files cannot be read keeps its ports. */
function needs({ home, name }: Claimant, port: number): boolean {
  // The locks are read first, because a cluster saves its ports before it releases its lock.
  const isNeeded = attempt(
    () =>
      [name, RESERVATIONS_LOCK].some((lock) => readLock(home, lock)?.stale === false) ||
      portsKeptBy({ home, name }).includes(port) ||
      readReservation(home, name)?.port === port,
  );
  return isNeeded ?? true;
}

function portsKeptBy({ home, name }: Claimant): readonly (number | undefined)[] {
  const record = readClusterRecord(home, name);
  if (record !== null && !keepsPorts(home, record)) return kindOf(record).immovablePorts;
  return [...(record?.members.flatMap(portsOf) ?? []), knownEndpoint(home, name)?.port];
}
