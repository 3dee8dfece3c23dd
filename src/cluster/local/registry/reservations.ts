/** The addresses that `env` has handed out for clusters that do not exist yet. The first start of each takes its address over. */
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

export function reservedPorts(home: Home, except: string): readonly number[] {
  return allReservations(home).flatMap(([name, { folder, port }]) =>
    name !== except && attempt(() => home.machine.factsOf(folder)) ? port : [],
  );
}

function allReservations(home: Home): readonly (readonly [name: string, reservation: Reservation])[] {
  return home.machine.listFolder(home.reservationsFolder).flatMap((file) => {
    const name = basename(file, '.json');
    const reservation = attempt(() => readReservation(home, name));
    return reservation ? [[name, reservation] as const] : [];
  });
}

/** Also forgets those of checkouts that are gone. */
export function saveReservation(home: Home, name: string, reservation: Reservation): void {
  for (const [other, { folder }] of allReservations(home))
    if (!attempt(() => home.machine.factsOf(folder))) removeReservation(home, other);
  writeJson(home, fileOf(home, name), { version: FORMATS.reservation.version, ...reservation });
}

export function removeReservation(home: Home, name: string): void {
  home.machine.remove(fileOf(home, name));
  home.machine.removeIfEmpty(home.reservationsFolder);
}

function fileOf(home: Home, name: string): string {
  return join(home.reservationsFolder, `${name}.json`);
}
