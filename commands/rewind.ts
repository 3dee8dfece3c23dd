/** `conclave rewind`. */

import { custom } from '@oclif/core/args';
import { processHost } from '../src/base/system/process-host.js';
import { markStep } from '../src/base/system/step.js';
import { toJsonField } from '../src/base/text/binary-text.js';
import { formatCount, formatNumber, listed } from '../src/base/text/count.js';
import { toPrintable } from '../src/base/text/printable.js';
import { hasWork, type Rewound, runRewind } from '../src/cluster/transfer/in-place/run-rewind.js';
import { patternBytes } from '../src/contracts/faults/command-rule.js';
import { parseKeyPrefix } from '../src/contracts/faults/kinds/command.js';
import type { Comparison, Point, Revision } from '../src/contracts/past/past.js';
import { DataCommand } from '../src/ui/cli/backup/data-command.js';
import { yesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { choiceFlags, matchOf, onlyDatabaseFlag } from '../src/ui/cli/keys/choice-flags.js';
import { rewindCommand, typedCommand, undoAdvice } from '../src/ui/cli/past/undo-advice.js';
import { momentToJson, POINT_FORMS, parsePoint } from '../src/ui/cli/points/point.js';
import { momentText } from '../src/ui/terminal/revision-text.js';

export default class Rewind extends DataCommand {
  static override summary = 'Undo changes: make the keys as they were at an earlier point.';
  static override description =
    `Says how many keys will change, and asks. Keys get the time to live that they had then. Locks and cached scripts are left alone. A revision means the moment after its write; "conclave revisions" prints the rewind that undoes a DEL or FLUSHALL.

All keys change in one step, so applications can keep running. What they write before that step is taken back too. If it is interrupted, nothing changes. It prints the command that undoes it, but a large rewind shortens the history and may be impossible to undo. Needs Raft without shards.`;
  static override examples = [
    '<%= config.bin %> rewind 5m',
    "<%= config.bin %> rewind 14:02 --match 'user:*'",
    '<%= config.bin %> rewind 1234 --yes',
  ];

  static override args = {
    point: custom<Point>({ parse: async (text) => parsePoint(text, Date.now()) })({
      required: true,
      ignoreStdin: true,
      description: `Where to go back to: ${POINT_FORMS}. "conclave revisions" lists them.`,
    }),
  };

  static override flags = {
    ...choiceFlags('Rewind only keys', parseKeyPrefix),
    db: { ...onlyDatabaseFlag.db, description: 'Rewind only this database (default: all).' },
    yes: yesFlag(),
  };

  async run(): Promise<unknown> {
    const { args, flags } = await this.parse(Rewind);
    const match = matchOf(flags);
    const { db: database } = flags;
    const backend = await this.wokenBackend(flags);
    const commandFor = (revision: number): string =>
      rewindCommand(revision, backend.name, { database, match });
    const place = { cluster: backend.name, match, database, ownsTerminal: this.context.ownsTerminal };
    const rewound = await this.transfer(flags, (options, progress) => {
      const ask = (plan: Comparison): Promise<void> => {
        progress.clear();
        const part = database === undefined ? '' : `database ${database} of `;
        const question = `Rewind ${part}"${backend.name}" to ${momentText(plan.since)}? That ${effectOf(plan, 's')}.`;
        return this.confirm(question, options);
      };
      const onRemoval = (removals: readonly Revision[]): void => {
        progress.clear();
        this.remark(
          `A rewind goes to the moment after a revision, when its keys were gone already.\n${undoAdvice(removals, place)}`,
        );
      };
      const pattern = match === undefined ? undefined : patternBytes(match);
      return runRewind(
        backend,
        { point: args.point, database, pattern, commandFor, onRemoval, confirm: flags.yes ? null : ask },
        { ...options, host: processHost, onStep: markStep },
      );
    });
    const { comparison, otherWrites, undoRevision } = rewound;
    const undo = undoRevision === null ? null : commandFor(undoRevision);
    this.report(rewound, undo);
    return {
      cluster: backend.name,
      ...momentToJson(comparison.since),
      restored: comparison.removed,
      deleted: comparison.added,
      changed: comparison.changed,
      renewed: comparison.aged,
      undo,
      otherWrites: otherWrites && {
        count: otherWrites.count,
        keys: otherWrites.keys.map((key) => toJsonField('key', key)),
      },
    };
  }

  private report({ comparison, otherWrites }: Rewound, undo: string | null): void {
    const { since } = comparison;
    if (hasWork(comparison)) this.print(`Rewound to ${momentText(since)}: ${effectOf(comparison, 'd')}.\n`);
    else this.print(`The keys are already as they were at ${momentText(since)}.\n`);
    if (undo !== null) this.print(`To undo it: ${typedCommand(undo, this.context)}\n`);
    else if (hasWork(comparison))
      this.warning('The rewind cannot be undone: the history no longer reaches back to before it.');
    if (otherWrites === null) this.warning('It is not known whether the application wrote meanwhile.');
    else if (otherWrites.count > 0) {
      const { count, keys } = otherWrites;
      const names = `${keys.map(toPrintable).join(', ')}${count > keys.length ? ', …' : ''}`;
      this.warning(
        `The application wrote to ${formatCount(count, 'key')} while the rewind was prepared (${names}). That was taken back too.`,
      );
    }
  }
}

/** `ending` makes the tense of the verbs. */
function effectOf({ added, aged, changed, removed }: Comparison, ending: 's' | 'd'): string {
  const parts = Object.entries({ restore: removed, delete: added, change: changed })
    .filter(([, count]) => count > 0)
    .map(
      ([verb, count], at) => `${verb}${ending} ${at === 0 ? formatCount(count, 'key') : formatNumber(count)}`,
    );
  const renewal = `${ending === 's' ? 'sets' : 'set'} back the time to live of ${formatCount(aged, parts.length > 0 ? 'other key' : 'key')}`;
  return listed(aged > 0 ? [...parts, renewal] : parts);
}
