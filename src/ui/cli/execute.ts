/** Runs the command line; called by bin/run.js. */
import { fileURLToPath } from 'node:url';
import { execute as executeCommand } from '@oclif/core/execute';
import { settings } from '@oclif/core/settings';
import { guardStandardStreams, isReported, writeLastWords } from '../terminal/standard-streams.js';
import { describeError, formatReport } from './error-report.js';

/** `dir`: the URL of bin/run.js. */
export async function execute(options: { readonly dir: string }): Promise<void> {
  guardStandardStreams();
  process.on('uncaughtException', endByBug);
  // The commands are built already, whatever NODE_ENV says.
  settings.enableAutoTranspile = false;
  const root = fileURLToPath(new URL('..', options.dir));
  await executeCommand({ loadOptions: { root, devPlugins: false, userPlugins: false } });
}

/** Reports uncaught errors like all others. */
function endByBug(error: unknown): void {
  // A library rethrows errors that `guardStandardStreams` has already reported.
  if (isReported(error)) return;
  const report = describeError(error);
  writeLastWords(formatReport(report, (text) => text));
  if (process.env.DEBUG && error instanceof Error) writeLastWords(`${error.stack}\n`);
  process.exit(report.exitCode);
}
