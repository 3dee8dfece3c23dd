/** `conclave diff`. */

import { boolean } from '@oclif/core/flags';
import { usageError } from '../src/base/errors/user-error.js';
import { toBinary } from '../src/base/text/binary-text.js';
import type { Backend } from '../src/cluster/api/backend.js';
import type { Past } from '../src/cluster/api/past.js';
import { readSeparator } from '../src/cluster/api/settings.js';
import { patternBytes } from '../src/contracts/faults/command-rule.js';
import type { KeyDifference, Point } from '../src/contracts/past/past.js';
import { LIMIT_FLAG } from '../src/ui/cli/flags/shared-flags.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { choiceFlags, matchOf } from '../src/ui/cli/keys/choice-flags.js';
import { comparisonToJson, differenceToJson } from '../src/ui/cli/past/diff-json.js';
import { DifferencePrinter, headline, prefixTable } from '../src/ui/cli/past/diff-text.js';
import { PastCommand, spanFlags } from '../src/ui/cli/past/past-command.js';
import { POINT_FORMS } from '../src/ui/cli/points/point.js';
import { valueFormat } from '../src/ui/cli/value-format.js';
import { outputDrained } from '../src/ui/terminal/standard-streams.js';

/** On a terminal, without flags. */
const SHOWN = { keys: 50, elements: 20 } as const;

export default class Diff extends PastCommand {
  static override summary = 'Show how the keys have changed since an earlier point.';
  static override description =
    `Shows the added (+), removed (-) and changed (~) keys of all databases, down to their fields, members and entries. A time to live that merely runs down is no change. In the REPL, "diff" without --since shows what has changed since the last "diff".

A terminal shows ${SHOWN.elements} elements of a key, and if more than ${SHOWN.keys} keys differ, it counts them by prefix instead. A pipe or --json gets everything; "complete" is false if --limit has left keys out. Needs Raft without shards.`;
  static override examples = [
    '<%= config.bin %> diff --since 5m',
    "<%= config.bin %> diff --since 14:02 --until 14:05 --match 'user:*'",
    '<%= config.bin %> diff --since 1234 --all --json',
  ];

  static override flags = {
    ...spanFlags,
    ...choiceFlags('Compare only keys'),
    limit: wholeFlag(1)({ ...LIMIT_FLAG, description: 'Show the first so many keys.' }),
    all: boolean({ description: 'Show all keys and elements that differ.', exclusive: ['limit'] }),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Diff);
    const { all, db: database, limit, until } = flags;
    const match = matchOf(flags);
    if (flags.since === undefined && this.context.lastDiffs === undefined)
      throw usageError('USAGE', 'The flag --since is missing.', `Give it ${POINT_FORMS}.`);
    const backend = await this.wokenBackend(flags);
    const since = flags.since ?? this.lastDiff(backend);
    const pattern = match === undefined ? undefined : patternBytes(match);
    const separator = toBinary(readSeparator(this.clusters.settings));
    return this.withPast(backend, flags, async (past, { clearProgress, signal }) => {
      const comparison = await past.compare({ database, pattern, since, until, separator });
      clearProgress();
      if (until === undefined)
        this.context.lastDiffs?.revisions.set(backend.clusterId, comparison.until.revision);
      const count = comparison.added + comparison.removed + comparison.changed;
      const keysMax = all ? count : Math.min(count, this.listLimit(limit, SHOWN.keys));
      const pages = pagesOf(
        past,
        keysMax,
        all ? Number.POSITIVE_INFINITY : this.listLimit(undefined, SHOWN.elements),
      );
      if (this.jsonEnabled()) {
        const keys: KeyDifference[] = [];
        for await (const page of pages) keys.push(...page);
        const complete = count <= keysMax && keys.every((key) => key.elements.length === key.elementCount);
        if (!complete) this.warning('Not all differences are listed. Use --all.');
        return { ...comparisonToJson(comparison), keys: keys.map(differenceToJson), complete };
      }
      this.print(headline(comparison));
      if (count <= keysMax || limit !== undefined) {
        const printer = new DifferencePrinter(
          this.paint,
          await valueFormat(this.context),
          this.context.showsTables,
        );
        for await (const page of pages) {
          this.print(page.map((difference) => printer.text(difference)).join(''));
          await outputDrained(signal);
        }
      }
      if (count > keysMax) this.print(prefixTable(comparison));
      return undefined;
    });
  }

  /** The first `diff` of a REPL goes back to its start. */
  private lastDiff({ clusterId }: Backend): Point {
    const { revisions, startedMs = 0 } = this.context.lastDiffs ?? {};
    const revision = revisions?.get(clusterId);
    return revision === undefined ? { timeMs: startedMs } : { revision };
  }
}

async function* pagesOf(
  past: Past,
  keysMax: number,
  elementsMax: number,
): AsyncIterable<readonly KeyDifference[]> {
  for (let left = keysMax; left > 0;) {
    const page = await past.differences(left, elementsMax);
    if (page.length === 0) return;
    left -= page.length;
    yield page;
  }
}
