/** The further programs that a plan can name. */

import type { Client, ClientWorld } from '../clients/client.js';

export const PROGRAM_NAMES: readonly string[] = [];

export function startPrograms(_world: ClientWorld): readonly Client[] {
  return [];
}
