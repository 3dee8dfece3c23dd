/** Reads from the files of clusters whose a port is, so that no other takes it and no error blames another program for it. */

import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { visible } from '../../../base/text/printable.js';
import { findNodeProcesses } from '../processes/process-table.js';
import { kindOf, removalCommand } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  listClusterNames,
  readableRecords,
  readClusterRecord,
} from '../registry/cluster-record.js';
import { ENDPOINT, knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { portsOf } from '../registry/node-ports.js';
import { readLock } from '../registry/operation-lock.js';
import { RESERVATIONS_LOCK, readReservation, reservedPorts } from '../registry/reservations.js';

/** Several clusters can have a port in their files, so only a living process counts. Null if none but `except` has one. */
export function clusterListeningOn(home: Home, port: number, except: string): ClusterRecord | null {
  const processes = findNodeProcesses(home);
  const listens = (record: ClusterRecord): boolean =>
    processes.some(({ cluster, node }) => cluster === record.name && node === partWith(home, record, port));
  return readableRecords(home).find((record) => record.name !== except && listens(record)) ?? null;
}

/** Clusters keep their ports, so those of stopped clusters are not free either. Nor are those of endpoints, present or reserved. */
export function portsOfOthers(home: Home, name: string): Set<number> {
  const others = readableRecords(home).filter((record) => record.name !== name);
  const endpoints = listClusterNames(home).flatMap((one) => knownEndpoint(home, one)?.port ?? []);
  return new Set([
    ...endpoints,
    ...reservedPorts(home, name),
    ...others.flatMap(({ members }) => members.flatMap(portsOf)),
  ]);
}

/** Why a new node cannot have a port that is in the files of a cluster. Stopping that cluster would not help. */
export function describeReservation(home: Home, port: number): string {
  const owner = readableRecords(home).find((record) => partWith(home, record, port) !== undefined);
  return `it belongs to ${owner === undefined ? 'another of your clusters' : nameListener(owner)}, which keeps it even while stopped`;
}

/** What has the port in this home, whether it runs or not. */
export function nameOwner(home: Home, port: number): string | undefined {
  const owner = readableRecords(home).find((record) => partWith(home, record, port) !== undefined);
  if (owner !== undefined) return nameListener(owner);
  return reservedPorts(home, '').includes(port) ? 'an address that "conclave env" has reserved' : undefined;
}

export function nameClaimant({ home, name }: Claimant): string {
  return `the cluster "${visible(name)}" in the home folder ${visible(home.folder)}`;
}

export function nameListener(cluster: ClusterRecord | null): string {
  if (cluster === null) return 'another program';
  const checkout = cluster.project === undefined ? '' : ` of the checkout ${visible(cluster.project.folder)}`;
  return `your cluster "${cluster.name}"${checkout}`;
}

/** It names even the cluster `default`, because the user's environment may select the one that needs the port. */
export function stopAdvice(cluster: ClusterRecord): string {
  if (cluster.attached !== undefined) return `To stop its gateway: ${removalCommand(cluster)}`;
  const loss = cluster.ephemeral ? ', which is ephemeral and would lose its data' : '';
  return `To stop "${cluster.name}"${loss}: conclave down -c ${cluster.name}`;
}

/** The name of a node, or `ENDPOINT`. */
function partWith(home: Home, { members, name }: ClusterRecord, port: number): string | undefined {
  if (knownEndpoint(home, name)?.port === port) return ENDPOINT;
  return members.find((member) => portsOf(member).includes(port))?.id;
}

export interface Claimant {
  readonly home: Home;
  readonly name: string;
}

/** A cluster whose files cannot be read keeps its ports. */
export function needsPort({ home, name }: Claimant, port: number): boolean {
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

/** A cluster keeps its ports until `down`, which leaves no process on record, not even a killed one. */
export function keepsPorts(home: Home, { members, name }: ClusterRecord): boolean {
  const parts = [ENDPOINT, ...members.map(({ id }) => id)];
  return (
    home.machine.isThere(keptFile(home, name)) ||
    parts.some((id) => home.machine.isThere(home.nodeProcessFile(name, id)))
  );
}

/** Tells a cluster whose nodes were stopped one by one from one that is down. */
export function keptFile(home: Home, name: string): string {
  return join(home.clusterFolder(name), 'ports-kept');
}
