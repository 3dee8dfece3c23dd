/**
 * The addresses that `env` has handed out for clusters that do not exist yet. The first start of each takes its address over. A
 * project whose cluster was deleted has only its folder here, so that the name still leads to its file.
 */
import { basename, join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Home } from './home.js';
import { writeJson } from './write-whole.js';

/** No cluster can have this name. */
export const RESERVATIONS_LOCK = '.reservations';

export interface Reservation {
  /** The checkout. Once it is gone, the port is free again. */
  readonly folder: string;
  readonly port: number;
  /** For the case that the cluster gets a generated password. */
  readonly password: string;
}

/** Null if there is none. A damaged one counts as none, because `env` can simply make another. */
export function readReservation(home: Home, name: string): Reservation | null {
  const file = fileOf(home, name);
  const parsed = attempt(() => home.machine.readJson(file));
  checkFormat('reservation', file, parsed);
  const { folder, password, port } = Object(parsed);
  return typeof folder === 'string' && typeof password === 'string' && Number.isInteger(port)
    ? { folder, password, port }
    : null;
}

export function reservedFolder(home: Home, name: string): string | undefined {
  const { folder } = Object(attempt(() => home.machine.readJson(fileOf(home, name))));
  return typeof folder === 'string' ? folder : undefined;
}

export function reservedPorts(home: Home, except: string): readonly number[] {
  return reservedNames(home).flatMap((name) => {
    const reservation = name === except ? null : attempt(() => readReservation(home, name));
    return reservation && attempt(() => home.machine.factsOf(reservation.folder)) ? reservation.port : [];
  });
}

function reservedNames(home: Home): readonly string[] {
  return home.machine.listFolder(home.reservationsFolder).map((file) => basename(file, '.json'));
}

/** Also forgets those of checkouts that are gone. */
export function saveReservation(
  home: Home,
  name: string,
  reservation: Reservation | Pick<Reservation, 'folder'>,
): void {
  for (const other of reservedNames(home)) {
    const folder = reservedFolder(home, other);
    if (folder !== undefined && !attempt(() => home.machine.factsOf(folder))) removeReservation(home, other);
  }
  writeJson(home, fileOf(home, name), { version: FORMATS.reservation.version, ...reservation });
}

export function removeReservation(home: Home, name: string): void {
  home.machine.remove(fileOf(home, name));
  home.machine.removeIfEmpty(home.reservationsFolder);
}

function fileOf(home: Home, name: string): string {
  return join(home.reservationsFolder, `${name}.json`);
}
