/** Notes for the past how wrong the clock of this node is while it leads. Without a fault of the clock, it writes nothing. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../../../base/system/replace-file.js';
import { CLOCK_NOTES_FILE, type ClockNote, parseClockNotes } from '../../../contracts/past/clock-notes.js';
import type { NodeLog } from '../process/node-log.js';
import type { ClockFaults } from './clock-faults.js';

/** Older notes are dropped, so that endless random faults do not fill the disk. */
const NOTES_MAX = 1000;

export class ClockNotebook {
  private readonly file: string;
  /** The term of the last note, if the clock was wrong then. */
  private wrongInTerm: number | null = null;

  constructor(
    dataFolder: string,
    private readonly clock: Pick<ClockFaults, 'aheadMs' | 'rate'>,
    private readonly log: NodeLog,
  ) {
    this.file = join(dataFolder, CLOCK_NOTES_FILE);
  }

  /** Call it when this node begins to lead, and when its clock changes while it leads. Never throws. */
  note(term: number, afterIndex: number): void {
    const { clock, file } = this;
    const note: ClockNote = {
      term,
      afterIndex,
      atMs: Date.now(),
      aheadMs: Math.round(clock.aheadMs()),
      rate: clock.rate,
    };
    const isWrong = note.aheadMs !== 0 || note.rate !== 1;
    if (!isWrong && this.wrongInTerm !== term) return;
    this.wrongInTerm = isWrong ? term : null;
    try {
      const earlier = existsSync(file) ? parseClockNotes(readFileSync(file, 'utf8')) : [];
      replaceFile(file, JSON.stringify([...earlier, note].slice(-NOTES_MAX)), { mode: 0o600, suffix: 'new' });
    } catch (error) {
      this.log.warn({ reason: String(error) }, 'could not note the fault of the clock for the history');
    }
  }
}
