/** The further programs that a plan can name. */

import { ENGINES, hasOwnLog } from '../../../../contracts/report/engines.js';
import type { Plan } from '../../plan.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { startBallots } from './ballots.js';
import { startDatabases } from './databases.js';
import { startDrains } from './drains.js';
import { startEvents } from './events.js';
import { startInspector } from './inspector.js';
import { startKeys } from './keys.js';
import { startLocks } from './locks.js';
import { startPauses } from './pauses.js';
import { startRudeClients } from './rude-clients.js';
import { startScripts } from './scripts.js';
import { startSubscribers } from './subscribers.js';
import { startWatches } from './watches.js';

interface Kind {
  start(world: ClientWorld): readonly Client[];
  /** Whether it needs nodes that apply a log of their own, or nodes that do not. Default: either will do. */
  readonly needsLog?: boolean;
}

const PROGRAMS: Readonly<Record<string, Kind>> = {
  locks: { start: startLocks },
  watches: { start: startWatches, needsLog: true },
  subscribers: { start: startSubscribers, needsLog: true },
  keys: { start: startKeys },
  pauses: { start: startPauses },
  events: { start: startEvents },
  inspector: { start: startInspector },
  'rude clients': { start: startRudeClients },
  databases: { start: startDatabases },
  scripts: { start: startScripts },
  ballots: { start: startBallots, needsLog: false },
  drains: { start: startDrains },
};

export const PROGRAM_NAMES: readonly string[] = Object.keys(PROGRAMS);

/** The names of those that the engine of the plan can serve. */
export function programsFor({ engine }: Plan): readonly string[] {
  return PROGRAM_NAMES.filter((name) => PROGRAMS[name]?.needsLog !== !hasOwnLog(ENGINES[engine]));
}

export function startPrograms(world: ClientWorld): readonly Client[] {
  return programsFor(world.plan).flatMap((name) =>
    world.connections.programs?.includes(name) ? (PROGRAMS[name]?.start(world) ?? []) : [],
  );
}
