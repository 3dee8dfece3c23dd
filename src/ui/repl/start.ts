/** `conclave repl`: runs a batch if there is a script, a pipe or `-e`, else the prompt. */

import { attempt } from '../../base/errors/user-error.js';
import { painter, painterFor } from '../../base/text/paint.js';
import { readSwitch, type SwitchName } from '../../cluster/api/settings.js';
import { processContext } from '../cli/command-context.js';
import { withInterrupt } from '../terminal/interrupt.js';
import { outputFlushed } from '../terminal/standard-streams.js';
import { batchLines, runBatch } from './batch.js';
import { History } from './prompt/history.js';
import { runInteractive, runPlain } from './prompt/interactive.js';
import { historyFiles } from './session/named-clusters.js';
import { openSession, type ReplSession } from './session/session.js';
import type { SessionOptions } from './session/session-options.js';
import { type SettingValues, SWITCHED_OFF } from './session/settings.js';

export interface ReplRequest {
  readonly executed: readonly string[];
  /** `-` is standard input; null: no file. */
  readonly file: string | null;
  readonly keepsGoing: boolean;
}

export interface ReplBasis extends Pick<SessionOptions, 'table' | 'clusters' | 'timeoutMs' | 'wake'> {
  /** The settings from the flags; the others start with their defaults. */
  readonly settings: Omit<SettingValues, 'timer' | 'output' | SwitchName>;
}

/** Returns the exit code. Throws usage errors. */
export async function startRepl(basis: ReplBasis, request: ReplRequest): Promise<number> {
  const hasScript = request.executed.length > 0 || request.file !== null;
  const isTerminal = process.stdin.isTTY === true && process.stdout.isTTY === true;
  if (hasScript || !isTerminal) return startBatch(basis, hasScript ? request : { ...request, file: '-' });
  await startPrompt(basis);
  return 0;
}

async function startBatch(basis: ReplBasis, request: ReplRequest): Promise<number> {
  const settings = { ...basis.settings, ...SWITCHED_OFF, timer: 'off' as const, output: null };
  const session = openSession({
    ...basis,
    settings,
    isScript: true,
    isColoured: false,
    isShown: process.stdout.isTTY === true,
    progressStream: null,
  });
  const { executed, file, keepsGoing } = request;
  const options = { sink: processContext, flushed: outputFlushed, keepsGoing };
  try {
    return await withInterrupt((signal) =>
      runBatch(session, batchLines(executed, file, signal), { ...options, signal }),
    );
  } finally {
    session.close();
  }
}

async function startPrompt(basis: ReplBasis): Promise<void> {
  const paint = painterFor(process.stdout, process.env);
  const isColoured = paint('dim', '') !== '';
  const stored = basis.clusters.settings;
  const settings: SettingValues = {
    ...basis.settings,
    timer: 'auto',
    output: null,
    pretty: readSwitch(stored, 'pretty'),
    pager: readSwitch(stored, 'pager'),
    'confirm-flush': readSwitch(stored, 'confirm-flush'),
    ...(basis.settings.mode === 'json' && SWITCHED_OFF),
  };
  const session: ReplSession = openSession({
    ...basis,
    settings,
    isColoured,
    isShown: true,
    progressStream: process.stderr,
  });
  const history = new History(historyFiles(basis.clusters, () => session.settings.cluster));
  const isPlain = process.env.TERM === 'dumb';
  const isMissing = isUnknown(basis);
  try {
    await (isPlain
      ? runPlain(session, history, painter(false), isMissing)
      : runInteractive(session, history, paint, isMissing));
  } finally {
    session.close();
  }
}

/** A cluster whose files cannot be read does exist, and the first command says what is wrong with it. */
function isUnknown({ clusters, settings }: ReplBasis): boolean {
  return attempt(() => clusters.find(settings.cluster) === null) ?? false;
}
