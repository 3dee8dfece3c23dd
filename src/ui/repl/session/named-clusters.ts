/** The clusters that a line of the prompt concerns. */
import { attempt } from '../../../base/errors/user-error.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { type Clusters, checkClusterName } from '../../../cluster/api/clusters.js';
import type { HistoryFile } from '../prompt/history.js';

/** The values of `--cluster` among the words of a command. */
export function clustersNamedIn(argv: readonly string[]): readonly string[] {
  const flags = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  return flags.flatMap((word, at) => {
    const joined = /^(?:--cluster(?:=|$)|-c=?)(.*)/s.exec(word)?.[1];
    return joined === undefined ? [] : joined || (flags[at + 1] ?? []);
  });
}

/** A line belongs to the cluster that it names, or else to the one that the prompt has chosen at that time. */
export function historyFiles({ files }: Pick<Clusters, 'files'>, chosen: () => string): HistoryFile {
  return (line) => {
    const name = clustersNamedIn(splitArguments(toBinary(line)) ?? []).at(-1) ?? chosen();
    return (
      attempt(() => {
        checkClusterName(name);
        return files.historyOf(name);
      }) ?? undefined
    );
  };
}
