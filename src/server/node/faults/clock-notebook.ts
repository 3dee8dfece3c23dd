/** Notes for the past how wrong the clock of this node is while it leads. Without a fault of the clock, it writes nothing. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../../../base/system/replace-file.js';
import { CLOCK_NOTES_FILE, type ClockNote, parseClockNotes } from '../../../contracts/past/clock-notes.js';
import { ENGINES, hasPast } from '../../../contracts/report/engines.js';
import type { Engine } from '../../replica/contract/engine.js';
import type { EventFeed } from '../../replica/services/feeds/event-feed.js';
import type { NodeLog } from '../process/node-log.js';
import type { ClockFaults } from './clock-faults.js';
import type { NodeFaults } from './node-faults.js';

/** Older notes are dropped, so that endless random faults do not fill the disk. */
const NOTES_MAX = 1000;

interface Dependencies {
  readonly configuration: { readonly dataFolder: string };
  readonly clock: Pick<ClockFaults, 'aheadMs' | 'rate'>;
  readonly events: EventFeed;
  readonly faults: NodeFaults;
  readonly log: NodeLog;
}

/** Takes a note when this node begins to lead, and when its clock changes while it leads. */
export function keepClockNotes(
  engine: Engine,
  { clock, configuration, events, faults, log }: Dependencies,
): void {
  if (!hasPast({ traits: ENGINES[engine.kind], sharding: engine.shards })) return;
  // This is the term of the last note, if the clock was wrong then.
  let wrongInTerm: number | null = null;
  const note = (term: number, afterIndex: number): void => {
    const [aheadMs, rate] = [Math.round(clock.aheadMs()), clock.rate];
    const isWrong = aheadMs !== 0 || rate !== 1;
    if (!isWrong && wrongInTerm !== term) return;
    wrongInTerm = isWrong ? term : null;
    save(
      join(configuration.dataFolder, CLOCK_NOTES_FILE),
      { term, afterIndex, atMs: Date.now(), aheadMs, rate },
      log,
    );
  };
  events.subscribe((event) => {
    if (event.type === 'roleChanged' && event.to === 'leader') note(event.term, 0);
  });
  faults.subscribe(() => {
    const status = engine.status();
    if (status.engine === 'raft' && status.role === 'leader') note(status.term, status.lastLogIndex);
  });
}

function save(file: string, note: ClockNote, log: NodeLog): void {
  try {
    const earlier = existsSync(file) ? parseClockNotes(readFileSync(file, 'utf8')) : [];
    replaceFile(file, JSON.stringify([...earlier, note].slice(-NOTES_MAX)), { mode: 0o600, suffix: 'new' });
  } catch (error) {
    log.warn({ reason: String(error) }, 'could not note the fault of the clock for the history');
  }
}
