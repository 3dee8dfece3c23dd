/** The operations on the data that a plan can name. */

import type { Client, ClientWorld } from '../clients/client.js';

export const OPERATION_NAMES: readonly string[] = [];

export function startOperations(_world: ClientWorld): readonly Client[] {
  return [];
}
