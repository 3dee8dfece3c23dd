/** The session for the command line of the dashboard: plain text, without progress lines. */

import { usageError } from '../../base/errors/user-error.js';
import { COMMAND_NAMES } from '../../base/resp/catalog/catalog.js';
import { MISSING_COMMANDS } from '../../base/resp/catalog/missing-commands.js';
import { readSwitch } from '../../cluster/api/settings.js';
import type { CommandTable } from '../cli/command-table.js';
import type { HistoryFile } from './prompt/history.js';
import { SESSION_WORDS } from './session/interpret.js';
import { clustersNamedIn, historyFiles } from './session/named-clusters.js';
import { openSession, type ReplSession } from './session/session.js';
import type { SessionOptions } from './session/session-options.js';
import { Verbs } from './session/verbs.js';

interface PanelOptions extends Pick<SessionOptions, 'table' | 'clusters' | 'timeoutMs' | 'wake'> {
  readonly cluster: string;
  /** In milliseconds; null: the `timeout` setting. */
  readonly timeout: number | null;
  /** The typed lines are not saved, since nothing may be left behind. */
  readonly isTemporary?: boolean;
  /** The dashboard can show another cluster. */
  readonly canSwitch?: boolean;
}

export function openPanelSession({
  cluster,
  timeout,
  isTemporary = false,
  canSwitch = false,
  ...options
}: PanelOptions): ReplSession & {
  readonly historyFile?: HistoryFile;
  readonly names: readonly string[];
  readonly example: string;
} {
  const { clusters, table } = options;
  const hintFor = (name: string): string => {
    if (!clusters.names().includes(name))
      return `There is no cluster "${name}". To create it, run the command in a shell.`;
    return canSwitch ? `Switch first, with: .cluster ${name}` : `Quit, and run: conclave dash -c ${name}`;
  };
  const requireShown = (name: string): void => {
    if (name !== cluster)
      throw usageError(
        'USAGE',
        `This prompt works only on "${cluster}", which the dashboard shows.`,
        hintFor(name),
      );
  };
  const session = openSession({
    ...options,
    table: {
      ...table,
      run: (name, argv, context) => {
        for (const named of clustersNamedIn(argv)) requireShown(named);
        if (name === 'down' && argv.includes('--all'))
          throw usageError(
            'USAGE',
            '--all reaches clusters that the dashboard does not show.',
            'Leave it out, or use a shell.',
          );
        return table.run(name, argv, context);
      },
    },
    isColoured: false,
    isShown: true,
    progressStream: null,
    settings: {
      get cluster() {
        return cluster;
      },
      set cluster(name) {
        requireShown(name);
      },
      consistency: 'linearizable',
      at: null,
      timeout,
      mode: 'text',
      timer: 'auto',
      output: null,
      pretty: readSwitch(clusters.settings, 'pretty'),
      pager: 'off',
      'confirm-flush': readSwitch(clusters.settings, 'confirm-flush'),
    },
  });
  const aids = { names: firstWordsOf(table), example: 'put user:1001 kim' };
  return Object.assign(
    session,
    aids,
    isTemporary ? {} : { historyFile: historyFiles(clusters, () => cluster) },
  );
}

/** Every word that a user may begin a line with, in lower case. Commands that only get an explanation count too. */
export function firstWordsOf(table: Pick<CommandTable, 'entries' | 'standalone'>): readonly string[] {
  const words = [
    new Verbs(table).firstWords,
    table.standalone,
    SESSION_WORDS,
    COMMAND_NAMES,
    MISSING_COMMANDS,
  ];
  return [...new Set(words.flat().map((word) => word.toLowerCase().replace(/[ |].*/, '')))];
}
